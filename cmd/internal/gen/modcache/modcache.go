// Package modcache finds the source of a Go module, also if the module needs a newer Go.
package modcache

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Dir returns a module's directory in the module cache, and downloads the module if necessary. The
// path must have no capital letters.
func Dir(path, version string) (string, error) {
	module := path + "@" + version
	cache, err := exec.Command("go", "env", "GOMODCACHE").Output()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(strings.TrimSpace(string(cache)), module)
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	// For a module that needs a newer Go, the command fails only after the download.
	cmd := exec.Command("go", "mod", "download", module)
	cmd.Dir = os.TempDir()
	cmd.Env = append(os.Environ(), "GOTOOLCHAIN=local")
	out, _ := cmd.CombinedOutput()
	if _, err := os.Stat(dir); err != nil {
		return "", fmt.Errorf("download %s: %s", module, out)
	}
	return dir, nil
}
