package server_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/purchase/storetest"
)

// stopModule runs each kind of server code. Each reports to the test, waits for it, writes, and reports again.
// The first report is a POST, which counts as a write, or a function would stop once its client has gone.
const stopModule = `
local nk = require("nakama")
local function work(name)
  nk.http_request(URL .. "/begin/" .. name, "POST", {}, "", 60000)
  nk.storage_write({{collection = "work", key = name, value = {done = true}}})
  nk.http_request(URL .. "/end/" .. name, "GET", {})
end
nk.register_rpc(function(_, name) work(name) return name end, "work")
nk.register_rt_before(function(_, e) work("before") return e end, "StatusUpdate")
nk.register_rt_after(function() work("after") end, "StatusUpdate")
nk.register_matchmaker_matched(function() work("matched") end)
nk.register_purchase_notification_apple(function() work("refund") end)
nk.register_shutdown(function() nk.http_request(URL .. "/end/shutdown", "GET", {}) end)
if JOB then nk.register_cron(function() work("job") end, "job", "* * * * * * *") end`

// stoppingNode is a single node whose server code waits until the test releases it.
type stoppingNode struct {
	*process.Process
	t            *testing.T
	client, http string
	release      func()

	mu   sync.Mutex
	seen map[string]int // requests from the modules, by path
}

func startStopping(t *testing.T, job bool, modules map[string]string, flags ...string) *stoppingNode {
	released := make(chan struct{})
	n := &stoppingNode{t: t, seen: map[string]int{}, release: sync.OnceFunc(func() { close(released) })}
	mock := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		n.mu.Lock()
		n.seen[r.URL.Path]++
		n.mu.Unlock()
		if strings.HasPrefix(r.URL.Path, "/begin/") {
			<-released
		}
	}))
	t.Cleanup(mock.Close)
	t.Cleanup(n.release)
	dir := t.TempDir()
	module := fmt.Sprintf("local URL, JOB = %q, %v%s", mock.URL, job, stopModule)
	program.Must(t, os.WriteFile(filepath.Join(dir, "main.lua"), []byte(module), 0o600))
	for name, text := range modules {
		program.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	cmd := exec.Command("throng", program.ServeArgs(t.TempDir(), append(flags, "--script-dir", dir,
		"--script-http-hosts", "127.0.0.1", "--script-timeout", "1m", "--http-addr", "127.0.0.1:0")...)...)
	cmd.Stderr = t.Output()
	child, ready, err := process.AwaitServer(t.Context(), func(line func(string)) (*process.Process, error) {
		return process.Launch(cmd, nil, line)
	})
	program.Must(t, err)
	t.Cleanup(child.Kill)
	n.Process = child
	n.client, n.http, _ = strings.Cut(strings.TrimPrefix(ready, "ready client="), " http=")
	return n
}

func (n *stoppingNode) count(path string) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.seen[path]
}

func (n *stoppingNode) await(paths ...string) {
	n.t.Helper()
	for _, path := range paths {
		program.Eventually(n.t, "the modules request "+path, func() bool { return n.count(path) > 0 })
	}
}

// terminate sends SIGTERM and waits until the client port is closed.
func (n *stoppingNode) terminate() {
	program.Must(n.t, n.Signal(syscall.SIGTERM))
	program.Eventually(n.t, "the port closes", func() bool {
		c, err := net.Dial("tcp", n.client)
		if err == nil {
			c.Close()
		}
		return err != nil
	})
}

func (n *stoppingNode) socket(id string) *socket {
	return openSocket(n.t, n.client, "token="+program.Login(n.t, n.client, id))
}

// goesAway reads the rest of the messages, and expects the close code that asks for a reconnect.
func (s *socket) goesAway() (messages []string) {
	s.Helper()
	for {
		b, err := wsutil.ReadServerText(s)
		if err == nil {
			messages = append(messages, string(b))
			continue
		}
		if !strings.Contains(err.Error(), "1001") {
			s.Errorf("the socket ended with %v", err)
		}
		s.Close()
		return messages
	}
}

