package jsbuild

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/thronggrid/throng/grid/script/source"
)

// tsc inlines the values of ambient const enums, but esbuild drops such declarations. This file
// turns them into ordinary enums, without moving any line.

var (
	ambientEnum = regexp.MustCompile(`(?m)^(export )?declare( const enum )`)
	// ambientBlock matches the start of a block in which everything is ambient.
	ambientBlock = regexp.MustCompile(
		`(?m)^(export )?declare (?:global|(?:namespace|module) ([\w$.]+))\s*\{`)
	// blockToken matches what opens or closes a block, and the text in which braces do not count.
	blockToken = regexp.MustCompile(`//.*|/\*(?s:.*?)\*/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|` +
		"`[^`]*`|" + `\b(namespace|module|const\s+enum)\s+([\w$.]+)\s*\{|[{}]`)
	constEnum = regexp.MustCompile(`\bconst\s+enum\s`)
	// topLevelName matches the declarations that defineEnums leaves at the top level of a file.
	topLevelName = regexp.MustCompile(`(?m)^ *(?:namespace|const enum) ([\w$]+)`)
)

// defineEnums makes the ambient const enums of a file ordinary ones. Of a declared namespace that
// has any, it keeps only the enums.
func defineEnums(code string) string {
	code = ambientEnum.ReplaceAllString(code, "$1       $2")
	var out strings.Builder
	for {
		m := ambientBlock.FindStringSubmatchIndex(code)
		if m == nil {
			return out.String() + code
		}
		global := m[4] < 0
		enums, rest := enumsIn(code[m[1]:], global)
		switch out.WriteString(code[:m[0]]); {
		// The values of nkruntime's enums are defined for every build.
		case !constEnum.MatchString(enums), !global && code[m[4]:m[5]] == "nkruntime":
			out.WriteString(code[m[0] : len(code)-len(rest)])
		case global:
			out.WriteString(lineBreaks(code[m[0]:m[1]]) + enums)
		default:
			fmt.Fprintf(&out, "%snamespace %s {%s%s}", code[m[0]:max(m[0], m[3])], code[m[4]:m[5]],
				lineBreaks(code[m[0]:m[1]]), enums)
		}
		code = rest
	}
}

// enumsIn reads the body of a block, and returns its const enums and namespaces, and the code after
// its closing brace. Declarations in the global block are not exported.
func enumsIn(code string, global bool) (enums, rest string) {
	var out strings.Builder
	var open []string // what opened each inner block: "namespace", "enum", or "" if it is dropped
	for {
		m := blockToken.FindStringSubmatchIndex(code)
		if m == nil {
			return "", ""
		}
		inside := "namespace"
		if len(open) > 0 {
			inside = open[len(open)-1]
		}
		text, token := lineBreaks(code[:m[1]]), code[m[0]:m[1]]
		switch {
		case token == "}" && len(open) == 0:
			return out.String() + text, code[m[1]:]
		case inside == "enum":
			text = code[:m[1]]
		case token == "}" && inside != "":
			text += "}"
		case m[2] >= 0 && inside != "":
			if !global || len(open) > 0 {
				text += "export "
			}
			inside = "namespace"
			if keyword := code[m[2]:m[3]]; strings.HasPrefix(keyword, "const") {
				text, inside = text+"const ", "enum"
			}
			text += inside + " " + code[m[4]:m[5]] + " {"
		default:
			inside = ""
		}
		if token == "}" {
			open = open[:len(open)-1]
		} else if token == "{" || m[2] >= 0 {
			open = append(open, inside)
		}
		out.WriteString(text)
		code = code[m[1]:]
	}
}

func lineBreaks(text string) string { return strings.Repeat("\n", strings.Count(text, "\n")) }

// globalEnums returns a module that makes the const enums of the project's declaration files
// global, or "" if there are none. A bundle does not import those files.
func (b *builder) globalEnums(files []string) (code string) {
	for _, file := range files {
		if !strings.HasSuffix(file, ".d.ts") || source.IsDependency(file) {
			continue
		}
		inputs := len(b.Inputs)
		f, enums := b.parse(file), ""
		if !f.isModule {
			enums = defineEnums(f.text)
		} else if at := strings.Index(f.text, "declare global {"); at >= 0 {
			enums, _ = enumsIn(f.text[at+len("declare global {"):], true)
		}
		if enums == f.text || !constEnum.MatchString(enums) {
			b.Inputs = b.Inputs[:inputs]
			continue
		}
		code += enums + "\n"
	}
	for _, m := range topLevelName.FindAllStringSubmatch(code, -1) {
		code += fmt.Sprintf("globalThis.%s ??= %[1]s;\n", m[1])
	}
	return code
}
