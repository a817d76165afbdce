package jsbuild

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"sort"
	"strings"

	"github.com/thronggrid/throng/grid/script/source"
)

var (
	reference = regexp.MustCompile(`(?m)^\s*///\s*<reference\s+path\s*=\s*["']([^"']+)`)

	functionStart = regexp.MustCompile(`(\bfunction[ \w]*\([\w, ]*\)|=>) \{\n`)
)

// A joiner concatenates TypeScript files that share one global scope. Translating them as a single
// file lets esbuild merge namespaces and inline enums across files.
type joiner struct {
	*builder
	seen   map[string]bool
	code   strings.Builder
	lines  int
	files  []string
	starts []int // the line of code, counted from 0, at which each file begins
}

// join builds a project without imports, given all files of the module directory.
func (b *builder) join(all []string) error {
	config, err := b.findConfig()
	if err != nil {
		return err
	}
	files := config.selectFiles(all)
	if !slices.Contains(files, b.Name) {
		files = append(files, b.Name)
	}
	// Declaration files come first, so that top-level code can use their enums.
	slices.SortStableFunc(files, func(x, y string) int { return cmp.Compare(order(x), order(y)) })
	j := joiner{builder: b, seen: map[string]bool{}}
	for _, file := range files {
		if err := j.add(file, file == b.Name || slices.Contains(config.Files, file)); err != nil {
			return err
		}
	}
	code := j.code.String()
	if webGlobalName.MatchString(code) {
		code, j.files = webGlobals+code, slices.Insert(j.files, 0, "web.js")
		for i := range j.starts {
			j.starts[i] += strings.Count(webGlobals, "\n")
		}
		j.starts = slices.Insert(j.starts, 0, 0)
	}
	o := b.options("joined.ts", code, config)
	raw, _ := json.Marshal(map[string]any{"compilerOptions": config.CompilerOptions})
	o.TsconfigRaw = string(raw)
	es5 := strings.EqualFold(fmt.Sprint(config.CompilerOptions["target"]), "es5")
	o.Supported["template-literal"] = !es5
	r := b.translate(&o)
	for _, m := range r.Errors {
		if at := m.Location; at != nil && at.File == o.Stdin.Sourcefile {
			i, line := locate(j.starts, at.Line-1)
			at.File, at.Line = j.files[i], line+1
		}
	}
	if err = b.finish(r, j.files, j.starts); es5 {
		b.Code = hoistVariables(b.Code)
	}
	return err
}

func order(file string) int {
	if strings.HasSuffix(file, ".d.ts") {
		return 0
	}
	return 1
}

// hoistVariables replaces let and const with var wherever both have the same scope: at the top
// level, and directly inside a function. As in tsc's ES5 output, the variables can then be used
// before their declarations. Positions do not change. The code must be indented by esbuild, and
// must not contain template literals.
func hoistVariables(code string) string {
	var out strings.Builder
	inFunction := map[int]bool{0: true} // by indentation: whether the block is a function body
	for line := range strings.Lines(code) {
		statement := strings.TrimLeft(line, " ")
		indent := len(line) - len(statement)
		if word, _, _ := strings.Cut(statement, " "); inFunction[indent] &&
			(word == "let" || word == "const") {
			line = strings.Replace(line, word, "var  "[:len(word)], 1)
		}
		inFunction[indent+2] = strings.HasSuffix(line, "{\n") && functionStart.MatchString(line)
		out.WriteString(line)
	}
	return out.String()
}

// locate converts a line of the joined code to a file's index and a line in that file.
func locate(starts []int, joined int) (file, line int) {
	file = sort.SearchInts(starts, joined+1) - 1
	return file, joined - starts[file]
}

// add appends a TypeScript file to the joined code, after the files that it references. Unless
// required is set, it skips tests and files that contain another InitModule.
func (j *joiner) add(file string, required bool) error {
	types := strings.HasSuffix(file, ".d.ts")
	if j.seen[file] || types && (source.IsDependency(file) || !j.isFile(file)) {
		return nil
	}
	f := j.parse(file)
	switch {
	case !required && (testPath.MatchString(file) || isTest(f.text) || f.hasInit):
		j.Inputs = j.Inputs[:len(j.Inputs)-1]
		return nil
	case types && (f.isModule || defineEnums(f.text) == f.text):
		return nil
	case f.err != nil:
		return f.err
	}
	if j.seen[file] = true; f.isModule {
		j.warn("%s: not loaded, because it has imports or exports and %s does not import it",
			file, j.Name)
		return nil
	}
	for _, m := range reference.FindAllStringSubmatch(f.text, -1) {
		other := resolve(file, m[1])
		if !codePath.MatchString(other) {
			if other += ".ts"; !j.isFile(other) {
				continue // tsc would use a .d.ts file
			}
		}
		if err := j.add(other, true); err != nil {
			return err
		}
	}
	text := defineEnums(mapComment.ReplaceAllString(f.text, "")) + "\n;\n"
	j.files, j.starts = append(j.files, file), append(j.starts, j.lines)
	j.code.WriteString(text)
	for _, lineBreak := range []string{"\n", "\u2028", "\u2029"} {
		j.lines += strings.Count(text, lineBreak)
	}
	return nil
}

// resolve converts a path that is written in a file to a path in the module directory.
func resolve(file, written string) string {
	return path.Join(path.Dir(file), strings.ReplaceAll(written, `\`, "/"))
}
