package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/hosted"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

// hostWatcher is a player who learns about the host from pushes alone.
type hostWatcher struct {
	*movePlayer
	match *client.Match
	host  atomic.Pointer[hosted.Host]
}

// watchedConn passes the hosted.changed pushes on a connection to a watcher.
type watchedConn struct {
	net.Conn
	watcher *hostWatcher
	unread  []byte
}

func (c *watchedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.unread = append(c.unread, b[:n]...)
	for {
		f, size, _ := wire.Next(c.unread, wire.ReplyBytesMax)
		if size == 0 || size > len(c.unread) {
			return n, err
		}
		c.unread = c.unread[size:]
		if f.Kind != hosted.KindChanged {
			continue
		}
		h, _ := hosted.DecodeHost(new(pack.NewCursor(f.Body)))
		if h.Term > c.watcher.host.Load().Term {
			c.watcher.host.Store(&h)
		}
	}
}

// dialWatcher connects a player who stays on one node for as long as that lives.
func (c *moveCluster) dialWatcher(t *testing.T, node int) *hostWatcher {
	w := new(hostWatcher)
	w.host.Store(new(hosted.Host))
	w.movePlayer = c.dial(t, node, client.Options{Dial: func(ctx context.Context, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
		return &watchedConn{Conn: conn, watcher: w}, err
	}})
	return w
}

func (w *hostWatcher) awaitHost(t *testing.T, session grid.SessionID, term uint64) {
	t.Helper()
	program.Await(t, "the player is told who hosts", func() error {
		if h := w.host.Load(); h.Session != session || h.Term != term {
			return fmt.Errorf("it knows %v in term %d, not %v in term %d", h.Session, h.Term, session, term)
		}
		return nil
	})
}

// codeOn returns a code whose slot a node leads.
func (c *moveCluster) codeOn(node int) string {
	for {
		code := fmt.Sprint("CODE", matchesNamed.Add(1))
		if c.nodes[node].core.LeadsSlot(grid.SlotOf(code)) {
			return code
		}
	}
}

// race lets all players try something at once, and returns those who succeed.
func race(t *testing.T, all []*movePlayer, refusal error, try func(*movePlayer) error) (winners []*movePlayer) {
	errs := make([]error, len(all))
	var group sync.WaitGroup
	for i, p := range all {
		group.Go(func() { errs[i] = try(p) })
	}
	group.Wait()
	for i, err := range errs {
		if err == nil {
			winners = append(winners, all[i])
		} else if !errors.Is(err, refusal) {
			t.Fatalf("got %v, want %v", err, refusal)
		}
	}
	return winners
}

func TestHostedMatchesInACluster(t *testing.T) {
	t.Parallel()
	c := startMoveCluster(t, 3)
	t.Run("races", func(t *testing.T) { checkHostedRaces(t, c) })
	t.Run("moves", func(t *testing.T) { checkHostedMoves(t, c) })
	t.Run("second match", func(t *testing.T) { checkSecondMatch(t, c) })
	t.Run("killed node", func(t *testing.T) { checkHandovers(t, c) })
}

func checkHostedRaces(t *testing.T, c *moveCluster) {
	const limit = 4
	ctx := t.Context()
	var all []*movePlayer
	for i := range 12 {
		all = append(all, c.dial(t, i%3, client.Options{}))
	}
	hosts := race(t, all, lobby.ErrCodeTaken, func(p *movePlayer) error {
		created, err := p.HostedCreate(ctx, hosted.CreateRequest{Limit: limit, Code: "race", Public: true})
		if err == nil {
			_, err = p.JoinMatch(ctx, created.ID)
		}
		return err
	})
	if len(hosts) != 1 {
		t.Fatalf("%d players host one code", len(hosts))
	}
	found, err := all[0].HostedFind(ctx, hosted.FindRequest{Code: "RACE"})
	program.Must(t, err)
	others := slices.DeleteFunc(all, func(p *movePlayer) bool { return p == hosts[0] })
	guests := race(t, others, lobby.ErrFull, func(p *movePlayer) error {
		_, err := p.JoinMatch(ctx, found.ID)
		return err
	})
	if len(guests) != limit-1 {
		t.Fatalf("%d guests have joined", len(guests))
	}
	program.Eventually(t, "the match is listed", func() bool {
		page, err := hosts[0].HostedList(ctx, hosted.ListRequest{})
		program.Must(t, err)
		return slices.Equal(page.Matches, []hosted.Listing{{ID: found.ID, Code: "RACE", Players: limit, Limit: limit}})
	})
}

func checkHostedMoves(t *testing.T, c *moveCluster) {
	ada, bo := c.dial(t, 0, client.Options{}), c.dial(t, 1, client.Options{})
	// Any absence during a move would cost the host its role.
	created, err := ada.HostedCreate(t.Context(),
		hosted.CreateRequest{Limit: 3, Code: c.codeOn(2), Handover: true, WaitMs: 1})
	program.Must(t, err)
	join(t, ada, created.ID)
	join(t, bo, created.ID)
	join(t, c.dial(t, 2, client.Options{}), created.ID)
	program.Await(t, "the players have moved to the match's node", func() error { return c.gathered(created.ID) })
	h, err := bo.HostedGet(t.Context(), hosted.Request{ID: created.ID})
	if err != nil || h.Session != ada.Session() || h.Term != 1 {
		t.Fatalf("after the moves, the host is %v: %v", h, err)
	}
}

