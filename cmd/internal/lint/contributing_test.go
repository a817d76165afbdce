package lint_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

const contributing = "CONTRIBUTING.md"

var goFile = regexp.MustCompile("(?ms)^```go file=(\\S+)[^\n]*\n(.*?)^```$")

var scriptFile = regexp.MustCompile("(?ms)^```(?:lua|js) file=(\\S+)[^\n]*\n(.*?)^```$")

// derived holds a line that each generated file must gain from the inventory.
var derived = map[string]string{
	"grid/script/nkruntime/nkruntime.d.ts": "inventoryGrant(user?: string | null, item?: string | null, " +
		"count?: number | null): { count: number }",
	"netio/console/web/src/api.gen.ts": "inventoryGrant: json<{ user?: string; item?: string; count?: string }, " +
		`{ count: string }>("POST", "/admin/inventory/grant", "wallets.write", false)`,
	"docs/protocol.md":             "| 0x1101 | inventory.grant | W [user, item, count] | [count] |",
	"docs/reference/protocol.json": `"description": "how many to add; negative to take away"`,
	"docs/reference/lua.md":        "inventory_grant",
	"docs/reference/roles.md":      "| `GET /admin/inventory/list` | `inventory.list` |",
}

// TestContributing adds the code in CONTRIBUTING.md to the source tree through a build overlay, and runs the
// generators. It then runs the tests in testdata and in grid/core/slot against that tree.
func TestContributing(t *testing.T) {
	if testing.Short() {
		t.Skip("recompiles much of the server")
	}
	t.Chdir(root)
	page, err := os.ReadFile(contributing)
	if err != nil {
		t.Fatal(err)
	}
	texts := map[string]string{}
	for _, m := range goFile.FindAllStringSubmatch(string(page), -1) {
		texts[m[1]] = m[2]
		if strings.Contains(m[2], "Kind: 0x") {
			t.Errorf("%s, %s: a kind must be a constant, or TestProtocolListsAllKinds misses it", contributing, m[1])
		}
	}
	example := parse(t, texts)
	for _, check := range []func(*tree) []finding{checkLayers, checkExported, checkColumns} {
		for _, f := range check(example) {
			t.Errorf("%s, %s: %s", contributing, f.at, f.text)
		}
	}
	texts["grid/internal/features/features.go"] = withExamples(readFile(t, "grid/internal/features/features.go"))
	methods := readFile(t, "grid/nakama/methods.go")
	texts["grid/nakama/methods.go"] = strings.Replace(methods, "Concat(", "Concat(counterMethods,", 1)
	generate(t, texts, "codec", "api", "script", "admin")
	for file, want := range derived {
		if !strings.Contains(texts[file], want) {
			t.Errorf("%s does not get %s", file, want)
		}
	}
	modules := map[string]string{}
	for _, m := range scriptFile.FindAllStringSubmatch(string(page), -1) {
		modules[m[1]] = m[2]
	}
	const drivers = "cmd/internal/e2e/admintest/"
	texts[drivers+"modules_test.go"] = fmt.Sprintf("package admintest_test\nvar modules = %#v\n", modules)
	for _, name := range []string{"counter_test.go", "inventory_test.go"} {
		texts[drivers+name] = readFile(t, "cmd/internal/lint/testdata/"+name)
	}
	// Run the tests of grid/core/slot, which check every registered feature. Skip the outbox tests, which are slow.
	args := []string{"test", "-vet=off", "-overlay", overlay(t, texts), "-skip=Outbox",
		"./grid/core/slot", "./" + drivers}
	if info, ok := debug.ReadBuildInfo(); ok &&
		slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		args = slices.Insert(args, 1, "-race") // match this test's build, to reuse the build cache
	}
	if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// withExamples adds the example features to the source of features.go.
func withExamples(text string) string {
	text = strings.Replace(text, "import (\n",
		fmt.Sprintf("import (\n%q\n%q\n", module+"grid/counter", module+"grid/inventory"), 1)
	end := strings.LastIndex(text, "}")
	return text[:end] + "\tcounter.Feature, inventory.Feature,\n" + text[end:]
}

// overlay writes the files to a temporary directory, and returns the path for go's -overlay flag.
func overlay(t *testing.T, texts map[string]string) string {
	t.Helper()
	root, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	dir, replace := t.TempDir(), map[string]string{}
	write := func(name string, text []byte) string {
		at := filepath.Join(dir, name)
		if err := os.WriteFile(at, text, 0o600); err != nil {
			t.Fatal(err)
		}
		return at
	}
	for name, text := range texts {
		replace[filepath.Join(root, name)] = write(strings.ReplaceAll(name, "/", "-"), []byte(text))
	}
	list, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		t.Fatal(err)
	}
	return write("overlay.json", list)
}

// generate runs generators in a copy of the files that they use, and adds what they write to texts. They are built with
// the overlay, because the build cache would not be used for a copy.
func generate(t *testing.T, texts map[string]string, generators ...string) {
	t.Helper()
	tree := t.TempDir()
	var failed []error
	for _, dir := range []string{"grid", "shard", "durable", "docs/reference", "cmd/internal/gen",
		"netio/operations", "netio/client", "netio/console/web/src"} {
		failed = append(failed, os.CopyFS(filepath.Join(tree, dir), os.DirFS(dir)))
	}
	texts["docs/protocol.md"] = readFile(t, "docs/protocol.md")
	for name, text := range texts {
		name = filepath.Join(tree, name)
		failed = append(failed, os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600))
	}
	if err := errors.Join(failed...); err != nil {
		t.Fatal(err)
	}
	for _, name := range generators {
		source, program := "./cmd/internal/gen/"+name, filepath.Join(tree, name+".exe")
		build := exec.CommandContext(t.Context(), "go", "build", "-overlay", overlay(t, texts), "-o", program, source)
		run := exec.CommandContext(t.Context(), program)
		run.Dir = filepath.Join(tree, source)
		out, err := build.CombinedOutput()
		if err == nil {
			out, err = run.CombinedOutput()
		}
		if err != nil {
			t.Fatalf("%s: %v\n%s", source, err, out)
		}
		for line := range strings.Lines(string(out)) {
			file := strings.TrimSpace(strings.TrimPrefix(line, "wrote "))
			texts[file] = readFile(t, filepath.Join(tree, file))
		}
	}
}
