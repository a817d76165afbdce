package languages_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua"
)

type amounts = map[string]int64

var backend = grid.Caller{Server: true}

// casino runs the durable game on a real host, in simulated time. Its node can crash at any write.
type casino struct {
	*testing.T
	shards  *slottest.Shards
	visited grid.SlotSet // has the slots of the visitors' matches
	// slotsOffset is how far the slots' clock is ahead of the test's, in µs.
	slotsOffset int64
	runtime     *script.Runtime
	node        *process
	module      string // for sit; "casino" by default
	id          grid.ID
	ada         grid.Caller

	// writes counts the moments just before and after the host's writes. It crashes at crashAt.
	writes, crashAt atomic.Int64
	databaseIsDown  atomic.Bool
	databaseRefuses atomic.Bool // so its writes are known to have had no effect

	mu       sync.Mutex
	shown    []match.DataEvent
	visitors []*visitor
}

// process is one life of the node. It implements the host's Gateways and Calls.
type process struct {
	*call.Client
	*casino
	host   *authoritative.Host
	life   uint64
	isDead atomic.Bool
}

func inCasino(t *testing.T, language string, test func(*casino)) {
	synctest.Test(t, func(t *testing.T) {
		c := &casino{T: t, shards: slottest.New()}
		c.slotsOffset = c.shards.Clock().Micros() - time.Now().UnixMicro()
		c.load(language)
		defer time.Sleep(time.Second) // esbuild leaves a goroutine that sleeps briefly
		c.restart()
		defer func() { c.node.host.Close(context.Background()) }()
		c.ada = c.player("ada")
		c.give(amounts{"coins": 100, "permits": 1})
		test(c)
	})
}

func (c *casino) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *casino) load(language string) {
	options := script.Options{Log: slog.New(slog.DiscardHandler)}
	readers := map[string]script.Languages{"TypeScript": {js.Read}, "Lua": {lua.Read}}[language]
	if language == "Go" {
		options.Go = goProgram(c, func(i runtime.Initializer) error {
			return errors.Join(golang.Serve(i, "casino", goCasino), golang.Serve(i, "arena", goArena),
				golang.Serve(i, "duel", goDuel), golang.Serve(i, "saloon", goSaloon))
		})
	}
	modules, err := readers.Read(script.Directory{FS: os.DirFS("testdata/casino")})
	c.must(err)
	c.runtime = script.NewEngine(options).New(modules)
	c.must(c.runtime.Start(script.Node{Calls: c.shards.Client(), Logins: scripttest.Logins{}}))
}

// restart replaces the node's process. After a crash, the old one can store nothing more.
func (c *casino) restart() {
	p := &process{casino: c, life: 1}
	if old := c.node; old != nil {
		p.life = old.life + 1
		old.host.Close(context.Background())
	}
	p.host = authoritative.NewHost(authoritative.Options{Cluster: loneNode{life: p.life}, Gateways: p,
		Open: c.runtime.OpenMatch, Rules: c.runtime.MatchRules, Clock: clock.Real(), SessionGrace: sessionGrace,
		Log: slog.New(slog.NewTextHandler(c.Output(), nil))})
	p.Client = c.shards.Client(func(s *grid.Services) { s.Matches = p.host })
	c.node = p
	p.host.Connect(p)
	p.host.Follow()
	synctest.Wait()
}

func (c *casino) crash() {
	c.node.isDead.Store(true)
	c.restart()
}

// wait lets time pass, and restarts the node if it has crashed.
func (c *casino) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	if c.node.isDead.Load() {
		c.restart()
	}
}

var errDown = &fault.Error{Code: fault.Unavailable, Unknown: true, Message: "it is down"}

type loneNode struct {
	authoritative.Alone
	life uint64
}

func (n loneNode) Self() grid.Origin { return grid.OriginOf(1, n.life) }

func (loneNode) Gateways(_ grid.Slot, _ []byte, out []uint32) []uint32 { return append(out, 1) }

func (p *process) Repeat(ctx context.Context, s grid.Slot, k grid.Kind, body []byte) ([]byte, error) {
	return p.write(func() ([]byte, error) { return p.Client.Repeat(ctx, s, k, body) })
}

// CallNumbered makes a write take effect although the database is down, as if only its reply were lost.
func (p *process) CallNumbered(
	ctx context.Context, by grid.Caller, k grid.Kind, q grid.Request, id grid.RequestID,
) ([]byte, error) {
	usesDatabase := k != authoritative.KindSignal
	if usesDatabase && p.databaseRefuses.Load() {
		return nil, fault.New(fault.Unavailable, "it refuses connections")
	}
	reply, err := p.write(func() ([]byte, error) { return p.Client.CallNumbered(ctx, by, k, q, id) })
	if usesDatabase && p.databaseIsDown.Load() {
		return nil, errDown
	}
	return reply, err
}

func (p *process) write(send func() ([]byte, error)) ([]byte, error) {
	if p.dies() {
		return nil, errDown
	}
	reply, err := send()
	if p.dies() {
		return nil, errDown
	}
	return reply, err
}

func (p *process) dies() bool {
	if !p.isDead.Load() && p.writes.Add(1) == p.crashAt.Load() {
		p.isDead.Store(true)
	}
	return p.isDead.Load()
}

func (p *process) Forward(e *grid.Effects) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, push := range e.Pushes {
		data, err := match.DecodeDataEvent(new(pack.NewCursor(slices.Clone(e.Of(push.Body)))))
		if err == nil && !p.isDead.Load() {
			p.shown = append(p.shown, data)
			p.noteRecipients(data, e.Of(push.Audience))
		}
	}
}