// A code and a seat are free as soon as a leave has been acknowledged.
func checkSecondMatch(t *testing.T, c *moveCluster) {
	ctx := t.Context()
	ada, bo, cy := c.dial(t, 0, released()), c.dial(t, 1, released()), c.dial(t, 2, released())
	// A slow link delays the leaves on their way to the match's slot.
	c.nodes[2].peers.delay.Store(int64(20 * time.Millisecond))
	defer c.nodes[2].peers.delay.Store(0)
	r := hosted.CreateRequest{Limit: 2, Code: c.codeOn(2), Handover: true}
	for range 5 {
		created, err := ada.HostedCreate(ctx, r)
		program.Must(t, err)
		adas := join(t, ada, created.ID)
		program.Must(t, join(t, bo, created.ID).Leave(ctx))
		cys := join(t, cy, created.ID)
		program.Must(t, cys.Leave(ctx), adas.Leave(ctx))
	}
}

// The host crashes, and the node that leads the match's slot dies during the wait. Later, a host leaves.
func checkHandovers(t *testing.T, c *moveCluster) {
	const victim, wait = 2, 2 * time.Second
	ctx := t.Context()
	ada, bo, cy := c.dialWatcher(t, 0), c.dialWatcher(t, 1), c.dialWatcher(t, victim)
	created, err := ada.HostedCreate(ctx, hosted.CreateRequest{Limit: 3, Code: c.codeOn(victim), Handover: true,
		WaitMs: int(wait.Milliseconds())})
	program.Must(t, err)
	id := created.ID
	for _, w := range []*hostWatcher{ada, bo, cy} {
		w.match = join(t, w.movePlayer, id)
		w.awaitHost(t, ada.Session(), 1)
		program.Must(t, ada.HostedApprove(ctx, hosted.ApproveRequest{ID: id, Session: w.Session()}))
	}
	world := bytes.Repeat([]byte{0xc1}, hosted.SnapshotBytesMax)
	program.Must(t, ada.HostedStore(ctx, hosted.StoreRequest{ID: id, Term: 1, Data: world}))

	crashed := time.Now()
	ada.Suspend()
	c.nodes[victim].kill()
	bo.awaitHost(t, bo.Session(), 2)
	took := time.Since(crashed)
	t.Logf("the handover took %v, with a wait of %v", took, wait)
	if took < wait {
		t.Error("the host was replaced before the wait was over")
	}
	cy.awaitHost(t, bo.Session(), 2)
	reach(t, cy.match, bo.match)
	if _, err := cy.HostedLoad(ctx, hosted.Request{ID: id}); !errors.Is(err, hosted.ErrNotHost) {
		t.Errorf("a guest loads the snapshot: %v", err)
	}

	left := time.Now()
	program.Must(t, bo.match.Leave(ctx))
	cy.awaitHost(t, cy.Session(), 3)
	t.Logf("the handover after a leave took %v", time.Since(left))
	loaded, err := cy.HostedLoad(ctx, hosted.Request{ID: id})
	if err != nil || !bytes.Equal(loaded.Data, world) {
		t.Errorf("the snapshot has %d bytes: %v", len(loaded.Data), err)
	}
	join(t, bo.movePlayer, id)
	err = bo.HostedStore(ctx, hosted.StoreRequest{ID: id, Term: 2})
	if !errors.Is(err, hosted.ErrNotHost) {
		t.Errorf("a former host stores a snapshot: %v", err)
	}
}

func TestHostedMatchSurvivesARestart(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	config := testConfig(t)
	config.Clients.Addr = program.FreeAddr(t)
	first, err := Start(ctx, Options{Config: config, Cores: 1})
	program.Must(t, err)
	dial := func(name string, state []byte) *movePlayer {
		c, err := program.Dial(ctx, config.Clients.Addr, client.Options{Credential: client.Custom(name), Resume: state})
		program.Must(t, err)
		t.Cleanup(func() { c.Suspend() })
		return &movePlayer{Client: c}
	}
	ada, bo := dial("player-ada", nil), dial("player-bo", nil)
	created, err := ada.HostedCreate(ctx, hosted.CreateRequest{Limit: 2, Handover: true, WaitMs: 500})
	program.Must(t, err)
	one := hosted.Request{ID: created.ID}
	join(t, ada, one.ID)
	join(t, bo, one.ID)
	program.Must(t, ada.HostedApprove(ctx, hosted.ApproveRequest{ID: one.ID, Session: bo.Session()}))
	program.Must(t, ada.HostedStore(ctx, hosted.StoreRequest{ID: one.ID, Term: 1, Data: []byte("world")}))
	bosState, adasState := bo.Suspend(), ada.Suspend()
	program.Must(t, first.Stop(context.Background()))

	startNode(t, config)
	bo = dial("player-bo", bosState)
	program.Await(t, "the guest is the host, and has the snapshot", func() error {
		loaded, err := bo.HostedLoad(ctx, one)
		if err == nil && string(loaded.Data) != "world" {
			t.Fatalf("the snapshot is %q", loaded.Data)
		}
		return err
	})
	ada = dial("player-ada", adasState)
	h, err := ada.HostedGet(ctx, one)
	if err != nil || h.Session != bo.Session() || h.Term != 2 {
		t.Errorf("the returning host sees %v: %v", h, err)
	}
}