func TestStopFinishesAcceptedWork(t *testing.T) {
	t.Parallel()
	n := startStopping(t, false, nil)
	post := func(name string) net.Conn {
		c, err := net.Dial("tcp", n.client)
		program.Must(t, err)
		fmt.Fprintf(c, "POST /v2/rpc/work?unwrap HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer %s\r\n"+
			"Content-Length: %d\r\n\r\n%s", program.Login(t, n.client, "player-"+name), len(name), name)
		return c
	}
	waiting, gone, s := post("http"), post("gone"), n.socket("player-socket")
	s.send(`{"cid":"1","status_update":{"status":"busy"}}`)
	s.send(`{"cid":"2","rpc":{"id":"work","payload":"queued"}}`)
	for _, id := range []string{"player-one", "player-two"} {
		n.socket(id).hears(`{"cid":"1","matchmaker_add":{"min_count":2,"max_count":2,"query":"*"}}`, "ticket")
	}
	dropped := n.socket("player-dropped")
	dropped.send(`{"cid":"1","rpc":{"id":"work","payload":"dropped"}}`)
	n.await("/begin/http", "/begin/gone", "/begin/dropped", "/begin/before", "/begin/matched")
	program.Must(t, gone.(*net.TCPConn).SetLinger(0), gone.Close(), dropped.Close())

	n.terminate()
	n.release()
	if reply, _ := io.ReadAll(waiting); !strings.HasSuffix(string(reply), "\r\n\r\nhttp") {
		t.Errorf("the HTTP reply is %q", reply)
	}
	waiting.Close()
	if got := strings.Join(s.goesAway(), "\n"); !strings.Contains(got, `"cid":"1"`) ||
		!strings.Contains(got, `"queued"`) || strings.Contains(got, "error") {
		t.Errorf("the socket got %s", got)
	}
	program.Must(t, n.Wait())
	for _, name := range []string{"http", "gone", "dropped", "before", "after", "queued", "matched", "shutdown"} {
		if got := n.count("/end/" + name); got != 1 {
			t.Errorf("%s finished %d times", name, got)
		}
	}
}

// A purchase callback can outlast the reply to the store.
func TestStopFinishesPurchaseCallback(t *testing.T) {
	t.Parallel()
	mock := storetest.New(t)
	n := startStopping(t, false, nil, mock.Flags(t)...)
	token, receipt := program.Login(t, n.client, "player-refund"), mock.Transaction("a")
	for _, request := range [][2]string{
		{"iap/purchase/apple", storetest.JSON(storetest.Object{"receipt": receipt})},
		{"console/apple/notifications/" + storetest.Secret, mock.Notification("REFUND", receipt)},
	} {
		_, err := program.API(n.client, token).Call(t.Context(), "POST", "/v2/"+request[0], request[1])
		program.Must(t, err)
	}
	n.await("/begin/refund")
	n.terminate()
	defer time.AfterFunc(2*time.Second, n.release).Stop() // a node that did not wait would be gone by then
	program.Must(t, n.Wait())
	if got := n.count("/end/refund"); got != 1 {
		t.Errorf("the callback finished %d times", got)
	}
}

// A running job may finish, but one that outlasts shutdown_timeout is interrupted. No other job starts.
func TestStopWaitsForJobs(t *testing.T) {
	t.Parallel()
	for _, finishes := range []bool{true, false} {
		t.Run(fmt.Sprint("finishes ", finishes), func(t *testing.T) {
			t.Parallel()
			timeout, want := "1h", 1
			if !finishes {
				timeout, want = "15s", 0
			}
			n := startStopping(t, true, nil, "--shutdown-timeout", timeout)
			n.await("/begin/job")
			program.Must(t, n.Signal(syscall.SIGTERM))
			if n.await("/end/shutdown"); finishes {
				n.release()
			}
			program.Must(t, n.Wait())
			if begun, ended := n.count("/begin/job"), n.count("/end/job"); begun != 1 || ended != want {
				t.Errorf("%d jobs began and %d ended, want 1 and %d", begun, ended, want)
			}
		})
	}
}

