package jsbuild

import (
	"cmp"
	_ "embed" // for the built-in modules
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/thronggrid/throng/grid/script/nkruntime"
)

const (
	// exposeExported is the code from which bundling starts. It imports the game's entry point and
	// makes the exported InitModule global.
	exposeExported = `import * as entry from %q
		globalThis.InitModule ??= entry.InitModule ?? entry.default?.InitModule`
	// exposeLocal is code that is appended to the entry point. It makes InitModule global even if
	// the file does not export it.
	exposeLocal = "\n;if (typeof InitModule === 'function') globalThis.InitModule ??= InitModule"

	// typesPackage matches the npm package with Nakama's types. That package has no code, so the
	// build substitutes a module that defines its enums.
	typesPackage = `^(@heroiclabs/)?(nakama-runtime|nakama-common|nkruntime)(/|$)`

	// errorsMax limits how many errors of one build are reported.
	errorsMax = 10
)

//go:embed web.js
var webGlobals string

// matchLibrary is the module "throng", which has defineMatch.
//
//go:embed match.js
var matchLibrary string

var webGlobalName = regexp.MustCompile(`\b(TextEncoder|TextDecoder|atob|btoa)\b`)

// options returns esbuild's options for translating code to the syntax that goja supports.
func (b *builder) options(name, code string, c *tsconfig) api.BuildOptions {
	o := api.BuildOptions{
		Stdin:         &api.StdinOptions{Sourcefile: name, Contents: code, Loader: loaderOf(name)},
		AbsWorkingDir: b.root, Outfile: "<program>", LegalComments: api.LegalCommentsNone,
		Sourcemap: api.SourceMapExternal, SourcesContent: api.SourcesContentExclude,
		Target: api.ES2022, Define: nkruntime.Defines(),
		Supported: map[string]bool{"async-generator": false, "for-await": false,
			"top-level-await": false, "import-meta": false, "dynamic-import": false},
	}
	for name, value := range c.Throng.Define {
		o.Define[name] = string(value)
	}
	return o
}

func loaderOf(file string) api.Loader {
	switch {
	case isTypeScript(file):
		return api.LoaderTS
	case codePath.MatchString(file):
		return api.LoaderJS
	}
	return api.LoaderDefault
}

// bundle builds the program from the source code in root and everything that it imports. The
// library argument is the code of the "throng/test" module, or empty unless a test is being built.
// The files are searched for declarations of global enums.
func (b *builder) bundle(root, library string, files []string) error {
	// This also records the tsconfig.json files as build inputs. esbuild reports their errors.
	config, _ := b.findConfig()
	enums := b.globalEnums(files)
	if enums != "" {
		root = "import 'throng:enums';" + root
	}
	o := b.options("<entry>.js", root, config)
	o.Stdin.ResolveDir = b.root
	o.Bundle, o.Format, o.IgnoreAnnotations = true, api.FormatIIFE, library != ""
	o.ResolveExtensions = []string{".ts", ".tsx", ".js", ".mjs", ".cjs", ".json", ".d.ts"}
	for name, value := range map[string]string{
		"process.env.NODE_ENV": `"production"`, "global": "globalThis", "process.env": "{}"} {
		o.Define[name] = cmp.Or(o.Define[name], value)
	}
	o.Plugins = []api.Plugin{{Name: "throng", Setup: func(p api.PluginBuild) {
		provide(p, "nkruntime", typesPackage, enumsModule())
		provide(p, "enums", "^throng:enums$", enums)
		provide(p, "match", "^throng$", matchLibrary)
		provide(p, "web", "^throng:web$", webGlobals)
		if library != "" {
			provide(p, "test", "^"+TestLibrary+"$", library)
		}
		p.OnResolve(api.OnResolveOptions{Filter: `^\..*\.js$`},
			func(a api.OnResolveArgs) (api.OnResolveResult, error) {
				return preferSource(p, a), nil
			})
		p.OnLoad(api.OnLoadOptions{Filter: ".", Namespace: "file"},
			func(a api.OnLoadArgs) (api.OnLoadResult, error) { return b.load(a, library == "") })
	}}}
	r := b.translate(&o)
	if outputMatches(r, webGlobalName) {
		o.Stdin.Contents = "import 'throng:web';" + root
		r = b.translate(&o)
	}
	// Imports are resolved from a file's real path, as Node.js does and pnpm requires. But a link
	// that leaves the directory, or enters a Kubernetes ConfigMap's "..data", can have a different
	// target on each node. In that case, prefer a build that uses the paths of the links.
	if slices.ContainsFunc(b.Inputs, func(f string) bool { return strings.HasPrefix(f, "..") }) {
		o.PreserveSymlinks = true
		if linked := b.translate(&o); len(linked.Errors) <= len(r.Errors) {
			r = linked
		}
	}
	err := b.finish(r, nil, nil)
	if strings.Contains(b.Code, "define_process_env_default.") { // esbuild's name for the object
		b.warn("%s or an import reads process.env, which is empty: use ctx.env for the "+
			"variables of script_env, or throng.define in tsconfig.json", b.Name)
	}
	return err
}

