// Package sdk_test is the conformance suite of the client SDKs. Each scenario runs against the Go, TypeScript and C#
// SDKs and the Godot addon, on a real server or on a mock that misbehaves.
//
// A scenario controls an SDK through its driver, a small program that runs commands such as "say" for any number of
// players and reports their events. Commands and answers are lines of JSON, and all their values are strings. To add
// an SDK, write a driver like netio/typescript/test/driver.js and list it in sdks.
package sdk_test

import (
	"bufio"
	"crypto/rand"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
	throng "github.com/thronggrid/throng/cmd/server"
)

func TestMain(m *testing.M) {
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") { // TestSharedState runs this binary as its server
		throng.Main(initMirror)
	}
	if flag.Parse(); *monoMode != "" {
		copy(sdks[2:], onMono(*monoMode))
	}
	program.Main(m)
}

const (
	typeScriptDir = "../../../../netio/typescript"
	cSharpDir     = "../../../../netio/csharp"
	cSharpDriver  = cSharpDir + "/.build/bin/Driver/release_net8.0/Driver.dll"
)

// sdk is an SDK with one of its transports.
type sdk struct {
	name, scheme string
	build        func() error
	command      []string // nil for the current Go SDK, whose driver runs in this process
}

// isForGames reports whether s is one of the SDKs for game engines and browsers, whose drivers have more commands.
func (s sdk) isForGames() bool { return s.name != "go" }

var (
	buildTypeScript = sync.OnceValue(func() error { return run(typeScriptDir, "npm", "run", "--silent", "build") })
	buildCSharp     = sync.OnceValue(func() error {
		return run(cSharpDir, "dotnet", "build", "Conformance~", "-c", "Release", "--disable-build-servers")
	})

	sdks = []sdk{
		{"go", "", nil, nil},
		{"typescript", "ws://", buildTypeScript, []string{"node", typeScriptDir + "/test/driver.js"}},
		{"csharp", "tcp://", buildCSharp, []string{"dotnet", cSharpDriver, "main-thread"}},
		{"csharp-websocket", "ws://", buildCSharp, []string{"dotnet", cSharpDriver, "thread-pool"}},
		godot,
	}
	gameSDKs = sdks[1:]
)

func command(dir string, args ...string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "DOTNET_CLI_TELEMETRY_OPTOUT=1", "DOTNET_NOLOGO=1",
		"DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE=1", "DOTNET_GENERATE_ASPNET_CERTIFICATE=false",
		"DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1")
	return cmd
}

func run(dir string, args ...string) error {
	if out, err := command(dir, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%q: %w\n%s", args, err, out)
	}
	return nil
}

type request struct {
	ID     int      `json:"id"`
	Player int      `json:"player"`
	Do     string   `json:"do"`
	Args   []string `json:"args"`
}

// answer is the result of a request, or an event if its ID is 0.
type answer struct {
	ID, Player int
	Value      string
	Error      *failure
}

type failure struct {
	Code, Message, Reason string
	Unknown               bool
}

// driver is a running driver.
type driver struct {
	sdk
	process *os.Process
	send    func(request)

	mu      sync.Mutex
	waiting map[int]chan answer
	events  map[int][]string // by player
	lastID  int
}

// each runs a scenario for each SDK, in parallel.
func each(t *testing.T, all []sdk, scenario func(t *testing.T, d *driver)) {
	t.Parallel()
	for _, s := range all {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			scenario(t, s.start(t))
		})
	}
}

func (s sdk) ready(t *testing.T) {
	_, err := exec.LookPath(s.command[0])
	if err == nil && s.command[0] == "node" {
		_, err = os.Stat(typeScriptDir + "/node_modules/.bin/tsc")
	}
	needs.Met(t, err)
	program.Must(t, s.build())
}

func (s sdk) start(t *testing.T, env ...string) *driver {
	d := &driver{sdk: s, waiting: map[int]chan answer{}, events: map[int][]string{}}
	if s.command == nil {
		d.send = newGoDriver(t, d.receive, env)
		return d
	}
	s.ready(t)
	cmd := command("", s.command...)
	cmd.Stderr = t.Output()
	if s.name == godot.name {
		cmd.Env = append(cmd.Env, godotHome(t.TempDir())...)
		cmd.Stderr = &godotLog{t: t}
	}
	cmd.Env = append(cmd.Env, env...)
	in, err := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	program.Must(t, err, outErr)
	wait, err := program.StartChild(cmd)
	program.Must(t, err)
	var writing sync.Mutex
	d.process, d.send = cmd.Process, func(r request) {
		writing.Lock()
		defer writing.Unlock()
		_ = json.NewEncoder(in).Encode(r) // the reader reports a driver that has ended
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		d.read(t, out)
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-ended
		_ = wait()
	})
	return d
}

// read handles the driver's output until it ends. Godot prints some messages of its own there.
func (d *driver) read(t *testing.T, out io.Reader) {
	for lines := bufio.NewReader(out); ; {
		line, err := lines.ReadBytes('\n')
		if err == nil && line[0] != '{' {
			t.Logf("%s", line)
			continue
		}
		var a answer
		if err == nil {
			err = json.Unmarshal(line, &a)
		}
		if err != nil {
			if t.Context().Err() == nil {
				t.Errorf("the driver has ended: %v", err)
			}
			return
		}
		d.receive(a)
	}
}

func (d *driver) receive(a answer) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if a.ID == 0 {
		d.events[a.Player] = append(d.events[a.Player], a.Value)
	} else {
		d.waiting[a.ID] <- a
		delete(d.waiting, a.ID)
	}
}

