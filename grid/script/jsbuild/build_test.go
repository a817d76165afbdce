package jsbuild

import (
	"encoding/base64"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dop251/goja"
	"github.com/dop251/goja/parser"

	"github.com/thronggrid/throng/grid/script/source"
)

// tree maps paths to contents. A content of "-> target" stands for a symbolic link.
type tree map[string]string

func (files tree) fs() fstest.MapFS {
	dir := fstest.MapFS{}
	for name, text := range files {
		dir[name] = &fstest.MapFile{Data: []byte(text)}
		if target, ok := strings.CutPrefix(text, "-> "); ok {
			dir[name] = &fstest.MapFile{Data: []byte(target), Mode: fs.ModeSymlink}
		}
	}
	return dir
}

// build writes the files to disk, and builds the modules in the subdirectory sub.
func (files tree) build(t *testing.T, sub, entrypoint string) (Program, error) {
	t.Helper()
	root := t.TempDir()
	if err := os.CopyFS(root, files.fs()); err != nil {
		t.Fatal(err)
	}
	dir := os.DirFS(filepath.Join(root, sub))
	list, err := source.List(dir)
	if err != nil {
		t.Fatal(err)
	}
	p, err := Modules(dir, list, entrypoint)
	if all := fmt.Sprint(p, string(p.Map), err); strings.Contains(all, filepath.Base(filepath.Dir(root))) {
		t.Errorf("the output depends on the directory's location: %s", all)
	}
	return p, err
}

// evaluate runs a program and then an expression. It returns the value or the error as text.
func evaluate(p Program, expression string) string {
	vm := goja.New()
	syntax, err := goja.Parse("program", p.Code+"\n//# sourceMappingURL=map",
		parser.WithSourceMapLoader(func(string) ([]byte, error) { return p.Map, nil }))
	if err != nil {
		return err.Error()
	}
	program, err := goja.CompileAST(syntax, true)
	if err == nil {
		_, err = vm.RunProgram(program)
	}
	if err != nil {
		return err.Error()
	}
	v, err := vm.RunString(expression)
	if err != nil {
		return err.Error()
	}
	return v.String()
}

func returning(expression string) string {
	return "\nfunction InitModule() { return " + expression + " }"
}

type buildCase struct {
	files           tree
	sub, entrypoint string
	want            string // the result of InitModule
	throws          string // part of the exception that InitModule throws
	fails           string // part of the build's error
	warns           string // part of the warnings
}

func check(t *testing.T, cases map[string]buildCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			p, err := c.files.build(t, c.sub, c.entrypoint)
			if err != nil || c.fails != "" {
				if c.fails == "" || !strings.Contains(fmt.Sprint(err), c.fails) {
					t.Fatalf("got error %v, want %q", err, c.fails)
				}
				return
			}
			if got := strings.Join(p.Warnings, "\n"); !strings.Contains(got, c.warns) || c.warns == "" && got != "" {
				t.Errorf("got warnings %q, want %q", got, c.warns)
			}
			var got string
			if p.Code != "" {
				got = evaluate(p, "InitModule()")
			}
			if c.throws == "" && got != c.want || !strings.Contains(got, c.throws) {
				t.Errorf("got %q, want %q from:\n%s", got, c.want+c.throws, p.Code)
			}
		})
	}
}

func TestEntryPoint(t *testing.T) {
	one, two := returning("1"), returning("2")
	check(t, map[string]buildCase{
		"index.js before sources": {files: tree{"index.js": one, "main.ts": two}, want: "1", warns: "rebuild index.js"},
		"sources before other output": {files: tree{"build/index.js": one, "src/game.ts": two}, want: "2",
			warns: "build/index.js: not loaded"},
		"only output": {files: tree{"build/index.js": one}, want: "1"},
		"configured": {files: tree{"b/x.js": one, "main.ts": two}, entrypoint: "./b/x.js", want: "1",
			warns: "main.ts: not loaded"},
		"configured but missing":  {files: tree{"main.ts": one}, entrypoint: "x.js", fails: "script_entrypoint x.js"},
		"main before other names": {files: tree{"a.ts": one, "main.ts": two}, want: "2", warns: "a.ts: not loaded"},
		"ambiguous":               {files: tree{"a.ts": one, "b.ts": two}, fails: "a.ts and b.ts both"},
		"missing": {files: tree{"main.ts": "function initModule() {}"},
			fails: "no .js or .ts file declares"},
		"only mentioned": {want: "1", files: tree{"game.js": "export" + one,
			"a.js": "// InitModule\nf('InitModule', `\nInitModule`)",
			"b.ts": "let f: nkruntime.InitModule", "c.test.ts": two, "d.ts": "import 'throng/test'" + two,
			"node_modules/e/index.js": two}},
		"second script":        {files: tree{"index.js": one, "a.js": ""}, want: "1", warns: "a.js: not loaded"},
		"configured but empty": {files: tree{"x.js": ""}, entrypoint: "x.js", fails: "x.js is empty"},
		"with Lua":             {files: tree{"a.lua": "", "main.ts": one}, want: "1"},
		"tool of a Lua game":   {files: tree{"a.lua": "", "index.js": "not code"}, warns: "index.js: not loaded"},
		"sample in a Lua game": {files: tree{"a.lua": "", "old/main.ts": one + "}"}, warns: "old/main.ts: not loaded"},
	})
}

