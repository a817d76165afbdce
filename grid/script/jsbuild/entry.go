package jsbuild

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/thronggrid/throng/grid/script/source"
)

// TestLibrary is the module that test files import.
const TestLibrary = "throng/test"

// defaultEntry is the file that Nakama loads unless it is configured otherwise.
const defaultEntry = "index.js"

var (
	codePath   = regexp.MustCompile(`(?i)\.[cm]?[jt]s$`)
	testPath   = regexp.MustCompile(`\.(test|spec)\.\w+$|(^|/)__(tests|mocks)__/`)
	outputPath = regexp.MustCompile(`(^|/)(build|dist|out)/`)
	mainPath   = regexp.MustCompile(`(^|/)(main|index)\.\w+$`)

	testImport = regexp.MustCompile(`(?m)^[^/\n]*\b(from|import|require)[\s(]*["']` +
		TestLibrary + `["']`)
	requireCall = regexp.MustCompile(`(?m)^(const|let|var|import) .*= *require\(`)
	// initModule matches the identifier InitModule outside of string literals, in esbuild's output.
	initModule = regexp.MustCompile(`(?m)^([^"'\n]|"(\\.|[^"\\\n])*"|'(\\.|[^'\\\n])*')*` +
		`(\["|(This|exports), ")?\bInitModule\b`)
)

func isTypeScript(file string) bool { return strings.HasSuffix(source.Ext(file), "ts") }

// isOwnCode reports whether a file is code, other than an npm package or type declarations.
func isOwnCode(file string) bool {
	return !source.IsDependency(file) && codePath.MatchString(file) &&
		!strings.HasSuffix(file, ".d.ts")
}

// Tests returns the files that import TestLibrary.
func Tests(dir fs.FS, files []string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		if !isOwnCode(file) {
			return true
		}
		content, _ := source.Read(dir, file, SourceBytesMax) // Modules reports unreadable files
		return !isTest(source.Decode(".txt", content))
	})
}

func isTest(text string) bool {
	return strings.Contains(text, TestLibrary) && testImport.MatchString(text)
}

// A sourceFile is a parsed file.
type sourceFile struct {
	path, text string
	isModule   bool  // the file has imports or exports
	hasInit    bool  // InitModule occurs outside of comments, strings and types
	err        error // why the file could not be read or parsed
}

func (b *builder) parse(file string) *sourceFile {
	f := &sourceFile{path: file}
	if f.text, f.err = b.read(file); f.err != nil {
		return f
	}
	o := b.options(file, f.text, new(tsconfig))
	o.Metafile, o.Sourcemap = true, api.SourceMapNone
	o.TsconfigRaw = `{"compilerOptions": {"experimentalDecorators": true}}` // allow decorators
	o.Supported["template-literal"] = false
	r := api.Build(o)
	if f.err = describeErrors(r.Errors); f.err == nil {
		f.isModule = strings.Contains(r.Metafile, `"format": "esm"`) ||
			isTypeScript(file) && requireCall.MatchString(f.text)
		for line := range strings.Lines(string(r.OutputFiles[0].Contents)) {
			f.hasInit = f.hasInit || strings.Contains(line, "InitModule") &&
				!strings.ContainsAny(strings.TrimSpace(line)[:1], "/*") &&
				initModule.MatchString(line)
		}
	}
	return f
}

// rank orders the files that could be the entry point. The lowest rank wins.
func rank(file string) (n int) {
	switch {
	case file == defaultEntry:
		return 0
	case isTypeScript(file):
		n = 2
	case !outputPath.MatchString(file):
		n = 4
	default:
		n = 6
	}
	if mainPath.MatchString(file) {
		n--
	}
	return n
}

// candidates returns the files that use the name InitModule, ordered by rank, and the remaining
// code. Tests are in neither list.
func (b *builder) candidates(files []string) (found, rest []string) {
	for _, file := range files {
		if !isOwnCode(file) || testPath.MatchString(file) {
			continue
		}
		// a separate builder, so that the file is not added to Inputs
		probe := builder{root: b.root, declared: b.declared, sources: make(map[string]string)}
		text, err := probe.read(file)
		if err != nil {
			b.warn("%v", err)
		} else if isTest(text) {
			continue
		}
		if probe.bytes = 0; strings.Contains(text, "InitModule") {
			if f := probe.parse(file); f.hasInit || f.err != nil {
				found = append(found, file)
				continue
			}
		}
		rest = append(rest, file)
	}
	slices.SortStableFunc(found, func(x, y string) int { return rank(x) - rank(y) })
	return found, rest
}

// configuredEntry returns the path of the file that script_entrypoint names.
func (b *builder) configuredEntry(name string) (string, error) {
	file := path.Join(".", filepath.ToSlash(name))
	if real, err := filepath.EvalSymlinks(name); err == nil && filepath.IsAbs(name) {
		file = b.relative(real)
	}
	if !b.isFile(file) || !codePath.MatchString(file) {
		b.Inputs = append(b.Inputs, file)
		return "", fmt.Errorf("script_entrypoint %s is not a .js or .ts file in the module "+
			"directory: give its path relative to that directory", name)
	}
	return file, nil
}

// chooseEntry returns the file to use as the entry point, or "" if the game has no JavaScript
// modules.
func (b *builder) chooseEntry(found, rest []string, hasLua bool) (string, error) {
	if hasLua { // tools and samples in the subdirectories of a Lua game are not its modules
		found = slices.DeleteFunc(slices.Clone(found), func(file string) bool {
			return path.Dir(file) != "." && path.Dir(file) != "src"
		})
	}
	if len(found) > 0 {
		return found[0], nil
	}
	if len(rest) == 0 {
		return "", nil
	}
	first := slices.MinFunc(rest, func(x, y string) int { return rank(x) - rank(y) })
	if hasLua {
		b.warn("%s: not loaded, because it does not declare InitModule (%d such .js and .ts files)",
			first, len(rest))
		return "", nil
	}
	if err := b.parse(first).err; err != nil {
		return "", err
	}
	return "", fmt.Errorf("no .js or .ts file declares InitModule: add "+
		"function InitModule(ctx, logger, nk, initializer) to %s", first)
}

// reportUnused warns about each file that contains InitModule but is not part of the built program.
// It fails if the entry point was chosen automatically and another file was an equally good choice.
func (b *builder) reportUnused(found []string, automatic bool) error {
	for _, file := range found {
		switch {
		case slices.Contains(b.Inputs, file):
		case b.Name == "":
			b.warn("%s: not loaded with the Lua modules; set script_entrypoint to load it", file)
		case automatic && rank(file) == rank(b.Name):
			return fmt.Errorf("%s and %s both contain InitModule: set script_entrypoint to one "+
				"of them", b.Name, file)
		case isTypeScript(file) && !isTypeScript(b.Name):
			b.warn("%s: not loaded, so edits to the sources have no effect until you rebuild %s; "+
				"to run the sources directly, set script_entrypoint to %[1]s", file, b.Name)
		default:
			b.warn("%s: not loaded, because the entry point is %s; set script_entrypoint to "+
				"choose another", file, b.Name)
		}
	}
	return nil
}