func (*process) Relay(grid.Slot, []byte, grid.Kind, []byte, bool) {}
func (*process) Flush()                                           {}

// take removes and returns the data that players have received with an op code.
func (c *casino) take(op int64) (all []string) {
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shown = slices.DeleteFunc(c.shown, func(e match.DataEvent) bool {
		if m, err := named.Parse(e.Data); op == named.OpCode && err == nil {
			e.Data = m.AppendJSON(nil)
		}
		if e.OpCode == op {
			all = append(all, string(e.Data))
		}
		return e.OpCode == op
	})
	return all
}

func (c *casino) player(name string) grid.Caller {
	by := slottest.SignUp(c, c.node.Client, name)
	by.Origin = grid.OriginOf(2, 1)
	by.Conn = 1
	in := pack.NewCursor(c.shards.Command(c, grid.SlotOf(by.User[:]), session.KindOpen,
		&session.OpenRequest{User: by.User, Origin: by.Origin, Conn: by.Conn}))
	opened, err := session.DecodeOpenReply(&in)
	c.must(err)
	by.Session = opened.Session
	return by
}

func (c *casino) give(change amounts) {
	_, err := call.Do(c.Context(), c.node.Client, backend, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: c.ada.User, Amounts: change}}})
	c.must(err)
}

// wallet returns all of Ada's currencies that are not zero.
func (c *casino) wallet() amounts {
	synctest.Wait()
	r, err := call.Do(c.Context(), c.node.Client, backend, wallet.Get, &wallet.GetRequest{User: c.ada.User})
	c.must(err)
	maps.DeleteFunc(r.Amounts, func(_ string, n int64) bool { return n == 0 })
	return r.Amounts
}

func (c *casino) wantWallet(want amounts) {
	c.Helper()
	if got := c.wallet(); !maps.Equal(got, want) {
		c.Errorf("the wallet has %v, want %v", got, want)
	}
}

// runTasks runs the queued tasks, and returns their number.
func (c *casino) runTasks() (count int) {
	synctest.Wait()
	runner := job.Runner{Calls: c.shards.Client(), Clock: clock.Real()}
	for ; ; count++ {
		j, err := runner.RunNext(c.Context(), 0, c.runtime.RunJob)
		c.must(err)
		if j == nil {
			return count
		}
	}
}

// retry repeats a request through crashes, as an SDK does.
func (c *casino) retry(request func(context.Context) error) {
	c.Helper()
	var err error
	for range 5 {
		ctx, cancel := context.WithTimeout(c.Context(), 2*time.Second)
		err = request(ctx)
		cancel()
		c.noticeStreams()
		if err == nil {
			return
		}
	}
	c.Fatal(err)
}

// noticeStreams stands in for the pushes that report joins and leaves to the host.
func (c *casino) noticeStreams() {
	c.node.host.Look(grid.SlotSetOf(grid.SlotOf(match.Key(c.id))))
	c.wait(0)
}

func (c *casino) sit() {
	c.retry(func(ctx context.Context) error {
		seat, err := call.Do(ctx, c.node.Client, c.ada, authoritative.Play,
			&authoritative.PlayRequest{Module: cmp.Or(c.module, "casino")})
		if err != nil {
			return err
		}
		c.id = seat.ID
		_, err = call.Do(ctx, c.node.Client, c.ada, authoritative.Join, &authoritative.JoinRequest{ID: c.id})
		return err
	})
}

func (c *casino) send(op int64, format string, args ...any) {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: c.id, Session: c.ada.Session, Sender: c.ada.User,
		Username: "ada", OpCode: op, Data: fmt.Appendf(nil, format, args...)}
	c.node.host.Send(grid.SlotOf(match.Key(c.id)), e.Append(nil))
}

// call repeats a call until it has an answer, and returns that without its head. It is empty if the match has closed.
func (c *casino) call(number int, name string, data any) string {
	head := fmt.Sprintf(`["tab",%d,`, number)
	for c.isRunning() {
		c.send(named.OpCall, `%s%d,%q,%v]`, head, number, name, data)
		c.wait(time.Second)
		for _, answer := range c.take(named.OpCall) {
			if rest, found := strings.CutPrefix(answer, head); found {
				return strings.TrimSuffix(rest, "]")
			}
		}
	}
	return ""
}

func (c *casino) isRunning() bool {
	_, err := call.Do(c.Context(), c.node.Client, backend, authoritative.Get, &authoritative.GetRequest{ID: c.id})
	return err == nil
}

func (c *casino) wantSettled() {
	c.Helper()
	c.crash() // it would find a record that was left
	if n := c.node.host.Stats().Running; n != 0 {
		c.Errorf("%d matches remain", n)
	}
}

func (c *casino) unsettled() (errors []string) {
	synctest.Wait()
	for u := range c.node.host.Unsettled {
		errors = append(errors, u.Error)
	}
	return errors
}

func (c *casino) equal(got, want any) {
	c.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		c.Errorf("got %v, want %v", got, want)
	}
}

// pointsShown returns the totals that the frames of shared state have shown since the last call.
func (c *casino) pointsShown() (all []int64) {
	for _, text := range c.take(share.OpJSON) {
		var frame struct{ Parts struct{ Points int64 } }
		c.must(json.Unmarshal([]byte(text), &frame))
		all = append(all, frame.Parts.Points)
	}
	return all
}