// A node that a load balancer checks fails the checks first, and keeps serving. Other nodes stop at once.
func TestStopWaitsForLoadBalancers(t *testing.T) {
	t.Parallel()
	for path, waits := range map[string]bool{"/": true, "/healthcheck": true, "/readyz": true, "/readyz?once": false} {
		n := startStopping(t, false, nil, "--shutdown-timeout", "24h")
		addr := n.client
		if strings.HasPrefix(path, "/readyz") {
			addr = n.http
		}
		for range 2 {
			program.Eventually(t, "the check passes", func() bool {
				status, _ := program.Fetch(t, addr, path, "")
				return status == http.StatusOK
			})
		}
		if !waits {
			n.terminate()
			program.Must(t, n.Wait())
			continue
		}
		program.Must(t, n.Signal(syscall.SIGTERM))
		n.await("/end/shutdown")
		if status, body := program.Fetch(t, addr, path, ""); status != http.StatusServiceUnavailable {
			t.Errorf("%s: got %d %s", path, status, body)
		}
		n.release()
		n.socket("player-late").hears(`{"cid":"1","rpc":{"id":"work","payload":"served"}}`, `"payload":"served"`)
		n.Kill()
	}
}

// A socket that always has a request in progress is still sent away, and every function that ran is answered.
func TestStopDismissesBusySocket(t *testing.T) {
	t.Parallel()
	n := startStopping(t, false, nil)
	n.release()
	s := n.socket("player-busy")
	const call = `{"cid":"1","rpc":{"id":"work","payload":"busy"}}`
	for range 20 {
		s.send(call)
	}
	program.Must(t, n.Signal(syscall.SIGTERM))
	answered := 0
	for ; ; answered++ {
		b, err := wsutil.ReadServerText(s)
		if err != nil {
			break
		} else if !strings.Contains(string(b), `"payload":"busy"`) {
			t.Fatalf("got %s", b)
		}
		_ = wsutil.WriteClientText(s, []byte(call)) // the socket may have closed
	}
	s.Close()
	program.Must(t, n.Wait())
	if begun, ended := n.count("/begin/busy"), n.count("/end/busy"); begun != answered || ended != answered {
		t.Errorf("%d calls began, %d ended and %d were answered", begun, ended, answered)
	}
}

// A single node's match ends while its players are still connected.
func TestStopTerminatesMatchesFirst(t *testing.T) {
	t.Parallel()
	n := startStopping(t, false, map[string]string{"game.lua": `
local nk = require("nakama")
nk.register_rpc(function() return nk.match_create("game", {}) end, "create")
local function same(_, _, _, state) return state end
return {
  match_init = function() return {}, 10, "" end,
  match_join_attempt = function(_, _, _, state) return state, true end,
  match_join = function(_, dispatcher, _, state) dispatcher.broadcast_message(6, "hello") return state end,
  match_leave = same, match_loop = same, match_signal = same,
  match_terminate = function(_, dispatcher, _, state) dispatcher.broadcast_message(7, "bye") return state end,
}`})
	s := n.socket("player-match")
	s.send(`{"cid":"1","rpc":{"id":"create"}}`)
	_, id, _ := strings.Cut(s.until(`"cid":"1"`), `"payload":"`)
	id, _, _ = strings.Cut(id, `"`)
	s.hears(`{"cid":"2","match_join":{"match_id":"`+id+`"}}`, `"op_code":"6"`)
	n.terminate()
	if got := strings.Join(s.goesAway(), "\n"); !strings.Contains(got, `"op_code":"7"`) {
		t.Errorf("the player got %s", got)
	}
	program.Must(t, n.Wait())
}
