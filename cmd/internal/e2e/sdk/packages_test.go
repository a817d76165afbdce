package sdk_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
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

func TestTypeScriptPackage(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	project := t.TempDir()
	source, err := filepath.Abs(typeScriptDir)
	checkout := t.TempDir() // without the build that other tests are using
	program.Must(t, err, run(source, "cp", "-R", "src", "package.json", "tsconfig.json", ".npmrc", checkout),
		os.Symlink(source+"/node_modules", checkout+"/node_modules"),
		run(checkout, "npm", "pack", "--pack-destination", project))
	archives, _ := filepath.Glob(project + "/*.tgz")
	writeFile(t, project, "package.json", `{"type": "module"}`)
	program.Must(t, run(project, "npm", "install", "--prefer-offline", "--no-audit", "--no-fund", archives[0]))
	runExample(t, typeScriptDir, "ts", project, "example.js", "node", "example.js")

	// The declarations must be complete, although they omit the internal parts.
	program.Must(t, run(project, source+"/node_modules/.bin/tsc", "--noEmit", "--strict", "--checkJs",
		"--skipDefaultLibCheck", "--module", "nodenext", "--target", "es2022", "example.js"))
}

func TestJavaScriptMistakes(t *testing.T) {
	t.Parallel()
	sdks[1].ready(t)
	addr := program.Serve(t, t.TempDir(), "--log-level", "error")
	program.Must(t, run(typeScriptDir, "node", "test/mistakes.js", addr))
}

func TestCSharpPackage(t *testing.T) {
	t.Parallel()
	sdks[2].ready(t)
	project, feed := t.TempDir(), t.TempDir()
	program.Must(t, run(cSharpDir, "dotnet", "pack", "Throng.csproj", "--no-build", "-o", feed,
		"--disable-build-servers"))
	writeFile(t, project, "Game.csproj", `<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net8.0</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <UseSharedCompilation>false</UseSharedCompilation>
    <RestoreSources>`+feed+`</RestoreSources>
    <RestorePackagesPath>`+t.TempDir()+`</RestorePackagesPath>
    <NuGetAudit>false</NuGetAudit>
  </PropertyGroup>
  <ItemGroup><PackageReference Include="Throng.Client" Version="*" /></ItemGroup>
</Project>`)
	runExample(t, cSharpDir, "csharp", project, "Program.cs", "dotnet", "run")
	program.Must(t, run("", "dotnet", cSharpDriver, "check-references"))
}
