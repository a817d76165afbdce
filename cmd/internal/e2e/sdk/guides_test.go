package sdk_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/evanw/esbuild/pkg/api"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

// The guides' examples have two players, ada and bo. The first is also called client.
const (
	guideTypeScript = `import { connect } from "../sdk/index.js";
declare const process: { argv: string[]; exit(): void; stdout: { bytesWritten: number } };
const address = process.argv[2];
const logIn = (username: string) => connect(address, { custom: "guide-" + username, username });
const ada = await logIn("ada"), bo = await logIn("bo"), client = ada;
%ssetInterval(() => process.stdout.bytesWritten < %d || process.exit(), 10); // listeners may print later`
	guideCSharp  = "async Task Page%d(Client client, Client ada, Client bo, string address) {\n#line 1 %q\n%s}\n"
	guideProject = `<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup><TargetFramework>net8.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings></PropertyGroup>
  <ItemGroup><Reference Include="%s/netio/csharp/.build/bin/Driver/release_net8.0/Throng.dll" /></ItemGroup>
</Project>`
)

// guideExample is the code of one game, by the blocks' language and role.
type guideExample struct {
	name string
	code map[string]string
}

// guideExamples returns an example for each page. A page's second InitModule starts another.
func guideExamples(t *testing.T) (all []guideExample) {
	for _, p := range page.All(t, program.Root(t)) {
		code := map[string]string{}
		all = append(all, guideExample{p.Path, code})
		for i, b := range p.Blocks {
			role := b.Lang + " " + b.Word
			startsGame := role == "ts module" && strings.Contains(b.Text, "InitModule")
			if startsGame && strings.Contains(code[role], "InitModule") {
				code = map[string]string{}
				all = append(all, guideExample{fmt.Sprint(p.Path, "-", i), code})
			}
			code[role] += b.Text
			if role == "text output" && code["first output"] == "" {
				code["first output"] = b.Text
			}
			if role == "lua module" {
				code["lua file"] = cmp.Or(b.Opts["file"], "main.lua") // a match has its file's name
			}
		}
	}
	return all
}

// TestGuides type-checks and runs the manual's client code in TypeScript and GDScript, and compiles that in C#.
// If a page has its module in Lua too, the TypeScript client must print the same with either.
func TestGuides(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	sdks[2].ready(t)
	dir, source := t.TempDir(), program.Root(t)+"/netio/typescript"
	program.Must(t, os.Symlink(source+"/dist", dir+"/sdk"))
	check := []string{source + "/node_modules/.bin/tsc", "--noEmit", "--strict", "--skipLibCheck", "--target", "es2022",
		"--moduleResolution", "bundler", "--module", "es2022", "--moduleDetection", "force",
		writeFile(t, dir, nkruntime.FileName, nkruntime.Declarations),
		writeFile(t, dir, nkruntime.ModuleFileName, nkruntime.ModuleDeclarations)}
	cSharp := ""
	for i, p := range guideExamples(t) {
		code := p.code
		if code["gdscript client"] != "" {
			t.Run("godot/"+p.name, func(t *testing.T) { runGodotGuide(t, code) })
		}
		if code["csharp client"] != "" {
			cSharp += fmt.Sprintf(guideCSharp, i, p.name, code["csharp client"])
		}
		if code["ts client"] == "" {
			if code["lua module"] != "" {
				t.Errorf("%s: no `ts client` block runs its `lua module`", p.name)
			}
			continue
		}
		home := filepath.Join(dir, strings.ReplaceAll(p.name, "/", "-"))
		game := fmt.Sprintf(guideTypeScript, code["ts client"], len(code["text output"]))
		program.Must(t, os.MkdirAll(home+"/modules", 0o700))
		writeFile(t, home, "modules/shared.ts", code["ts types"])
		check = append(check, writeFile(t, home, "game.ts", game),
			writeFile(t, home, "modules/main.ts", cmp.Or(code["ts module"], "function InitModule() {}")))
		writeFile(t, home, "game.mjs", string(api.Transform(game, api.TransformOptions{Loader: api.LoaderTS}).Code))
		t.Run(p.name, func(t *testing.T) { runGuide(t, home, home+"/modules", code["text output"]) })
		if code["lua module"] != "" {
			modules := t.TempDir()
			writeFile(t, modules, code["lua file"], code["lua module"])
			t.Run("lua/"+p.name, func(t *testing.T) { runGuide(t, home, modules, code["text output"]) })
		}
	}
	writeFile(t, dir, "Guides.csproj", fmt.Sprintf(guideProject, program.Root(t)))
	writeFile(t, dir, "Guides.cs", "using Throng;\nclass Guides {\n"+cSharp+"}")
	if err := errors.Join(run(dir, check...),
		run(dir, "dotnet", "build", "-clp:ErrorsOnly", "--disable-build-servers")); err != nil {
		t.Error(err)
	}
}

// runGuide runs the client game.mjs in home against a server with the given modules.
func runGuide(t *testing.T, home, modules, want string) {
	t.Parallel()
	addr := program.Serve(t, t.TempDir(), "--script-dir", modules, "--log-level", "error")
	out, err := command(home, "timeout", "60", "node", "game.mjs", addr).CombinedOutput()
	if err != nil || string(out) != want {
		t.Errorf("the example printed\n%s(%v), want\n%s", out, err, want)
	}
}
