package dbhistory

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math/rand/v2"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

var coins = &record.Table{Name: "coins", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}

// testCluster connects Keepers in memory.
type testCluster struct {
	t      *testing.T
	lookUp func(context.Context, string) ([]string, error) // see sql.Options
	mu     sync.Mutex
	choice Choice
	live   map[uint32]*testNode
	saved  map[uint32][]byte
}

type testNode struct {
	*Keeper
	cluster *testCluster
	number  uint32
	store   *sql.Store
	cutOff  atomic.Bool
	end     func()
}

func newCluster(t *testing.T) *testCluster {
	t.Parallel()
	return &testCluster{t: t, live: map[uint32]*testNode{}, saved: map[uint32][]byte{}}
}

func (c *testCluster) start(number uint32, url string) *testNode {
	t := c.t
	log := slog.New(slog.NewTextHandler(t.Output(), nil)).With("node", number)
	n := &testNode{Keeper: New(clock.Real(), log), cluster: c, number: number}
	store, err := sql.Open(t.Context(), sql.Options{URL: url, Tables: []*record.Table{coins}, Clock: clock.Real(),
		Random: rand.Int64N, Admits: n.Admits, CheckWrite: n.CheckWrite, LookUp: c.lookUp})
	program.Must(t, err)
	store.SetOwner(grid.ID{1})
	n.store = store
	n.end = sync.OnceFunc(func() {
		n.Stop(context.Background())
		n.declareDead()
		store.Close()
	})
	t.Cleanup(n.end)
	c.mu.Lock()
	c.live[number] = n
	saved := c.saved[number]
	c.mu.Unlock()
	program.Must(t, n.Start(t.Context(), Options{Store: store, Cluster: n, ClusterID: grid.ID{1}, Node: number,
		Prepare: func(ctx context.Context) error { return store.Raise(ctx, 1) }, Save: n.keep, Saved: saved}))
	return n
}

func (n *testNode) restart(url string) *testNode {
	n.end()
	return n.cluster.start(n.number, url)
}

func (n *testNode) keep(b []byte) error {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	n.cluster.saved[n.number] = b
	return nil
}

func (n *testNode) declareDead() {
	n.cutOff.Store(true)
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	delete(n.cluster.live, n.number)
}

func (n *testNode) others() map[uint32]*testNode {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	others := maps.Clone(n.cluster.live)
	delete(others, n.number)
	return others
}

func (n *testNode) InContact() bool { return !n.cutOff.Load() }

func (n *testNode) Choice() Choice {
	if n.cutOff.Load() {
		return Choice{}
	}
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	return n.cluster.choice
}

func (n *testNode) Commit(_ context.Context, c Choice) error {
	n.cluster.mu.Lock()
	defer n.cluster.mu.Unlock()
	if c.Number <= n.cluster.choice.Number {
		return errors.New("too late")
	}
	n.cluster.choice = c
	return nil
}

func (n *testNode) Exchange(_ context.Context, c Choice) (map[uint32]Report, bool) {
	reports := map[uint32]Report{}
	others := n.others()
	for number, other := range others {
		if n.InContact() && other.InContact() {
			reports[number] = other.Answer(c)
		}
	}
	return reports, len(reports) == len(others)
}

func (n *testNode) Announce(_ context.Context, l Loss) bool {
	for _, other := range n.others() {
		other.NoteLoss(l)
	}
	return true
}

func putCoin(tx record.Tx) error {
	return tx.Put(coins, &record.Row{Key: []record.Value{record.Uint(rand.Uint64() >> 1)}})
}

func (n *testNode) write() error { return n.store.Update(n.cluster.t.Context(), putCoin) }

func (n *testNode) count() (rows int, err error) {
	err = n.store.View(n.cluster.t.Context(), func(r record.Reader) error {
		page, err := r.Scan(coins, record.Range{Limit: record.RowsMax})
		rows = len(page.Rows)
		return err
	})
	return rows, err
}

func (n *testNode) awaitWrite() {
	n.cluster.t.Helper()
	program.Eventually(n.cluster.t, "a write succeeds", func() bool { return n.write() == nil })
}