func TestImports(t *testing.T) {
	one := returning("1")
	check(t, map[string]buildCase{
		"exported": {files: tree{"main.ts": "export const InitModule = () => 1"}, want: "1"},
		"renamed":  {files: tree{"main.mjs": "const f = () => 1; export {f as InitModule}"}, want: "1"},
		"assigned": {files: tree{"main.ts": "export {}; (globalThis as any)['InitModule'] = () => 1"}, want: "1"},
		"re-exported": {want: "1", files: tree{"index.ts": "export {InitModule} from './main'",
			"main.ts": "export" + one}},
		"all kinds": {want: "1,2,3,4,5", files: tree{
			"tsconfig.json": `{"compilerOptions": {"paths": {"@/*": ["./src/*"]}}} // comment`,
			"src/main.ts": `import {a} from './a.js'; import b from './b.json'; import {C} from '@/c'
				import d from 'd'; import {E} from './e'` + returning("[a, b.n, C.X, d, E.X]"),
			"src/a.ts": "export const a = 1", "src/b.json": "\ufeff{\"n\": 2}",
			"src/c.ts":                "export const enum C {X = 3}",
			"node_modules/d/index.js": "module.exports = 4", "src/e.d.ts": "export declare const enum E {X = 5}"}},
		"environment": {want: "production,", warns: "reads process.env",
			files: tree{"main.ts": "export" + returning("[process.env.NODE_ENV, process.env.PATH]")}},
		"old output": {want: "2,3", files: tree{"a.js": "export default 1", "a.ts": "export default 2",
			"b.js":    "export default 3",
			"main.ts": "import a from './a.js'; import b from './b.js'" + returning("[a, b]")}},
		"re-exported type": {want: "1", files: tree{"main.ts": "export {T} from './a'" + one,
			"a.ts": "export type T = 1"}},
		"global enums": {want: "5", files: tree{
			"main.ts": "declare const nkruntime: any; export" + returning("nkruntime.Codes.NOT_FOUND")}},
		"types only": {want: "1", files: tree{"main.ts": "import type {A} from 'absent'" + one}},
		"enums of the types package": {want: "5,5", files: tree{"main.ts": `import 'nakama-runtime'
			import * as nkruntime from 'nakama-runtime'; import {Codes, Logger} from 'nakama-runtime'` +
			returning("[nkruntime.Codes.NOT_FOUND, Codes.NOT_FOUND]")}},
		"require in TypeScript": {want: "1", files: tree{"main.ts": "const a = require('./a')" + returning("a"),
			"a.js": "module.exports = 1"}},
		"new syntax": {want: "1", files: tree{"main.ts": `export async function* g() { for await (const x of g()); }
			class A { static #n?: number; static { A.#n ??= 1 } static accessor n = A.#n }` + returning("A.n")}},
		"pnpm": {want: "1", files: tree{"main.ts": "import a from 'a'" + returning("a"),
			"node_modules/a": "-> .pnpm/node_modules/a", "node_modules/.pnpm/node_modules/b.js": "export default 1",
			"node_modules/.pnpm/node_modules/a/index.js": "export {default} from 'b'"}},
		"Node.js": {files: tree{"main.ts": "import 'fs'" + one},
			fails: `main.ts:1:8: Could not resolve "fs": the built-in`},
		"not installed": {files: tree{"main.ts": "import 'zod'" + one}, fails: "run npm install"},
		"imports a test": {files: tree{"main.ts": "import './a'" + one, "a.ts": "import 'throng/test'"},
			fails: "only tests"},
	})
}