// preferSource resolves a TypeScript file's import of x.js to x.ts if that exists, as tsc does.
// Otherwise, old compiler output next to a source file would hide edits to the source.
func preferSource(p api.PluginBuild, a api.OnResolveArgs) api.OnResolveResult {
	if !isTypeScript(a.Importer) {
		return api.OnResolveResult{}
	}
	return api.OnResolveResult{Path: p.Resolve(strings.TrimSuffix(a.Path, "js")+"ts",
		api.ResolveOptions{ResolveDir: a.ResolveDir, Kind: a.Kind}).Path}
}

// load reads an imported file for esbuild.
func (b *builder) load(a api.OnLoadArgs, exposeInit bool) (api.OnLoadResult, error) {
	file := b.relative(a.Path)
	text, err := b.read(file)
	entry, _ := filepath.EvalSymlinks(filepath.Join(b.root, b.Name))
	if exposeInit && (file == b.Name || a.Path == entry) {
		text += exposeLocal
	}
	if isTypeScript(file) {
		text = defineEnums(text)
	}
	return api.OnLoadResult{Contents: &text, Loader: loaderOf(file)}, err
}

// enumsModule returns a module that exports the enums of nkruntime in every style of import.
func enumsModule() string {
	var code strings.Builder
	code.WriteString("export * as nkruntime from 'nkruntime'; " +
		"export * as default from 'nkruntime'\n")
	for _, enum := range nkruntime.Enums {
		code.WriteString("export enum " + enum.Name + " {")
		for _, m := range enum.Members {
			fmt.Fprintf(&code, "%s = %#v,", m.Name, m.Value)
		}
		code.WriteString("}\n")
	}
	return code.String()
}

// provide resolves the imports that match the filter to a built-in module.
func provide(p api.PluginBuild, name, filter, code string) {
	p.OnResolve(api.OnResolveOptions{Filter: filter},
		func(api.OnResolveArgs) (api.OnResolveResult, error) {
			return api.OnResolveResult{Namespace: "throng", Path: name}, nil
		})
	p.OnLoad(api.OnLoadOptions{Namespace: "throng", Filter: name},
		func(api.OnLoadArgs) (api.OnLoadResult, error) {
			return api.OnLoadResult{Contents: &code, Loader: api.LoaderTS}, nil
		})
}

// finish stores the result of esbuild in the program. If the input consisted of joined files,
// starts holds the line, counted from 0, at which each of them begins.
func (b *builder) finish(r api.BuildResult, files []string, starts []int) (err error) {
	if err := describeErrors(r.Errors); err != nil {
		return err
	}
	var positions []byte
	for _, f := range r.OutputFiles {
		switch {
		case isProgram(f):
			b.Code = string(f.Contents)
		case filepath.Ext(f.Path) == ".map":
			positions = f.Contents
		default:
			return fmt.Errorf("%s: server code cannot import style sheets", b.Name)
		}
	}
	missing := b.undefinedConstants()
	for _, name := range slices.Sorted(maps.Keys(missing)) {
		b.warn("%s declares %s, but nothing defines it: give it a value under throng.define in "+
			"tsconfig.json", missing[name], name)
	}
	if positions != nil {
		b.Map, err = convertMap(positions, b.Code, ".", files, starts)
	}
	return err
}

func isProgram(f api.OutputFile) bool { return filepath.Ext(f.Path) == "" }

// describeErrors formats esbuild's errors with their positions. It returns nil if there are none.
func describeErrors(messages []api.Message) error {
	var errs []error
	for _, m := range messages[:min(len(messages), errorsMax)] {
		text := m.Text
		switch name, unresolved := strings.CutPrefix(text, `Could not resolve "`); {
		case text == `Unexpected "\xff" in JSON`, text == `Unexpected "\xfe" in JSON`:
			text = "the file is UTF-16: save it as UTF-8" // esbuild reads tsconfig.json by itself
		case !unresolved, strings.HasPrefix(name, "."):
		case name == TestLibrary+`"`:
			text += ": only tests can import it, and modules must not import tests"
		case strings.HasPrefix(name, "node:"),
			len(m.Notes) > 0 && strings.Contains(m.Notes[0].Text, "built into node"):
			text += ": the built-in modules of Node.js are not available; use the nk functions"
		default:
			text += ": run npm install, or check the paths in tsconfig.json"
		}
		if at := m.Location; at != nil {
			text = fmt.Sprintf("%s:%d:%d: %s", at.File, at.Line, at.Column+1, text)
		}
		errs = append(errs, errors.New(text))
	}
	if len(messages) > errorsMax {
		errs = append(errs, fmt.Errorf("and %d more errors", len(messages)-errorsMax))
	}
	return errors.Join(errs...)
}
