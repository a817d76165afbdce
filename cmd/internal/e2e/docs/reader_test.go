package docs

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/page"
)

const (
	// blockTimeout is how long one code block from the documentation may run. Some compile the SDK.
	blockTimeout = 10 * time.Minute
	// firstPort is the lowest port in the docs. The first node uses 7400 to 7402, the second 7410 to 7412, and so on.
	firstPort = 7400
)

// ports translates the port numbers in the docs to ports that are free for the test.
type ports int // the free port that stands in for firstPort

var docsPorts = regexp.MustCompile(`:74[0-5][0-2]\b`)

func newPorts(t *testing.T) ports {
	t.Helper()
	var above []int
	for node := range 6 {
		above = append(above, 10*node, 10*node+1, 10*node+2)
	}
	return ports(program.FreePorts(t, above...))
}

func (p ports) Replace(text string) string {
	return docsPorts.ReplaceAllStringFunc(text, func(found string) string {
		port, _ := strconv.Atoi(found[1:])
		return fmt.Sprintf(":%d", port-firstPort+int(p))
	})
}

// A reader runs a page's code blocks in order, as a person following the page would. It works in a simulated checkout
// in which bin/throng runs the test binary. It replaces the documented ports with free ones.
type reader struct {
	t         *testing.T
	dir       string // the simulated checkout; a page may create sibling directories
	env       []string
	state     string // a script that restores the previous shell's directory and variables
	ports     ports
	printed   string // the output of the last sh block
	terminals map[string]*terminal
	beside    sync.WaitGroup // tracks the code blocks that run in the background
}

func newReader(t *testing.T) *reader {
	t.Helper()
	top, err := os.MkdirTemp("", "docs-") // t.TempDir is too long for a database socket path
	program.Must(t, err)
	t.Cleanup(func() { program.Must(t, os.RemoveAll(top)) })
	r := &reader{
		t: t, dir: filepath.Join(top, "throng"), state: filepath.Join(top, "state.sh"),
		terminals: map[string]*terminal{},
	}
	r.ports = newPorts(t)
	r.env = append(os.Environ(), "GOFLAGS="+strings.TrimSpace(os.Getenv("GOFLAGS")+" "+program.Flags),
		"GOPROXY=off", "CGO_ENABLED=0", "HOME="+home(t, top), "PATH="+filepath.Join(top, "path")+":"+os.Getenv("PATH"))
	r.checkout(top)
	t.Cleanup(r.end)
	return r
}

// checkout creates a temporary stand-in for the repository, in which the documentation's commands run.
func (r *reader) checkout(top string) {
	entries, err := os.ReadDir(root)
	r.must(err)
	bin := filepath.Join(r.dir, "bin")
	r.must(os.MkdirAll(bin, 0o700), os.Mkdir(filepath.Join(top, "path"), 0o700))
	for _, e := range entries {
		switch e.Name() {
		case ".git", "bin", "data", "dist":
		default:
			target, err := filepath.Abs(filepath.Join(root, e.Name()))
			r.must(err, os.Symlink(target, filepath.Join(r.dir, e.Name())))
		}
	}
	script(r.t, filepath.Join(bin, "throng"), r.ports.Replace(strings.ReplaceAll(`case $1 in
serve) shift; exec throng serve --client-addr 127.0.0.1:7400 --http-addr 127.0.0.1:7401 "$@" ;;
cluster) shift; exec throng cluster --port "$(echo :7400 | cut -c2-)" "$@" ;;
*) THRONG_HTTP_ADDR=${THRONG_HTTP_ADDR:-127.0.0.1:7401} exec throng "$@" ;;
esac`, "exec throng", "exec "+program.Path(r.t))))
	// Wrap make so that it skips the build target, because the test already provides bin/throng.
	script(r.t, filepath.Join(top, "path", "make"), `exec `+lookPath(r.t, "make")+` -o build "$@"`)
}

func (r *reader) must(errs ...error) {
	r.t.Helper()
	if err := errors.Join(errs...); err != nil {
		r.t.Fatal(err)
	}
}