func TestJoinedProjects(t *testing.T) {
	project := func(config string) tree {
		files := tree{"src/main.ts": returning("order"), "config/base.json": `{"files": ["../src/z.ts"]}`,
			"src/a.spec.ts": "describe()"}
		for _, name := range []string{"a", "b/c", "z"} {
			files["src/"+name+".ts"] = fmt.Sprintf("var order = [...order ?? [], %q]", name)
		}
		if config != "" {
			files["tsconfig.json"] = config
		}
		return files
	}
	check(t, map[string]buildCase{
		"no configuration": {files: project(""), want: "a,z,b/c"},
		"files": {want: "z,a", files: project("\ufeff" + `{/* " */ "files": ["./src/z.ts", // first
			"src\\a.ts", "node_modules/nakama-runtime/index.d.ts", "src/main.ts",],}`)},
		"include": {files: project(`{"include": ["src/b", "src/**/*.ts"], "exclude": ["**/z.ts"]}`),
			want: "b/c,a"},
		"extends":          {files: project(`{"extends": "./config/base", "include": ["src/*"]}`), want: "z,a"},
		"in the parent":    {files: project(`{"files": ["src/z.ts", "src/main.ts"]}`), sub: "src", want: "z"},
		"unrelated parent": {files: project(`{"files": ["web.ts"]}`), sub: "src", want: "a,z,b/c"},
		"missing base":     {files: project(`{"extends": ["@a/b"]}`), want: "a,z,b/c", warns: "extends @a/b"},
		"cycle":            {files: project(`{"extends": "./tsconfig.json"}`), fails: "cycle"},
		"invalid":          {files: project(`{"files": [`), fails: "tsconfig.json: "},
		"missing file":     {files: project(`{"files": ["x.ts"]}`), fails: "x.ts does not exist"},
		"references": {want: "1", files: tree{"a.ts": "/// <reference path='b.ts'/>\nconst a = b",
			"b.ts": "/// <reference path=\"./a.ts\" />\nconst b = 1", "main.ts": returning("a")}},
		"namespaces and enums": {want: "7", files: tree{"a.ts": "namespace N { export const a = E.X + F.X }",
			"b.ts": "namespace N { export const b = a + M.G.X }", "c.ts": "const enum E {X = 1}",
			"d.d.ts": "declare const enum F {X = 2}", "a2.ts": "namespace M { export const enum G {X = 4} }",
			"main.ts": returning("N.b")}},
		"use before declaration": {want: ",\nconst x", files: tree{"tsconfig.json": "{}",
			"main.ts": "const early = (() => late)()" + returning("[early, late]"), "z.ts": "let late = `\nconst x`"}},
		"local use before declaration": {want: ",1", files: tree{"tsconfig.json": "{}",
			"main.ts": `function InitModule() { const early = (() => x)(); let x = 1
				if (x) { let x = 2 } switch (x) { case 1: let x = 3 } return [early, x] }`}},
		"enums of nkruntime": {want: "5", files: tree{"a.ts": "declare namespace nkruntime { const enum E {} }",
			"main.ts": returning("nkruntime.Codes.NOT_FOUND")}},
		"later part of a namespace": {want: "4", files: tree{"a.ts": "namespace M { export const f = () => G.X }",
			"b.ts": "namespace M { export const enum G {X = 4} }", "main.ts": returning("M.f()")}},
		"class fields": {want: "0", files: tree{"tsconfig.json": "{}",
			"main.ts": "class A { x: number }" + returning("Object.keys(new A).length")}},
		"stray module": {files: tree{"a.ts": "export {}", "main.ts": returning("1")}, want: "1",
			warns: "a.ts: not loaded"},
	})
}

func TestPositions(t *testing.T) {
	const fail = "type T = 1\r\n\r\nfunction fail() {\r\n  throw new Error('x')\r\n}\r\n"
	const built = "function InitModule() { throw new Error('x') }\n//# sourceMappingURL="
	const line7 = `{"version": 3, "sources": ["../src/a.ts"], "mappings": "AAMA"}`
	main := returning("fail()")
	check(t, map[string]buildCase{
		"joined": {files: tree{"a.ts": "#!node\n/*\u2028\r*/", "b/c.ts": "\ufeff" + fail, "main.ts": main},
			throws: "(b/c.ts:4:9"},
		"bundled": {throws: "(b/c.ts:4:9", files: tree{"b/c.ts": fail + "export {fail}",
			"main.ts": "import {fail} from './b/c'" + main}},
		"built": {files: tree{"out/a.js": built + "m.map\r\n", "out/m.map": line7}, throws: "(src/a.ts:7:"},
		"inline map": {throws: "(src/a.ts:7:", files: tree{
			"out/a.js": built + "data:application/json;base64," + base64.StdEncoding.EncodeToString([]byte(line7))}},
		"absolute source": {files: tree{"a.js": built + "m", "m": strings.Replace(line7, "..", "/x", 1)},
			throws: "(a.ts:7:"},
		"missing map": {files: tree{"a.js": built + "m"}, throws: "(program:1:", warns: "m does not exist"},
		"invalid map": {files: tree{"a.js": built + "m", "m": `{"mappings": "ACCA"}`}, throws: "(program:1:",
			warns: "invalid"},
		"joined syntax":   {files: tree{"a.ts": "\nif (1) {", "main.ts": main}, fails: "a.ts:2:9: "},
		"imported syntax": {files: tree{"a.ts": "\n)", "main.ts": "import './a'" + main}, fails: "a.ts:2:1: "},
		"declared twice":  {files: tree{"a.ts": "let a", "b.ts": "\nlet a", "main.ts": main}, fails: "b.ts:2:5: "},
	})
}