func (n *testNode) awaitRefusal(want Obstacle) {
	t := n.cluster.t
	t.Helper()
	program.Eventually(t, fmt.Sprint("obstacle ", want), func() bool { return n.Status().Obstacle == want })
	_, readErr := n.count()
	if err := n.write(); fault.CodeOf(err) != fault.Unavailable || fault.CodeOf(readErr) != fault.Unavailable {
		t.Errorf("a write returns %v, and a read %v", err, readErr)
	}
}

// wantLoss checks whether the node has found a loss since the last call.
func (n *testNode) wantLoss(want bool) {
	n.cluster.t.Helper()
	repair, got := n.PendingRepair()
	if got != want {
		n.cluster.t.Errorf("node %d has a new loss: %v, want %v", n.number, got, want)
	}
	if got {
		n.FinishRepair(repair)
	}
}

func execute(t *testing.T, url, statement string) (rows int64) {
	conn, err := pgx.Connect(t.Context(), url)
	program.Must(t, err)
	defer conn.Close(t.Context())
	done, err := conn.Exec(t.Context(), statement)
	program.Must(t, err)
	return done.RowsAffected()
}

func TestEveryChangeOfHistoryIsNoticed(t *testing.T) {
	c := newCluster(t)
	server := postgres.StartLocal(t)
	later := server.Create(t)
	n := c.start(1, later)
	n.awaitWrite()
	early := server.Copy(t, later)
	n.awaitWrite()
	for _, url := range []string{early, later, early} {
		n = n.restart(url)
		n.awaitWrite()
		n.wantLoss(true)
	}
	n.end()
	n = c.start(1, server.Copy(t, early))
	n.awaitWrite()
	n.wantLoss(false)
}

func TestLossInsideARunningServer(t *testing.T) {
	t.Parallel()
	server := postgres.Start(t)
	for change, lost := range map[string]bool{
		"SELECT 1": false,
		"UPDATE throng_marks SET number = number + 1": false, // a reply was lost
		"UPDATE throng_marks SET number = number - 9": true,
		"DELETE FROM throng_commits":                  true, // only what came after the last mark
		"DELETE FROM throng_marks":                    true,
		"DROP TABLE throng_marks":                     true,
	} {
		t.Run(change, func(t *testing.T) {
			c := newCluster(t)
			url := server.Empty(t)
			n := c.start(1, url)
			n.awaitWrite()
			n.stop() // the test writes the marks from here on
			n.running.Wait()
			n.awaitWrite()
			execute(t, url, change)
			for _, want := range []bool{lost, false} {
				program.Eventually(t, "a mark", func() bool { return n.mark(t.Context(), n.choice()) == nil })
				n.wantLoss(want)
			}
			if saved, _ := decodeState(c.saved[1], grid.ID{1}); lost && len(saved.Losses) == 0 {
				t.Error("a crash would hide the loss")
			}
		})
	}
}

// The last node on the old server never returns, so the others must know what it has written.
func TestNodesMoveTogether(t *testing.T) {
	c := newCluster(t)
	server := postgres.StartLocal(t)
	old := server.Create(t)
	first, last := c.start(1, old), c.start(2, old)
	first.awaitWrite()
	first.end()
	moved := server.Copy(t, old)
	copied := last.lastMark()
	program.Eventually(t, "a mark that the copy is missing", func() bool {
		return last.lastMark().Number > copied.Number+1
	})
	first = c.start(1, moved)
	first.awaitRefusal(InUse)
	if chosen, others := first.Servers(); !strings.Contains(chosen, "db1") || !strings.Contains(others[0], "db2") {
		t.Errorf("the servers are named %q and %q", chosen, others)
	}
	last.awaitWrite()
	first.end()
	last.end()
	first = c.start(1, moved)
	first.awaitWrite()
	first.wantLoss(true)
}