// run executes or checks a code block, as selected by the words after its opening fence.
func (r *reader) run(b *page.Block) {
	r.t.Helper()
	switch {
	case b.Lang == "sh" && (b.Word == "server" || b.Word == "another"):
		r.serve(b)
	case b.Lang == "sh" && b.Word == "checkout":
		r.must(r.inCheckout(b))
	case b.Lang == "sh" && b.Word == "beside":
		r.beside.Go(func() {
			if err := r.inCheckout(b); err != nil {
				r.t.Error(err)
			}
		})
	case b.Lang == "sh":
		r.shell(b)
	case b.Lang == "console":
		r.console(b)
	case b.Lang == "output":
		if shown := r.ports.Replace(b.Text); !matches(lines(shown), lines(r.printed)) {
			r.t.Fatalf("%s shows\n%swhere this was printed\n%s", b.At(), shown, r.printed)
		}
	case b.Opts["file"] != "":
		r.file(b)
	}
}

// inCheckout runs a documentation code block in a fresh shell, at the root of the simulated checkout.
func (r *reader) inCheckout(b *page.Block) error {
	ctx, cancel := context.WithTimeout(context.Background(), blockTimeout)
	defer cancel()
	said, err := r.command(ctx, r.ports.Replace(b.Text)).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w\n%s%s", b.At(), err, b.Text, said)
	}
	return nil
}

// shell runs an sh code block with the working directory and exported variables that the previous block left behind.
func (r *reader) shell(b *page.Block) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), blockTimeout)
	defer cancel()
	text := r.ports.Replace(b.Text) + "{ export -p; printf 'OLDPWD=%q; cd %q\\n' \"${OLDPWD-}\" \"$PWD\"; } >" + r.state
	cmd := r.command(ctx, r.resume()+text)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		r.t.Fatalf("%s: %v\n%s\n%s%s", b.At(), err, b.Text, &stdout, &stderr)
	}
	r.printed = stdout.String()
}

// command returns a bash command that runs text in its own process group.
func (r *reader) command(ctx context.Context, text string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "bash", "-eu", "-o", "pipefail", "-c", text)
	cmd.Dir, cmd.Env = r.dir, r.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = 5 * time.Second
	return cmd
}

// resume returns a shell command that restores the working directory and variables of the previous code block.
func (r *reader) resume() string {
	if _, err := os.Stat(r.state); err != nil {
		return ""
	}
	return ". " + r.state + "\n"
}

// file writes a code block to the file named by its file= option. Rendered Markdown hides that option, so the preceding
// text must name the file too.
func (r *reader) file(b *page.Block) {
	r.t.Helper()
	page, err := os.ReadFile(filepath.Join(root, b.Page))
	r.must(err)
	before := strings.Join(strings.SplitAfter(string(page), "\n")[:b.Line-1], "")
	if !strings.Contains(before, "`"+b.Opts["file"]+"`") {
		r.t.Fatalf("%s: the page does not say above that this is `%s`", b.At(), b.Opts["file"])
	}
	r.must(os.WriteFile(filepath.Join(r.here(), b.Opts["file"]), []byte(r.ports.Replace(b.Text)), 0o600))
}

// here returns the working directory in which the page's next shell code block will run.
func (r *reader) here() string {
	out, err := r.command(context.Background(), r.resume()+"pwd").Output()
	r.must(err)
	return strings.TrimSpace(string(out))
}

func (r *reader) end() {
	r.beside.Wait()
	for _, t := range r.terminals {
		t.stop()
	}
}

// home creates a temporary home directory that shares the real Go caches.
func home(t *testing.T, top string) string {
	t.Helper()
	dir := filepath.Join(top, "home")
	if err := os.MkdirAll(filepath.Join(dir, ".config", "go"), 0o700); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("go", "env", "GOCACHE", "GOMODCACHE").Output()
	found := lines(string(out))
	if err != nil || len(found) != 2 {
		t.Fatal(found, err)
	}
	settings := fmt.Sprintf("GOCACHE=%s\nGOMODCACHE=%s\n", found[0], found[1])
	if err := os.WriteFile(filepath.Join(dir, ".config", "go", "env"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func script(t *testing.T, name, text string) {
	t.Helper()
	// Block forks while writing the script. A forked child would inherit the open file, and running the script would
	// then fail with "text file busy".
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	if err := os.WriteFile(name, []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
}

func lookPath(t *testing.T, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		t.Fatal(err)
	}
	return path
}
