//go:build unix

package sdk_test

import (
	"bufio"
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

var screenshots = flag.String("godot.screenshots", "", "the `directory` in which TestGodotTemplate keeps its pictures")

// templateHostWait is HOST_WAIT in the template's main.gd.
const templateHostWait = 3 * time.Second

// window is a running copy of the template. netio/godot/test/play_template.gd controls it.
type window struct {
	*os.Process
	t      *testing.T
	input  io.Writer
	screen atomic.Pointer[screen]
	done   atomic.Int64 // commands
}

// screen is what a window shows.
type screen struct {
	status  string
	players []string // each one's number and position
	rest    string   // the scores and the coin
}

func (w *window) read(line string) {
	if shown, ok := strings.CutPrefix(line, "shows "); ok {
		parts := strings.SplitN(strings.ReplaceAll(shown, ", ", ","), "|", 3)
		w.screen.Store(&screen{parts[0], strings.Fields(parts[1]), parts[2]})
	}
	if line == "done" {
		w.done.Add(1)
	}
}

func (w *window) do(command string) {
	before := w.done.Load()
	fmt.Fprintln(w.input, command)
	program.Eventually(w.t, command, func() bool { return w.done.Load() > before })
}

func (s *screen) isHost() bool { return strings.Contains(s.status, "the host. Move") }

func (w *window) isHost() bool { return w.screen.Load().isHost() }

// arcade runs copies of the template on one display. They share their user:// directory.
type arcade struct {
	t       *testing.T
	dir     string
	env     []string
	shots   string
	windows []*window
}

func newArcade(t *testing.T) *arcade {
	_, err := exec.LookPath("Xvfb")
	needs.Met(t, err)
	a := &arcade{t: t, dir: t.TempDir(), shots: cmp.Or(*screenshots, t.TempDir())}
	program.Must(t, run(a.dir, program.Path(t), "init", "--godot"), run(godotDir, "cp", "test/play_template.gd", a.dir),
		importProject(a.dir))
	server := exec.Command("Xvfb", "-displayfd", "1", "-nolisten", "tcp", "-screen", "0", "640x400x24")
	out, err := server.StdoutPipe()
	program.Must(t, err)
	wait, err := program.StartChild(server)
	program.Must(t, err)
	t.Cleanup(func() {
		_ = server.Process.Signal(syscall.SIGTERM) // so that it removes its socket
		_ = wait()
	})
	var display int
	_, err = fmt.Fscan(out, &display)
	program.Must(t, err)
	a.env = append(godotHome(t.TempDir()), fmt.Sprint("DISPLAY=:", display))
	return a
}

// open starts a game that prefers the first address.
func (a *arcade) open(addrs []string) *window {
	writeFile(a.t, a.dir, "override.cfg", fmt.Sprintf("[application]\nrun/flush_stdout_on_print=true\n"+
		"[throng]\naddresses=%q\n", strings.Join(addrs, ",")))
	cmd := command(a.dir, "godot", "--no-header", "--audio-driver", "Dummy", "--max-fps", "30",
		"-s", "play_template.gd")
	cmd.Env = append(cmd.Env, a.env...)
	cmd.Stderr = &godotLog{t: a.t}
	// A stopped game in the test's process group would get SIGHUP if the shell that started the test exits.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, inErr := cmd.StdinPipe()
	output, outErr := cmd.StdoutPipe()
	program.Must(a.t, inErr, outErr)
	wait, err := program.StartChild(cmd)
	program.Must(a.t, err)
	w := &window{Process: cmd.Process, t: a.t, input: input}
	w.screen.Store(new(screen))
	go func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			w.read(lines.Text())
		}
		w.screen.Store(&screen{status: "the game has exited"})
	}()
	a.t.Cleanup(func() {
		_ = w.Kill()
		_ = wait()
	})
	a.windows = append(a.windows, w)
	a.agree()
	return w
}

// agree waits until all windows play in the same world, with one host, and returns that world.
func (a *arcade) agree() (world *screen) {
	program.AwaitEvery(a.t, "all show the same world", 10*time.Millisecond, func() error {
		world = a.windows[0].screen.Load()
		hosts := 0
		var screens []screen
		for _, w := range a.windows {
			screens = append(screens, *w.screen.Load())
		}
		for _, s := range screens {
			isPlaying := strings.HasPrefix(s.status, "You are") && len(s.players) == len(a.windows)
			if !isPlaying || !slices.Equal(s.players, world.players) || s.rest != world.rest {
				return fmt.Errorf("they show %v", screens)
			}
			if s.isHost() {
				hosts++
			}
		}
		if hosts != 1 {
			return fmt.Errorf("%d hosts", hosts)
		}
		return nil
	})
	return world
}

func (a *arcade) host() *window { return a.windows[slices.IndexFunc(a.windows, (*window).isHost)] }

func (a *arcade) photograph(name string) {
	for i, w := range a.windows {
		w.do("screenshot " + filepath.Join(a.shots, fmt.Sprintf("%s-%d.png", name, i+1)))
	}
}

// loseHost signals the host's process, and checks that the others continue in the same world.
func (a *arcade) loseHost(signal syscall.Signal) *window {
	before := a.agree()
	host := a.host()
	a.windows = slices.DeleteFunc(a.windows, func(w *window) bool { return w == host })
	began := time.Now()
	program.Must(a.t, host.Signal(signal))
	after := a.agree()
	delay := time.Since(began) - templateHostWait
	a.t.Logf("the host is %v: play resumes %.2f s after the wait", signal, delay.Seconds())
	hasMoved := func(player string) bool { return !slices.Contains(before.players, player) }
	if after.rest != before.rest || slices.ContainsFunc(after.players, hasMoved) {
		a.t.Errorf("the world was %v, and is %v", before, after)
	}
	return host
}

// TestGodotTemplate plays the game of "throng init --godot" with four players on three nodes.
func TestGodotTemplate(t *testing.T) {
	t.Parallel()
	a := newArcade(t)
	cluster := program.StartCluster(t, program.Options{Limits: true, Flags: []string{"--session-grace", "10m"}})
	from := func(node int) []string {
		_, addrs := startingAt(t, slices.Concat(cluster.Addrs()[node:], cluster.Addrs()[:node])...)
		return addrs
	}
	a.open(from(0))
	a.open(from(1)).do("score")
	a.open(from(2)).do("score")
	a.open(from(0)).do("score")
	if world := a.agree(); strings.Count(world.rest, ": 0;") > 1 {
		t.Errorf("the guests' points are missing from %v", world)
	}
	a.photograph("1-late-join")

	a.loseHost(syscall.SIGKILL)
	a.photograph("2-killed-host")

	frozen := a.loseHost(syscall.SIGSTOP)
	program.Must(t, frozen.Signal(syscall.SIGCONT))
	a.windows = append(a.windows, frozen)
	before := a.agree()
	if frozen.isHost() {
		t.Error("the former host has its role back")
	}
	a.photograph("3-returned-host")

	cluster.Nodes[2].Kill() // the first node of the third player, who hosts now
	frozen.do("score")
	if after := a.agree(); after.rest == before.rest || strings.Count(after.rest, ": 0;") > 1 {
		t.Errorf("the world was %v, and after a point it is %v", before, after)
	}
	a.photograph("4-killed-node")

	a.host().do("end")
	program.Eventually(t, "a second match has begun", func() bool {
		return strings.Count(a.agree().rest, ": 0;") == len(a.windows)
	})
	a.open(from(0)).do("score")
	a.agree()
	a.photograph("5-second-match")
}
