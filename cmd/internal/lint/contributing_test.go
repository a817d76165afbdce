package lint_test

import (
	"encoding/json"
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

// TestContributing adds the code in CONTRIBUTING.md to the source tree through a build overlay. It
// then runs testdata/counter_test.go and the tests of grid/core/slot against that tree.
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
	texts["grid/internal/features/features.go"] = withCounter(t)
	texts["grid/counter/codec_gen.go"] = generateCodecs(t, texts["grid/counter/add.go"])
	methods, err := os.ReadFile("grid/nakama/methods.go")
	if err != nil {
		t.Fatal(err)
	}
	texts["grid/nakama/methods.go"] = strings.Replace(string(methods), "Concat(", "Concat(counterMethods,", 1)
	driver, err := os.ReadFile("cmd/internal/lint/testdata/counter_test.go")
	if err != nil {
		t.Fatal(err)
	}
	modules := map[string]string{}
	for _, m := range scriptFile.FindAllStringSubmatch(string(page), -1) {
		modules[m[1]] = m[2]
	}
	texts["grid/core/slot/slottest/counter_test.go"] = fmt.Sprintf("%s\nvar counterModules = %#v\n",
		driver, modules)
	// Run the tests of grid/core/slot, which check every registered feature. Skip the outbox tests, which are slow.
	args := []string{"test", "-vet=off", "-overlay", overlay(t, texts), "-skip=Outbox",
		"./grid/core/slot", "./grid/core/slot/slottest"}
	if info, ok := debug.ReadBuildInfo(); ok &&
		slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"}) {
		args = slices.Insert(args, 1, "-race") // match this test's build, to reuse the build cache
	}
	if out, err := exec.CommandContext(t.Context(), "go", args...).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// withCounter returns the source of features.go, with the example features from CONTRIBUTING.md added to its list.
func withCounter(t *testing.T) string {
	t.Helper()
	list, err := os.ReadFile("grid/internal/features/features.go")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(string(list), "import (\n", "import (\n\t\""+module+"grid/counter\"\n", 1)
	end := strings.LastIndex(text, "}")
	return text[:end] + "\tcounter.Feature, counter.Savings,\n" + text[end:]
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

// generateCodecs returns the codec generator's output for one source file.
func generateCodecs(t *testing.T, source string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "add.go")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "go", "run", "./cmd/internal/gen/codec", file)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}