func (d *driver) newID() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lastID++
	return d.lastID
}

// player is one client in a driver.
type player struct {
	t      *testing.T
	d      *driver
	number int
	user   string
}

// login holds the arguments of the command "connect".
type login struct {
	provider, secret string
	second           string // a password or a refresh token
	apiKey           string
	store            string // names a place in the driver that keeps the session for a later login
	patience         time.Duration
	timeout          time.Duration
}

func unique() string { return strings.ToLower(rand.Text()) }

// dial starts to connect a player. The addresses get the SDK's scheme unless they have one.
func (d *driver) dial(t *testing.T, l login, addrs ...string) (*player, *call) {
	if l.provider == "" {
		l.provider, l.secret = "device", unique()
	}
	addrs = slices.Clone(addrs)
	for i, addr := range addrs {
		if !strings.Contains(addr, "://") {
			addrs[i] = d.scheme + addr
		}
	}
	ms := func(d time.Duration) string {
		if d == 0 {
			d = program.Patience
		}
		return fmt.Sprint(d.Milliseconds())
	}
	p := &player{t: t, d: d, number: d.newID()}
	return p, p.start("connect",
		strings.Join(addrs, ","), l.provider, l.secret, l.second, l.apiKey, ms(l.patience), ms(l.timeout), l.store)
}

func (d *driver) logIn(t *testing.T, l login, addrs ...string) *player {
	t.Helper()
	p, c := d.dial(t, l, addrs...)
	p.user = c.value()
	return p
}

func (d *driver) connect(t *testing.T, addrs ...string) *player {
	t.Helper()
	return d.logIn(t, login{}, addrs...)
}

// call is a command that has been started.
type call struct {
	t      *testing.T
	what   request
	answer chan answer
}

func (p *player) start(do string, args ...string) *call {
	c := &call{p.t, request{p.d.newID(), p.number, do, append([]string{}, args...)}, make(chan answer, 1)}
	p.d.mu.Lock()
	p.d.waiting[c.what.ID] = c.answer
	p.d.mu.Unlock()
	p.d.send(c.what)
	return c
}

// hangs is the error code of a command that the driver has not answered.
const hangs = "HANGS"

func (c *call) wait() answer {
	select {
	case a := <-c.answer:
		return a
	case <-time.After(2 * program.Patience):
		return answer{Error: &failure{Code: hangs, Message: "the driver has not answered"}}
	}
}

func (c *call) value() string {
	c.t.Helper()
	a := c.wait()
	if a.Error != nil {
		c.t.Fatalf("%s %.200q: %+v", c.what.Do, c.what.Args, *a.Error)
	}
	return a.Value
}

// fails checks a command's error code, and whether its outcome is unknown.
func (c *call) fails(code string, unknown bool) failure {
	c.t.Helper()
	a := c.wait()
	if a.Error == nil || a.Error.Code != code || a.Error.Unknown != unknown {
		c.t.Fatalf("%s %.200q: got %q and %+v, want %s with unknown %v",
			c.what.Do, c.what.Args, a.Value, a.Error, code, unknown)
	}
	return *a.Error
}

func (p *player) do(do string, args ...string) string {
	p.t.Helper()
	return p.start(do, args...).value()
}

func (p *player) gets(want, do string, args ...string) {
	p.t.Helper()
	if got := p.do(do, args...); got != want {
		p.t.Fatalf("%s %q: got %q, want %q", do, args, got, want)
	}
}

// until repeats a command until it has the wanted result.
func (p *player) until(want, do string, args ...string) {
	p.t.Helper()
	var got answer
	p.await(func() bool { got = p.start(do, args...).wait(); return got.Error == nil && got.Value == want },
		func() string {
			return fmt.Sprintf("%s %q: got %q and %+v, want %q", do, args, got.Value, got.Error, want)
		})
}

// await waits for a condition. A failure shows the problem and the player's events.
func (p *player) await(done func() bool, problem func() string) {
	p.t.Helper()
	notYet := lazyError(func() string {
		return fmt.Sprintf("%s; the player's events are %.2000q", problem(), strings.Join(p.events(""), "; "))
	})
	program.AwaitEvery(p.t, "the player has the expected state", 20*time.Millisecond, func() error {
		if !done() {
			return notYet
		}
		return nil
	})
}

// lazyError builds its text only when it is printed.
type lazyError func() string

func (e lazyError) Error() string { return e() }

// events returns the rest of each event that has the prefix.
func (p *player) events(prefix string) (all []string) {
	p.d.mu.Lock()
	defer p.d.mu.Unlock()
	for _, e := range p.d.events[p.number] {
		if rest, has := strings.CutPrefix(e, prefix); has {
			all = append(all, rest)
		}
	}
	return all
}

// sees waits until the events with the prefix are exactly the wanted ones.
func (p *player) sees(prefix string, want ...string) {
	p.t.Helper()
	p.await(func() bool { return len(p.events(prefix)) >= len(want) },
		func() string { return fmt.Sprintf("waiting for %q %q", prefix, want) })
	if got := p.events(prefix); !slices.Equal(got, want) {
		p.t.Fatalf("the events %q are %q, want %q", prefix, got, want)
	}
}

// hasMembers waits until the member list of the player's room, match or party has exactly these players.
func (p *player) hasMembers(kind string, players ...*player) {
	p.t.Helper()
	var users []string
	for _, member := range players {
		users = append(users, member.user)
	}
	p.until(strings.Join(slices.Sorted(slices.Values(users)), " "), "members", kind)
}

func writeFile(t *testing.T, dir, name, content string) string {
	path := filepath.Join(dir, name)
	program.Must(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}
