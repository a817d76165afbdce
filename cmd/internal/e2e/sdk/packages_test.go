package sdk_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

// block returns the first fenced block of a language in a package's README.
func block(t *testing.T, dir, language string) string {
	text, err := os.ReadFile(dir + "/README.md")
	program.Must(t, err)
	_, rest, found := strings.Cut(string(text), "\n```"+language)
	if !found {
		t.Fatalf("%s/README.md has no %s block", dir, language)
	}
	code, _, _ := strings.Cut(rest[strings.Index(rest, "\n")+1:], "```")
	return code
}

// runExample writes a README's example into a project, and compares what the command prints with the README's output.
func runExample(t *testing.T, from, language, project, file string, args ...string) {
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	writeFile(t, project, file, strings.ReplaceAll(block(t, from, language), "127.0.0.1:7400", addr))
	out, err := command(project, args...).CombinedOutput()
	if want := block(t, from, "text output"); err != nil || string(out) != want {
		t.Errorf("the example printed\n%s(%v), want\n%s", out, err, want)
	}
}

// TestPackages installs the release files as the READMEs say.
func TestPackages(t *testing.T) {
	t.Parallel()
	sdks[2].ready(t)
	files := t.TempDir()
	program.Must(t, run(program.Root(t), ".ci/pack-sdks", files))
	t.Run("npm", func(t *testing.T) { npmPackage(t, named(t, files, typeScriptDir, "thronggrid-client-*.tgz")) })
	t.Run("NuGet", func(t *testing.T) { nuGetPackage(t, filepath.Dir(named(t, files, cSharpDir, "*.nupkg"))) })
	t.Run("Unity", func(t *testing.T) { unityPackage(t, named(t, files, cSharpDir, "org.*.tgz")) })
	t.Run("Godot", func(t *testing.T) { godotPackage(t, named(t, files, godotDir, "throng-godot-*.zip")) })
}

// named returns a release file, and checks that the SDK's README has its name, which includes the version.
func named(t *testing.T, files, sdkDir, pattern string) string {
	found, _ := filepath.Glob(filepath.Join(files, pattern))
	readme, err := os.ReadFile(sdkDir + "/README.md")
	if program.Must(t, err); len(found) != 1 || !strings.Contains(string(readme), filepath.Base(found[0])) {
		t.Fatalf("the README does not name the file %s, which is %q", pattern, found)
	}
	return found[0]
}

func isLicence(t *testing.T, pattern string) {
	found, _ := filepath.Glob(pattern)
	program.Must(t, run(program.Root(t), append([]string{"cmp", "LICENSE"}, found...)...))
}

// unityPackage checks what it can without Unity, which ignores a file that has no .meta file.
func unityPackage(t *testing.T, archive string) {
	dir := t.TempDir()
	program.Must(t, run(dir, "tar", "-xf", archive, "--strip-components=1"))
	isLicence(t, dir+"/LICENSE")
	sources, _ := filepath.Glob(dir + "/Runtime/*.cs")
	for _, file := range append(sources, dir+"/LICENSE", dir+"/Runtime/Throng.asmdef") {
		_, err := os.Stat(file + ".meta")
		program.Must(t, err)
	}
	err := run(dir, "dotnet", "build", "--disable-build-servers", "-p:DefineConstants=UNITY_WEBGL")
	if !strings.Contains(fmt.Sprint(err), "cannot run on WebGL") {
		t.Errorf("a build for WebGL gave %v", err)
	}
}

