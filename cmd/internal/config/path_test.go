package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A data directory may have an unusual name, unless the name is clearly a mistake such as an unexpanded variable.
func TestDirectories(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, dir := range []string{"there", "~there", `a\b`} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for name, to := range map[string]string{"link": "there", "nowhere": "/mnt/gone"} {
		if err := os.Symlink(to, name); err != nil {
			t.Fatal(err)
		}
	}
	whole, err := filepath.Abs("new")
	if err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]string{
		"new": "", "./new": "", whole: "", "with spaces in it": "", "new/": "", "there/": "", "link": "", "link/": "",
		"~there": "", `a\b`: "", "a~b": "", "/": "",
		"~": "not expanded", "~/data": "not expanded", "$HOME/data": "not expanded",
		"nowhere":           "/mnt/gone, which does not",
		`"/var/lib/throng"`: "quotes", `C:\throng\data`: "directories with /", "": "name a directory",
	} {
		err := CheckDir(dir)
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", dir, err, want)
		}
	}
}
