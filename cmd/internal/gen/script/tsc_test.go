package main

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

var (
	typeScriptBlock = regexp.MustCompile("(?ms)^```(?:ts|typescript)\\b(?: file=(\\S+))?[^\n]*\n(.*?)^```$")
	hereDocument    = regexp.MustCompile(`(?ms)cat >+ ?(\S+\.ts) <<[^\n]+\n(.*?)^[A-Z]+$`)
	recordedResult  = regexp.MustCompile(`(?m)^(\w+) = (.*)$`)

	// TestGuides checks the blocks that have a role, and an excerpt is checked as part of its file.
	checkedElsewhere = regexp.MustCompile("^```ts (client|module|types|from=)")
)

// TestTypeScript compiles TypeScript against the declarations: the manual's code blocks, the example projects, the
// template of `throng init`, the files in testdata, and the results that the nk functions really return.
func TestTypeScript(t *testing.T) {
	tsc, _ := filepath.Abs("testdata/node_modules/typescript/bin/tsc")
	if _, err := os.Stat(tsc); err != nil {
		needs.Met(t, fmt.Errorf("the TypeScript compiler is not installed: %w", err))
	}
	files := examples(t, "README.md", "CONTRIBUTING.md", "docs", "cmd/internal/cli", "grid/script",
		"bench/perf/tables")
	fromGuide := func(name string) bool { return strings.HasPrefix(name, "docs/howto/modules.md/") }
	if !slices.ContainsFunc(slices.Collect(maps.Keys(files)), fromGuide) {
		t.Error("found no example in the guide to modules")
	}
	for _, name := range []string{"usage.ts", "released_matches.ts", "answers.ts"} {
		files[name] = readFile(t, "cmd/internal/gen/script/testdata/"+name)
	}
	files["results.ts"] = `
		type Loose<T> = unknown extends T ? T : null | (T extends string ? string : {[K in keyof T]?: Loose<T[K]>});
		type Result<F extends keyof nkruntime.Nakama> = ReturnType<nkruntime.Nakama[F]>;
		declare function returns<F extends keyof nkruntime.Nakama>(f: F): (v: Result<F> | Loose<Result<F>>) => void;`
	for _, m := range recordedResult.FindAllStringSubmatch(readFile(t, "js/nk/testdata/calls.txt"), -1) {
		files["results.ts"] += fmt.Sprintf("\nreturns(%q)(%s);", m[1], m[2])
	}
	files[nkruntime.FileName] = nkruntime.Declarations

	dir := t.TempDir()
	cmd := exec.CommandContext(t.Context(), "node", tsc, "--noEmit", "--strict",
		"--target", "es2020", "--lib", "es2020",
		"--moduleResolution", "bundler", "--moduleDetection", "force", "--skipDefaultLibCheck")
	cmd.Dir = dir
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		cmd.Args = append(cmd.Args, name)
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// examples returns the TypeScript files, code blocks and shell here-documents under the given paths, by file name.
// The examples of one page share a folder, so that they can import each other.
func examples(t *testing.T, roots ...string) map[string]string {
	files := make(map[string]string)
	visit := func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.Name() == "node_modules" || d.Name() == "testdata":
			return fs.SkipDir
		case strings.HasSuffix(path, ".ts") && d.Name() != nkruntime.FileName:
			files[path] = readFile(t, path)
		case path == "docs/start/sdks.md": // it has client code
		case strings.HasSuffix(path, ".md"):
			page := readFile(t, path)
			blocks := typeScriptBlock.FindAllStringSubmatch(page, -1)
			for i, m := range append(blocks, hereDocument.FindAllStringSubmatch(page, -1)...) {
				if checkedElsewhere.MatchString(m[0]) {
					continue
				}
				name := path + "/" + m[1]
				if m[1] == "" || files[name] != "" {
					name += fmt.Sprintf("block%d.ts", i+1)
				}
				files[name] = m[2]
			}
		}
		return nil
	}
	for _, root := range roots {
		if err := fs.WalkDir(os.DirFS(generated.Root), root, visit); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(generated.Root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