func npmPackage(t *testing.T, archive string) {
	project, source := t.TempDir(), filepath.Join(program.Root(t), "netio/typescript")
	writeFile(t, project, "package.json", `{"type": "module"}`)
	program.Must(t, run(project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", archive))
	isLicence(t, project+"/node_modules/@thronggrid/client/LICENSE")
	runExample(t, typeScriptDir, "ts", project, "example.js", "node", "example.js")

	// The declarations must be complete, although they omit the internal parts.
	program.Must(t, run(project, source+"/node_modules/.bin/tsc", "--noEmit", "--strict", "--checkJs",
		"--skipDefaultLibCheck", "--module", "nodenext", "--target", "es2022", "example.js"))
	checkGameTypes(t, project)
}

// checkGameTypes compiles a game's server and client code against the installed package, with the oldest supported
// TypeScript and with the current one.
func checkGameTypes(t *testing.T, project string) {
	game, err := os.ReadFile("testdata/types/game.ts")
	program.Must(t, err)
	files := []string{
		writeFile(t, project, "game.ts", string(game)),
		writeFile(t, project, nkruntime.FileName, nkruntime.Declarations),
		writeFile(t, project, nkruntime.ModuleFileName, nkruntime.ModuleDeclarations),
	}
	for _, name := range []string{"released_matches.ts", "answers.ts"} {
		files = append(files, filepath.Join(program.Root(t), "cmd/internal/gen/script/testdata", name))
	}
	program.Must(t, run(project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", "typescript@4.9.5"))
	// TypeScript 4.9 does not have the resolution "bundler", and TypeScript 7 does not have "node".
	resolutions := map[string]string{project: "node", filepath.Join(program.Root(t), "netio/typescript"): "bundler"}
	for owner, resolution := range resolutions {
		check := []string{owner + "/node_modules/.bin/tsc", "--noEmit", "--strict", "--skipDefaultLibCheck",
			"--target", "es2022", "--module", "es2022", "--moduleResolution", resolution}
		if err := run(project, append(check, files...)...); err != nil {
			t.Error(err)
		}
	}
}

func TestJavaScriptMistakes(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	program.Must(t, run(typeScriptDir, "node", "test/mistakes.js", addr))
}

func TestSmoothingFollowsJitter(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	program.Must(t, run(typeScriptDir, "node", "test/smooth.js"))
}

func TestSlowReloadKeepsTheSeat(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	program.Must(t, run(typeScriptDir, "node", "test/unclaimed.js"))
}

func TestLastFrameIsNoRepair(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	program.Must(t, run(typeScriptDir, "node", "test/repairs.js"))
}

func TestCallsAreNumberedAndResent(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	program.Must(t, run(typeScriptDir, "node", "test/calls.js"))
}

func nuGetPackage(t *testing.T, feed string) {
	project, installed := t.TempDir(), t.TempDir()
	writeFile(t, project, "Game.csproj", `<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net8.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <UseSharedCompilation>false</UseSharedCompilation>
    <RestoreSources>`+feed+`</RestoreSources>
    <RestorePackagesPath>`+installed+`</RestorePackagesPath>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup><PackageReference Include="Throng.Client" Version="*" /></ItemGroup>
</Project>`)
	runExample(t, cSharpDir, "csharp", project, "Program.cs", "dotnet", "run")
	isLicence(t, installed+"/throng.client/*/LICENSE")
	program.Must(t, run("", "dotnet", cSharpDriver, "check-references"))

	readme, err := os.ReadFile(cSharpDir + "/README.md")
	program.Must(t, err)
	example := regexp.MustCompile("public class Online[^`]+").FindString(string(readme))
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	writeFile(t, project, "Program.cs", fakeUnity+strings.NewReplacer("tls://game.example:7400", addr,
		"async void Start", "public async Task Start", "void OnDestroy", "public void OnDestroy",
		"Client client;", "public Client client;").Replace(example))
	program.Must(t, run(project, "dotnet", "run"))
}

// fakeUnity destroys the README's component during and after its login.
const fakeUnity = `using Throng;
for (var ms = -1; ms < 20; ms++) {
    var online = new Online();
    var started = online.Start();
    await (ms < 0 ? started : Task.Delay(ms));
    online.OnDestroy();
    await started;
    if (online.client is { State: not ConnectionState.Closed }) throw new Exception($"a client leaks after {ms} ms");
}
public class MonoBehaviour { }
static class PlayerPrefs {
    static readonly System.Collections.Concurrent.ConcurrentDictionary<string, string> all = new();
    public static bool HasKey(string key) => all.ContainsKey(key);
    public static string GetString(string key) => all.GetValueOrDefault(key, "");
    public static void SetString(string key, string value) => all[key] = value;
    public static void Save() { }
}
`