func TestEncodingsAndLimits(t *testing.T) {
	utf16 := strings.Join(strings.Split(returning("1"), ""), "\x00") + "\x00"
	half := strings.Repeat(" ", SourceBytesMax/2)
	check(t, map[string]buildCase{
		"UTF-16":                {files: tree{"main.ts": "\xff\xfe" + utf16}, want: "1"},
		"UTF-16 without a mark": {files: tree{"main.ts": utf16}, fails: "save it as UTF-8"},
		"large file":            {files: tree{"index.js": half + half + returning("1")}, fails: "exceed 16 MiB"},
		"large total": {fails: "exceed 16 MiB", files: tree{"a.txt": half, "b.txt": half,
			"main.ts": "import './a.txt'; import './b.txt'" + returning("1")}},
		"deep": {files: tree{"main.ts": returning(strings.Repeat("[", 1<<20))}, fails: "nested"},
	})
}

func TestBuiltFileIsUnchanged(t *testing.T) {
	code := "// comment\nif (typeof module === 'object') module.exports = require('fs')" + returning("1")
	if p, err := (tree{"index.js": code}).build(t, "", ""); err != nil || p.Code != code || p.Map != nil {
		t.Errorf("got %+v, %v", p, err)
	}
}

func TestLinksDoNotChangeTheProgram(t *testing.T) {
	main, a := "import {a} from './a'"+returning("a"), "export let a = 1"
	want, _ := tree{"main.ts": main, "a.ts": a}.build(t, "", "")
	for _, files := range []tree{
		{"m": "-> real", "real/main.ts": main, "real/a.ts": a},
		{"m/main.ts": "-> ../x.ts", "x.ts": main, "m/a.ts": a},
		{"m/main.ts": "-> ..1/main.ts", "m/a.ts": "-> ..1/a.ts", "m/..1/main.ts": main, "m/..1/a.ts": a},
	} {
		if got, err := files.build(t, "m", ""); err != nil || got.Code != want.Code ||
			!slices.Equal(got.Map, want.Map) {
			t.Errorf("%v: got %s, %v, want %s", files, got.Code, err, want.Code)
		}
	}
}

func TestInputsOfFailedBuild(t *testing.T) {
	p, err := tree{"m/main.ts": "import '../common'" + returning("1"), "common.ts": ")", "m/unused.ts": "",
		"m/tsconfig.json": "{}"}.build(t, "m", "")
	if err == nil || !slices.Equal(p.Inputs, []string{"../common.ts", "main.ts", "tsconfig.json"}) {
		t.Errorf("got %v, %v", p.Inputs, err)
	}
}

func TestTestFiles(t *testing.T) {
	dir := tree{"a.test.ts": "import {\ncheck\n} from 'throng/test'; import {n} from './n'; check(n)",
		"b.test.ts": "import 'jest' // not from 'throng/test'", "n.ts": "export const n = 1"}.fs()
	if got := Tests(dir, []string{"a.test.ts", "b.test.ts", "n.ts"}); !slices.Equal(got, []string{"a.test.ts"}) {
		t.Errorf("got tests %v", got)
	}
	p, err := Test(dir, "a.test.ts", "export function check(n: number) { globalThis.checked = n }")
	if got := evaluate(p, "checked"); err != nil || got != "1" {
		t.Errorf("got %s, %v", got, err)
	}
}

// FuzzSourceMap checks that no map that convertMap accepts makes goja panic.
func FuzzSourceMap(f *testing.F) {
	for _, mappings := range []string{"AAAA,CACCA;;gBADA", "ACAA", "A,C", "AADA", "////////", ";"} {
		f.Add(`{"sources": ["a.ts"], "mappings": "` + mappings + `"}`)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if m, err := convertMap([]byte(text), "var a", ".", nil, nil); err == nil {
			evaluate(Program{Code: "\nthrow new Error()", Map: m}, "")
		}
	})
}
