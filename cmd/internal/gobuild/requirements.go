package gobuild

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

const (
	throngPath = "github.com/thronggrid/throng"
	commonPath = "github.com/heroiclabs/nakama-common"

	// CommonVersion is the version of nakama-common that the server implements by default. A test
	// compares it and goVersion with go.mod.
	CommonVersion = "v1.47.0"
	nakamaVersion = "3.40" // the Nakama that has CommonVersion
	goVersion     = "1.27.0"

	// Older versions of genproto contain packages that gRPC now gets from another module.
	genprotoPath    = "google.golang.org/genproto"
	genprotoVersion = "v0.0.0-20230530153820-e85fd2cbaebc"
)

var oldGenproto = regexp.MustCompile(`ambiguous import: found package ` + genprotoPath)

//go:embed signatures.txt
var signatures string

// fixes returns a line for each changed signature that the compiler's messages mention.
func (r *requirements) fixes(messages string) (lines string) {
	for line := range strings.Lines(signatures) {
		f := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if !semver.IsValid(f[0]) {
			continue
		}
		// If go.mod is current, it was probably updated before the code.
		name := regexp.MustCompile(`\b(` + f[1] + `)\b`).FindString(messages)
		if name != "" && (semver.Compare(r.common, f[0]) < 0 || r.common == CommonVersion) {
			lines += fmt.Sprintf("\n  %s, since %s: %s", name, f[0], f[2])
		}
	}
	return lines
}

// requirements is the temporary copy of the game's go.mod.
type requirements struct {
	*modfile.File
	common string // the game's version of nakama-common, if it names one
}

func (r *requirements) version(path string) string {
	for _, m := range r.Require {
		if m.Mod.Path == path {
			return m.Mod.Version
		}
	}
	return ""
}

// require writes the temporary go.mod and go.sum.
func (b *builder) require(ctx context.Context) error {
	path := filepath.Join(b.root, "go.mod")
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		text = []byte("module game\n")
		err = b.replace(path, string(text)) // -modfile does not mark the module's root
	}
	if err != nil {
		return err
	}
	f, err := modfile.Parse(path, text, nil)
	if err != nil {
		return err
	}
	b.mod = &requirements{File: f}
	b.mod.common = b.mod.version(commonPath)
	if _, err := bindingFor(b.mod.common, path); err != nil {
		return err
	}
	f.DropToolchainStmt()
	if f.Go == nil || semver.Compare("v"+f.Go.Version, "v"+goVersion) < 0 {
		err = f.AddGoStmt(goVersion)
	}
	if err = cmp.Or(err, b.useWorkspace(ctx)); err != nil {
		return err
	}
	sums, _ := os.ReadFile(filepath.Join(b.root, "go.sum")) // go adds what is missing
	if b.Source != "" || b.mod.version(throngPath) == "" {
		source, err := locate(b.Source, b.Version)
		if err = cmp.Or(err, source.addTo(f)); err != nil {
			return err
		}
	}
	for _, r := range f.Replace {
		if dir := r.New.Path; r.Old.Path == throngPath && r.New.Version == "" {
			more, _ := os.ReadFile(filepath.Join(resolve(b.root, dir), "go.sum"))
			sums = append(append(sums, '\n'), more...)
		}
	}
	if semver.Compare(b.mod.common, CommonVersion) < 0 {
		err = f.AddRequire(commonPath, CommonVersion)
	}
	return errors.Join(err, os.WriteFile(filepath.Join(b.work, "go.sum"), sums, 0o600), b.saveMod())
}

func (b *builder) saveMod() error {
	b.mod.Cleanup()
	return os.WriteFile(filepath.Join(b.work, "go.mod"), modfile.Format(b.mod.Syntax), 0o600)
}

// useWorkspace turns the game's go.work into replacements, because -modfile excludes a workspace.
func (b *builder) useWorkspace(ctx context.Context) error {
	cmd := exec.CommandContext(ctx, "go", "env", "GOWORK")
	cmd.Dir = b.Dir
	out, _ := cmd.Output() // the next go command reports a failure
	path := strings.TrimSpace(string(out))
	if !filepath.IsAbs(path) {
		return nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	work, err := modfile.ParseWork(path, text, nil)
	if err != nil {
		return err
	}
	for _, use := range work.Use {
		dir := resolve(filepath.Dir(path), use.Path)
		if name := moduleIn(dir); dir != b.root && name != "" {
			err = cmp.Or(err, b.mod.AddReplace(name, "", dir, ""))
		}
	}
	for _, r := range work.Replace {
		if r.New.Version == "" {
			r.New.Path = resolve(filepath.Dir(path), r.New.Path)
		}
		err = cmp.Or(err, b.mod.AddReplace(r.Old.Path, r.Old.Version, r.New.Path, r.New.Version))
	}
	return err
}

func resolve(base, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(base, path)
}

// moduleIn returns the path of the module whose root is dir, or "".
func moduleIn(dir string) string {
	text, _ := os.ReadFile(filepath.Join(dir, "go.mod"))
	return modfile.ModulePath(text)
}

// explain returns the error for a failed go command that printed these messages.
func (r *requirements) explain(messages string) error {
	switch fixes := r.fixes(messages); {
	case strings.Contains(messages, "go: "+throngPath+"@") ||
		strings.Contains(messages, ": "+throngPath+"@"):
		return errors.New("the source of Throng is not available: pass a checkout as --throng DIR")
	case strings.Contains(messages, "requires go >= "):
		return errors.New("the module needs a newer Go: install that, or set GOTOOLCHAIN=auto")
	case strings.Contains(messages, "as golang.InitModule value"):
		return errors.New("InitModule must be a func(context.Context, runtime.Logger, *sql.DB, " +
			"runtime.NakamaModule, runtime.Initializer) error")
	case semver.Compare(r.common, CommonVersion) < 0 && r.common != "" && (fixes != "" ||
		strings.Contains(messages, "runtime.") || strings.Contains(messages, "api.") ||
		strings.Contains(messages, "arguments in call") || strings.Contains(messages, "nk.")):
		return fmt.Errorf("the build failed. The module was written for nakama-common %s, and "+
			"Throng implements %s, in which some signatures differ. Nakama %s needs the same "+
			"changes: run 'go get %s@%[2]s', and fix the errors above%[5]s", r.common,
			CommonVersion, nakamaVersion, commonPath, fixes)
	case fixes != "":
		return errors.New("the build failed. These signatures of nakama-common have changed:" +
			fixes)
	}
	return errors.New("the build failed")
}
