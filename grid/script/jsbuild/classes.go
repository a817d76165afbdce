package jsbuild

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A client's types omit a class's private fields, which are sent, and include its getters, which
// are not. TypeScript can express neither fact, so the build reports such classes. Without a type
// checker it cannot know which of them reach a client, so it reports all that have no toJSON. That
// includes correct code, so these are notes: a warning would fail "throng script check --strict".

var (
	// sendsObjects matches code that can pass objects to clients without encoding them itself.
	sendsObjects = regexp.MustCompile(`\b(defineMatch|matchShare)\b|[dD]ispatcher\.sendMessage\b`)
	// notCode matches comments, strings and regular expressions. The latter are recognised by the
	// character before them, which is captured.
	notCode = regexp.MustCompile(`//.*|/\*(?s:.*?)\*/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|` +
		"`(?:\\\\.|[^`\\\\])*`|" + `([=(,:] ?)/(?:\\.|[^/*\\\n])(?:\\.|[^/\\\n])*/`)

	classHeader = regexp.MustCompile(`(?:\b(abstract|declare)\s+)?(?:([\w$]+)\s*=\s*)?` +
		`\bclass\s+([\w$]*)([^{;]*)\{`)
	baseClass = regexp.MustCompile(`\bextends\s+(?:[\w$]+\.)*([\w$]+)`)
	// typeList matches type parameters or arguments that contain no others.
	typeList = regexp.MustCompile(`<[^<>]*>`)
	// objectInHeader matches the first object type among a class's type parameters or arguments.
	objectInHeader = regexp.MustCompile(`(\bclass\s[^{};]*<[^{};>]*)\{[^{}]*\}`)

	// privateField also matches a constructor's parameter that declares a field.
	privateField = regexp.MustCompile(`(?m)\b(?:private|protected)\s+` +
		`(?:(?:override|readonly)\s+)*([\w$]+)\s*(?:[?!]\s*)?(?:[:=;,)]|$)`)
	getter = regexp.MustCompile(
		`((?:\b(?:private|protected|static|override) +)*)\bget +([\w$]+)\s*\(`)
	toJSONMember = regexp.MustCompile(`(?:^|[^.\w$])toJSON\s*[(=<]`)
)

// class describes how the instances of a TypeScript class are sent.
type class struct {
	name      string
	base      string // the name of the class that it extends
	line      int
	abstract  bool
	hasToJSON bool
	private   []string // the private and protected fields
	getters   []string // the public ones
}

// noteSource keeps a TypeScript file for reportClasses. The caller holds mu.
func (b *builder) noteSource(file, text string) {
	if !strings.HasSuffix(file, ".d.ts") {
		b.sends = b.sends || sendsObjects.MatchString(text)
		b.sources[file] = text
	}
}

// reportClasses notes the classes that clients would receive differently from their types.
func (b *builder) reportClasses() {
	if !b.sends {
		return
	}
	files := slices.Sorted(maps.Keys(b.sources))
	byFile := make(map[string][]class)
	var all []class
	for _, file := range files {
		byFile[file] = findClasses(b.sources[file])
		all = append(all, byFile[file]...)
	}
	for _, file := range files {
		nearestFirst := slices.Concat(byFile[file], all)
		for _, c := range byFile[file] {
			b.reportClass(file, c.withInherited(nearestFirst))
		}
	}
}

func (b *builder) reportClass(file string, c class) {
	if c.abstract || c.hasToJSON {
		return
	}
	if len(c.private) > 0 {
		b.note("%s:%d: if a %s is shared or sent, players receive its private and protected "+
			"fields (%s): make them #fields, or add a toJSON method",
			file, c.line, c.name, strings.Join(c.private, ", "))
	}
	if len(c.getters) > 0 {
		b.note("%s:%d: if a %s is shared or sent, players do not receive its getters (%s), "+
			"although their types have them: add a toJSON method",
			file, c.line, c.name, strings.Join(c.getters, ", "))
	}
}

// withInherited adds the members of c's base classes, which it looks up by name.
func (c class) withInherited(all []class) class {
	base := c.base
	for range all { // bounds a cycle
		i := slices.IndexFunc(all, func(other class) bool { return other.name == base })
		if i < 0 {
			break
		}
		c.hasToJSON = c.hasToJSON || all[i].hasToJSON
		c.private = slices.Concat(c.private, all[i].private)
		c.getters = slices.Concat(c.getters, all[i].getters)
		base = all[i].base
	}
	c.private = slices.Compact(slices.Sorted(slices.Values(c.private)))
	c.getters = slices.Compact(slices.Sorted(slices.Values(c.getters)))
	return c
}

// findClasses returns the named classes in TypeScript code.
func findClasses(text string) (all []class) {
	code := notCode.ReplaceAllStringFunc(text, func(match string) string {
		return notCode.ReplaceAllString(match, "$1") + lineBreaks(match)
	})
	for objectInHeader.MatchString(code) {
		code = objectInHeader.ReplaceAllStringFunc(code, func(match string) string {
			header, object, _ := strings.Cut(match, "{")
			return header + lineBreaks(object)
		})
	}
	for _, at := range classHeader.FindAllStringSubmatchIndex(code, -1) {
		header := classHeader.FindStringSubmatch(code[at[0]:at[1]])
		modifier, variable, name, rest := header[1], header[2], header[3], header[4]
		if name == "extends" {
			rest = name + rest
		}
		if variable != "" {
			name = variable
		}
		if name == "" {
			name = "default export"
		}
		c := readMembers(outermost(code[at[1]:]))
		c.name = name
		c.base = baseOf(rest)
		c.line = 1 + strings.Count(code[:at[0]], "\n")
		c.abstract = modifier != ""
		all = append(all, c)
	}
	return all
}

// baseOf returns the name of the base class in the part of a header after the class's name.
func baseOf(header string) string {
	for typeList.MatchString(header) {
		header = typeList.ReplaceAllString(header, "")
	}
	if m := baseClass.FindStringSubmatch(header); m != nil {
		return m[1]
	}
	return ""
}

// outermost returns the code up to the brace that closes a block, without the inner blocks.
func outermost(code string) string {
	var out strings.Builder
	depth := 0
	for _, r := range code {
		switch {
		case r == '{':
			depth++
		case r == '}' && depth == 0:
			return out.String()
		case r == '}':
			depth--
			out.WriteByte(' ')
		case depth == 0:
			out.WriteRune(r)
		}
	}
	return out.String()
}

func readMembers(body string) class {
	c := class{hasToJSON: toJSONMember.MatchString(body)}
	for _, m := range privateField.FindAllStringSubmatch(body, -1) {
		c.private = append(c.private, m[1])
	}
	for _, m := range getter.FindAllStringSubmatch(body, -1) {
		if modifiers := strings.TrimSpace(m[1]); modifiers == "" || modifiers == "override" {
			c.getters = append(c.getters, m[2])
		}
	}
	return c
}