func TestNodeStartsOnASlowDatabase(t *testing.T) {
	c := newCluster(t)
	url := postgres.StartPostgreSQL(t).Empty(t)
	n := c.start(1, url)
	n.awaitWrite()
	n.end()
	execute(t, url, `CREATE FUNCTION slow() RETURNS TRIGGER LANGUAGE plpgsql
			AS 'BEGIN PERFORM pg_sleep(2.5); RETURN NEW; END';
		CREATE TRIGGER slow BEFORE UPDATE ON throng_marks FOR EACH ROW EXECUTE FUNCTION slow();
		CREATE TRIGGER slow BEFORE UPDATE ON throng_seen FOR EACH ROW EXECUTE FUNCTION slow()`)
	n = c.start(1, url)
	n.awaitWrite()
	n.wantLoss(false)
}

func TestPausedNodeAcknowledgesNothingAfterAMove(t *testing.T) {
	c := newCluster(t)
	server := postgres.StartLocal(t)
	old := server.Create(t)
	paused := c.start(1, old)
	paused.awaitWrite()
	other := c.start(2, server.Copy(t, old))
	pause := sync.OnceFunc(func() {
		paused.cutOff.Store(true)
		program.Eventually(t, "the move waits", func() bool { return other.Status().Obstacle == Unanswered })
		paused.declareDead()
		other.awaitWrite()
	})
	err := paused.store.Update(t.Context(), func(tx record.Tx) error {
		if _, err := tx.Get(coins, record.Uint(1)); err != nil {
			return err
		}
		pause()
		return putCoin(tx)
	})
	if fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("the write to the old server returns %v", err)
	}
}

func TestFormerPrimaryInAListOfHosts(t *testing.T) {
	c := newCluster(t)
	old := postgres.StartOwn(t)
	next := old.Copy(t)
	next.Follow(t, old)
	url := postgres.ListURL(old, next)
	n := c.start(1, url)
	n.awaitWrite()
	old.Process.Stop()
	next.Promote(t)
	n.awaitWrite()

	program.Must(t, old.Process.Start(t.Context()))
	before := execute(t, old.URL(), "SELECT FROM coins")
	n = n.restart(url)
	n.awaitWrite()
	if hosts := n.Hosts(); len(hosts) != 1 || !strings.HasPrefix(hosts[0], next.Dir) {
		t.Errorf("the scripts' SQL would use %q", hosts)
	}
	next.Process.Stop()
	n.awaitRefusal(Superseded)
	program.Must(t, next.Process.Start(t.Context()))
	n.awaitWrite()
	n.wantLoss(false)
	if after := execute(t, old.URL(), "SELECT FROM coins"); after != before {
		t.Errorf("the former primary has taken %d writes", after-before)
	}
}

// openTransactions makes a pooler open several connections to its servers.
func openTransactions(t *testing.T, url string, count int) {
	for range count {
		conn, err := pgx.Connect(t.Context(), url)
		program.Must(t, err)
		defer conn.Close(t.Context())
		tx, err := conn.Begin(t.Context())
		program.Must(t, err)
		defer tx.Rollback(t.Context())
	}
}

func TestPoolerWithTwoPrimaries(t *testing.T) {
	c := newCluster(t)
	chosen := postgres.StartOwn(t)
	n := c.start(1, chosen.URL())
	n.awaitWrite()
	stale := chosen.Copy(t)
	program.Must(t, stale.Process.Start(t.Context()))
	url := postgres.BouncerFor(t, []*postgres.Server{chosen, stale}).URL()
	openTransactions(t, url, 5)
	n = n.restart(url)
	for writes := 2; writes < 20; writes++ {
		openTransactions(t, url, 5)
		n.awaitWrite()
		if rows, err := n.count(); err == nil && rows < writes {
			t.Fatalf("a read finds %d of %d rows", rows, writes)
		}
	}
	if log, _ := os.ReadFile(stale.Process.Log()); !strings.Contains(string(log), "does not use this database") {
		t.Error("no transaction has reached the second server")
	}
	if rows := execute(t, stale.URL(), "SELECT FROM coins"); rows != 1 {
		t.Errorf("the second server has taken %d writes", rows-1)
	}
	n.wantLoss(false)
}
