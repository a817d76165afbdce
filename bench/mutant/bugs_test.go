package mutant

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Every bug still fits the sources, and leaves valid syntax. The tests in caught_test.go compile them.
func TestBugsApply(t *testing.T) {
	sources, _, err := Select("ackearly")
	if err != nil {
		t.Fatal(err)
	}
	for path, source := range sources {
		if _, err := parse(path, source); err != nil {
			t.Error(err)
		}
	}
}

// enterTree changes to a directory in a new source tree with the given bugs, and returns the tree's only source file.
func enterTree(t *testing.T, bugs string) string {
	root := t.TempDir()
	dir := filepath.Join(root, filepath.Dir(list))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{list: bugs, "a.go": "one two two three"} {
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
	return filepath.Join(root, "a.go")
}

func TestOverlay(t *testing.T) {
	source := enterTree(t, "# a comment\n\n= bug\n@ a.go\n- one\n+ 1\n+ 2\n- three\n")
	path, err := Overlay(t.TempDir(), "bug")
	if err != nil {
		t.Fatal(err)
	}
	var overlay struct{ Replace map[string]string }
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &overlay) != nil {
		t.Fatalf("the overlay is %q: %v", text, err)
	}
	if got, err := os.ReadFile(overlay.Replace[source]); string(got) != "1\n2 two two " {
		t.Errorf("the source became %q: %v", got, err)
	}
}

func TestOverlayErrors(t *testing.T) {
	for bugs, want := range map[string]string{
		"= bug\n@ a.go\n- two":   `"two" occurs 2 times in a.go`,
		"= bug\n@ a.go\n- four":  `"four" occurs 0 times in a.go`,
		"= bug\n@ b.go\n- one":   "b.go",
		"= other\n@ a.go\n- one": `has no bug "bug"`,
		"= bug\n- one":           "bugs.txt:2: unexpected line",
		"= bug\n@ a.go\n+ one":   "bugs.txt:3: unexpected line",
	} {
		enterTree(t, bugs)
		if _, err := Overlay(t.TempDir(), "bug"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", bugs, err, want)
		}
	}
	t.Chdir(t.TempDir())
	if _, err := Overlay(".", "bug"); err == nil || !strings.Contains(err.Error(), "source tree") {
		t.Errorf("outside the tree: %v", err)
	}
}
