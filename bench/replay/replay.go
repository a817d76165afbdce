// Package replay builds tests with a deterministic copy of Go's runtime, on which one seed gives
// one run of a testing/synctest bubble. Only the simulation uses it; see decision 0048.
//
// The directory runtime holds the edits, which are applied to the installed Go's sources with an
// overlay. Such a build has the tag "replay", and two more functions: runtime.SeedBubbles and
// runtime.BubbleSteps.
package replay

import (
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/internal/overlay"
)

var (
	//go:embed runtime/edits.txt
	editList string
	//go:embed runtime/replay.go.txt
	runtimeFile string
	//go:embed runtime/maps.go.txt
	mapsFile string
)

var errUnfit = errors.New("the edits in bench/replay do not fit this version of Go")

// A Toolchain runs the go command with the deterministic runtime, if possible.
type Toolchain struct {
	// Unfit is nil if the edits fit this version of Go. Otherwise it is the reason why builds use
	// the ordinary runtime.
	Unfit error

	goroot  string
	overlay string
}

// New prepares the Go toolchain that the working directory selects. It writes to dir, which must
// exist while the toolchain is in use. Builds also replace the files in sources, which may be nil.
func New(dir string, sources overlay.Files) (*Toolchain, error) {
	goroot, err := linkGoroot(dir)
	if err != nil {
		return nil, fmt.Errorf("find Go's sources: %w", err)
	}
	t := &Toolchain{goroot: goroot}
	files, err := editRuntime(dir, goroot)
	if errors.Is(err, errUnfit) {
		t.Unfit = err
		files = overlay.Files{}
	} else if err != nil {
		return nil, fmt.Errorf("build the deterministic runtime: %w", err)
	}
	maps.Copy(files, sources)
	t.overlay, err = files.Write(dir, "build")
	return t, err
}

// Command returns the command "go verb args...". Its build flags are fixed, so that a seed means
// the same run for everyone.
func (t *Toolchain) Command(verb string, args ...string) *exec.Cmd {
	tags := "-tags=pebblegozstd"
	if t.Unfit == nil {
		tags += ",replay"
	}
	flags := []string{verb, "-trimpath", tags, "-gcflags=all=-dwarf=false", "-overlay", t.overlay}
	cmd := exec.Command(filepath.Join(t.goroot, "bin", "go"), slices.Concat(flags, args)...)
	cmd.Env = append(os.Environ(), "GOROOT="+t.goroot, "GOTOOLCHAIN=local", "CGO_ENABLED=0")
	cmd.Env = append(cmd.Env, "GOGC=400") // the compiler takes a sixth less time
	return cmd
}

// linkGoroot returns a symbolic link to GOROOT. An overlay may not name files in the module cache,
// which is where the go command keeps the toolchains that it downloads.
func linkGoroot(dir string) (string, error) {
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return "", err
	}
	link, err := filepath.Abs(filepath.Join(dir, "goroot"))
	if err != nil {
		return "", err
	}
	return link, os.Symlink(strings.TrimSpace(string(goroot)), link)
}

// editRuntime returns the runtime's changed files, after checking that they compile.
func editRuntime(dir, goroot string) (overlay.Files, error) {
	if bits.UintSize != 64 {
		return nil, fmt.Errorf("%w: they are for 64-bit systems", errUnfit)
	}
	edits, err := overlay.Parse("edits.txt", editList)
	if err != nil {
		return nil, err
	}
	src := filepath.Join(goroot, "src")
	files, err := overlay.Apply(src, edits[""])
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnfit, err)
	}
	files[filepath.Join(src, "runtime/replay.go")] = runtimeFile
	files[filepath.Join(src, "internal/runtime/maps/replay.go")] = mapsFile

	trial := Toolchain{goroot: goroot}
	trial.overlay, err = files.Write(dir, "trial")
	if err != nil {
		return nil, err
	}
	out, err := trial.Command("build", "runtime").CombinedOutput()
	compileError := regexp.MustCompile(`:\d+:\d+: `)
	if err != nil && compileError.Match(out) {
		err = errUnfit
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %s", err, out)
	}
	return files, nil
}
