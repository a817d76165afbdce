package lint_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

// recipes matches the pages that CONTRIBUTING.md links to.
const recipes = "docs/internals/recipes/*.md"

var goFile = regexp.MustCompile("(?ms)^```go file=(\\S+)[^\n]*\n(.*?)^```$")

var scriptFile = regexp.MustCompile("(?ms)^```(?:lua|js) file=(\\S+)[^\n]*\n(.*?)^```$")

// derived holds a line that each generated file must gain from the inventory.
var derived = map[string]string{
	"grid/script/nkruntime/nkruntime.d.ts": "inventoryGrant(user?: string | null, item?: string | null, " +
		"count?: number | null, by?: string | null): { count: number }",
	"netio/console/web/src/api.gen.ts": "inventoryGrant: json<{ user?: string; item?: string; count?: string }, " +
		`{ count: string }>("POST", "/admin/inventory/grant", "wallets.write", false)`,
	"docs/protocol.md":                     "| 0x1101 | inventory.grant | W [user, item, count, by] | [count] |",
	"docs/reference/protocol.json":         `"description": "how many to add; negative to take away"`,
	"netio/typescript/src/protocol.gen.ts": "inventory.list",
	"docs/reference/commands.md":           "`throng admin inventory` | Gives items to a player",
	"docs/reference/functions.md":          "inventory_grant",
	"docs/reference/roles.md":              "- `GET /admin/inventory/list` (`inventory.list`)",
}

// TestContributing adds the code in the recipes to a copy of the source tree, and runs make generate once.
// It then runs the tests in testdata and in grid/core/slot against that tree.
func TestContributing(t *testing.T) {
	if testing.Short() {
		t.Skip("recompiles much of the server")
	}
	t.Chdir(root)
	pages := readRecipes(t)
	texts := map[string]string{}
	for _, m := range goFile.FindAllStringSubmatch(pages, -1) {
		texts[m[1]] = m[2]
		if strings.Contains(m[2], "Kind: 0x") {
			t.Errorf("%s, %s: a kind must be a constant, or TestProtocolListsAllKinds misses it", recipes, m[1])
		}
	}
	example := parse(t, texts)
	for _, check := range []func(*tree) []finding{checkLayers, checkExported, checkColumns} {
		for _, f := range check(example) {
			t.Errorf("%s, %s: %s", recipes, f.at, f.text)
		}
	}
	texts["grid/internal/features/features.go"] = withExamples(readFile(t, "grid/internal/features/features.go"))
	methods := readFile(t, "grid/nakama/methods.go")
	texts["grid/nakama/methods.go"] = strings.Replace(methods, "Concat(", "Concat(counterMethods,", 1)
	t.Chdir(copyTree(t))
	for name, text := range texts {
		writeFile(t, name, text)
	}
	run(t, "make", "generate")
	for file, want := range derived {
		if !strings.Contains(readFile(t, file), want) {
			t.Errorf("%s does not get %s", file, want)
		}
	}
	modules := map[string]string{}
	for _, m := range scriptFile.FindAllStringSubmatch(pages, -1) {
		modules[m[1]] = m[2]
	}
	const drivers = "cmd/internal/e2e/admintest/"
	writeFile(t, drivers+"modules_test.go", fmt.Sprintf("package admintest_test\nvar modules = %#v\n", modules))
	for _, name := range []string{"counter_test.go", "inventory_test.go"} {
		writeFile(t, drivers+name, readFile(t, "cmd/internal/lint/testdata/"+name))
	}
	// The tests in grid check every registered feature, and its level. Skip the outbox tests, which are slow.
	run(t, "go", "test", "-vet=off", "-skip=Outbox", "./grid/core/slot", "./grid/internal/features", "./"+drivers)
}

// readRecipes returns the text of all recipes. Their examples build on each other, so they are tested together.
func readRecipes(t *testing.T) string {
	t.Helper()
	names, err := filepath.Glob(recipes)
	if err != nil || len(names) == 0 {
		t.Fatalf("no page matches %s: %v", recipes, err)
	}
	var text strings.Builder
	for _, name := range names {
		text.WriteString(readFile(t, name))
	}
	return text.String()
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

// copyTree copies the repository's files, without those that Git ignores, and returns the copy's path.
func copyTree(t *testing.T) string {
	t.Helper()
	names, err := exec.Command("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard").Output()
	needs.Met(t, err)
	dir := t.TempDir()
	for name := range strings.SplitSeq(string(names), "\x00") {
		if info, err := os.Stat(name); err == nil && !info.IsDir() { // Git also lists deleted files
			writeFile(t, filepath.Join(dir, name), readFile(t, name))
		}
	}
	return dir
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	program.Must(t, os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(text), 0o600))
}

// run runs a command with the Makefile's build flags. Their -trimpath lets a copy of the tree use the build cache.
func run(t *testing.T, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Env = program.BuildEnv()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%q: %v\n%s", args, err, out)
	}
}
