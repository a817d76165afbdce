package notification_test

import (
	"bytes"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// node is a world on PostgreSQL, with batched writes and one online player.
type node struct {
	*world
	proxy         *postgres.Proxy
	unbatched     record.Store // always reads before it writes, like an older release
	player        grid.Caller
	session       grid.Address
	trips, events atomic.Int64
}

func newNode(t *testing.T, url string) *node {
	n := &node{world: newWorld(t)}
	n.proxy, url = postgres.NewProxy(t, url)
	n.proxy.Watch = func(trips [][]string) {
		if strings.Contains(strings.Join(trips[0], ";"), "pg_advisory_xact_lock_shared") { // a write transaction
			n.trips.Add(1)
		}
	}
	n.proxy.Up(t)
	s, err := stores.Open(t.Context(), url, notification.Feature.Tables...)
	n.must(err)
	t.Cleanup(s.Close)
	n.unbatched = event.NewStream(event.Options{
		Types: notification.Feature.Events, Clock: clock.Real(), Random: func([]byte) {},
		Take: func(lines []byte) { n.events.Add(int64(bytes.Count(lines, []byte("\n")))) }}).Over(s)
	n.services.Records = commit.Over(nil, commit.Options{Records: n.unbatched, Clock: clock.Real()}).Records()
	n.begin()
	n.player = n.register(1)
	n.session = n.open(n.player.User)
	return n
}

func (n *node) must(err error) {
	if n.Helper(); err != nil {
		n.Fatal(err)
	}
}

// sendIn notifies the player, and checks the number of round trips.
func (n *node) sendIn(trips int64, sent notification.Notification) {
	n.Helper()
	n.trips.Store(0)
	if n.send(sent, n.player.User); n.trips.Load() != trips {
		n.Errorf("%s took %d round trips, want %d", sent.Subject, n.trips.Load(), trips)
	}
}

// wantList checks the player's list, and the number of pushes and events so far.
func (n *node) wantList(subjects string, notified int) {
	n.Helper()
	all, _ := n.listAll(n.player, notification.PageMax, nil)
	pushes, events := len(n.pushed[n.session]), int(n.events.Load())
	if strings.Join(all, " ") != subjects || pushes != notified || events != notified {
		n.Errorf("%q with %d pushes and %d events, want %q with %d", all, pushes, events, subjects, notified)
	}
}

// wantNumbers checks that the player's notifications have the numbers first to last, and checks the counts.
func (n *node) wantNumbers(first, last, fromBackend, fromPlayers uint64) {
	n.Helper()
	var page record.Page
	var counts *record.Row
	n.must(n.unbatched.View(n.Context(), func(r record.Reader) (err error) {
		if counts, err = r.Get(notification.Counts, record.UUID(n.player.User)); err == nil {
			page, err = r.Scan(notification.Table, record.Range{Index: "by_number", Limit: record.RowsMax})
		}
		return err
	}))
	for i, row := range page.Rows {
		if got, want := row.Columns[0].Uint(), first+uint64(i); got != want {
			n.Fatalf("number %d, want %d", got, want)
		}
	}
	c := counts.Columns
	got := [...]uint64{uint64(len(page.Rows)), c[0].Uint(), c[1].Uint(), c[2].Uint()}
	if want := [...]uint64{last - first + 1, last, fromBackend, fromPlayers}; got != want {
		n.Errorf("the rows, last number and counts are %v, want %v", got, want)
	}
}

func TestLoneNotifications(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a database")
	}
	server := postgres.Start(t)
	for name, test := range map[string]func(*testing.T, string){
		"first": testFirst, "resend": testResend, "full quota": testFullQuota, "broadcast id": testBroadcastID,
		"both paths": testBothPaths,
	} {
		t.Run(name, func(t *testing.T) { test(t, server.Empty(t)) })
	}
}

func testFirst(t *testing.T, url string) {
	n := newNode(t, url)
	n.sendIn(1, sample("a"))
	n.wantNumbers(1, 1, 1, 0)
	n.sendIn(1, sample("b"))
	negative := sample("c")
	negative.Code = -1000 // counts as a player action
	n.sendIn(1, negative)
	n.wantNumbers(1, 3, 2, 1)
	n.wantList("a b c", 3)
}

func testResend(t *testing.T, url string) {
	n, sent := newNode(t, url), sample("a")
	n.sendIn(1, sent)
	sent.Subject = "again"
	n.sendIn(3, sent)
	n.wantNumbers(1, 1, 1, 0)
	n.wantList("a", 1)
}

func testFullQuota(t *testing.T, url string) {
	n := newNode(t, url)
	n.must(n.unbatched.Update(t.Context(), func(tx record.Tx) error {
		return tx.Put(notification.Counts, &record.Row{Key: []record.Value{record.UUID(n.player.User)},
			Columns: []record.Value{record.Uint(20_000), record.Uint(notification.BackendKeptMax - 2), record.Uint(0)}})
	}))
	n.sendIn(1, sample("a"))
	n.sendIn(1, sample("b"))
	n.sendIn(4, sample("c"))
	n.wantNumbers(20_002, 20_003, notification.BackendKeptMax, 0)
	n.wantList("b c", 3)
}

func testBroadcastID(t *testing.T, url string) {
	n := newNode(t, url)
	n.sendAll(sample("a"))
	n.send(sample("a"), n.player.User)
	n.wantList("a", 1)
	late := n.register(2) // too new for the broadcast, so it gets a notification of its own
	n.send(sample("a"), late.User)
	if all, _ := n.listAll(late, 10, nil); len(all) != 1 {
		t.Errorf("a new player has %q", all)
	}
}

// testBothPaths notifies one player from three nodes that lose connections. Every node sends the even ids, so that
// the replies to refused appends are lost too.
func testBothPaths(t *testing.T, url string) {
	nodes := []*node{newNode(t, url), newNode(t, url), newNode(t, url)}
	nodes[0].services.Records = nodes[0].unbatched
	nodes[0].begin()
	const each, total = 100, 200
	var all sync.WaitGroup
	for at, n := range nodes {
		n.proxy.Cuts.Store(15)
		all.Go(func() {
			for i := range each {
				r := notification.SendRequest{Users: []grid.ID{n.player.User}, Notification: sample("a")}
				r.Notification.ID = grid.ID{1, byte(i), byte(i % 2 * at)}
				if _, err := do(n.world, backend, notification.Send, &r); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	nodes[0].wantNumbers(1, total, total, 0)
	pushes, events := 0, int64(0)
	for _, n := range nodes {
		pushes, events = pushes+len(n.pushed[n.session]), events+n.events.Load()
	}
	if pushes != total || events != total {
		t.Errorf("%d pushes and %d events, want %d", pushes, events, total)
	}
}
