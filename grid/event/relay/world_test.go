package relay_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/deletions"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/relay"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

const (
	both          = event.Webhook | event.File
	batchBytesMax = 64 << 10
)

// world has real slots and tables, and two nodes that relay their events, in simulated time. Events that are not kept
// are lost, as in a crash. A change is described by a text, which the receivers derive from its event.
type world struct {
	*testing.T
	shards    *slottest.Shards
	calls     *call.Client
	accounts  *account.Client
	queues    []relay.Queue
	receivers []*receiver
	nodes     [2]*node
	leader    atomic.Int32
	fault     atomic.Int32 // of the tables
	buffered  atomic.Int32 // events that were not kept
}

// The states of the tables.
const (
	healthy = iota
	writesFail
	repliesAreLost
	faults
)

func newWorld(t *testing.T, to event.Receivers, types ...string) *world {
	w := &world{T: t, shards: slottest.New()}
	random := func(b []byte) { rand.Read(b) }
	var stream *event.Stream
	if to != 0 {
		stream = event.NewStream(event.Options{Types: slot.Events(), Patterns: types, Receivers: to,
			Take: func([]byte) { w.buffered.Add(1) }, Clock: clock.Real(), Random: random,
			FeatureLevel: w.shards.Level})
	}
	records := stream.Over(faultyStore{w.shards.Records(), &w.fault})
	services := grid.Services{Records: records, Events: stream, Clock: clock.Real(), FeatureLevel: w.shards.Level}
	shards := commit.Over(w.shards, commit.Options{Ops: slot.Ops(new(services)), Records: records, Clock: clock.Real()})
	w.calls = call.New(call.Options{Shards: shards, Ops: slot.Ops, Services: services, Random: random,
		Now: clock.Nanos()})
	w.accounts = &account.Client{Calls: w.calls, Events: stream}
	w.queues = []relay.Queue{deletions.Queue{Calls: w.calls}, relay.Table{Records: records}}
	for one := range to.All() {
		w.receivers = append(w.receivers, &receiver{t: t, to: one, lines: map[string]string{}})
	}
	w.pass(0)
	for i := range w.nodes {
		w.start(i)
		t.Cleanup(func() { w.stop(i) })
	}
	return w
}

func (w *world) pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
	w.shards.SetTime(time.Now().UnixMicro())
}

type node struct {
	relays  []*relay.Relay
	cancel  context.CancelFunc
	running sync.WaitGroup
	dead    atomic.Bool
}

var errDead = errors.New("the node is dead")

func (w *world) start(i int) {
	ctx, cancel := context.WithCancel(context.Background())
	n := &node{cancel: cancel}
	w.nodes[i] = n
	for _, to := range w.receivers {
		send := func(_ context.Context, lines []byte) error {
			if n.dead.Load() {
				return errDead
			}
			return to.receive(lines)
		}
		for _, queue := range w.queues {
			r := relay.New(relay.Options{Queue: queue, To: to.to, Send: send, BatchBytesMax: batchBytesMax,
				Leads: func() bool { return w.leader.Load() == int32(i) }, Clock: clock.Real(),
				Logger: slog.New(slog.DiscardHandler)})
			n.relays = append(n.relays, r)
			n.running.Go(func() { r.Run(ctx) })
		}
	}
}

func (w *world) stop(i int) {
	w.nodes[i].cancel()
	w.nodes[i].running.Wait()
}

// replace kills a node for good, and starts one that knows nothing.
func (w *world) replace(i int) {
	w.nodes[i].dead.Store(true)
	w.stop(i)
	w.start(i)
}

// faultyStore fails a transaction after its function has run, before or after the commit.
type faultyStore struct {
	record.Store
	state *atomic.Int32
}

func (s faultyStore) Update(ctx context.Context, f func(record.Tx) error) error {
	state, broken := s.state.Load(), fault.New(fault.FailedPrecondition, "the tables are broken")
	err := s.Store.Update(ctx, func(tx record.Tx) error {
		if err := f(tx); err != nil || state != writesFail {
			return err
		}
		return broken
	})
	if err == nil && state == repliesAreLost {
		return broken
	}
	return err
}

func deleted(user grid.ID) string { return "deleted " + user.String() }

func purchased(transaction string, refunded bool, expires int64) string {
	return fmt.Sprint(transaction, " ", refunded, " ", expires)
}

// delete creates an account and deletes it.
func (w *world) delete(name string) (change string) {
	user := slottest.SignUp(w.T, w.calls, name).User
	slottest.Must(w.T, w.accounts.Delete(w.Context(), user))
	slottest.Equal(w.T, fault.CodeOf(w.accounts.Delete(w.Context(), user)), fault.NotFound)
	return deleted(user)
}

func (w *world) buy(transaction string) (change string) {
	slottest.Must(w.T, w.save(purchase.Purchase{Transaction: transaction}))
	return purchased(transaction, false, 0)
}

func (w *world) save(p purchase.Purchase) error {
	p.Product, p.Environment = "gems", purchase.Production
	_, err := call.Do(w.Context(), w.calls, grid.Caller{Server: true}, purchase.Record,
		&purchase.RecordRequest{Purchases: []purchase.Purchase{p}})
	return err
}

// stored describes the row of a purchase, or returns "" if there is none.
func (w *world) stored(p purchase.Purchase) (change string) {
	table := purchase.Purchases
	if p.Subscription {
		table = purchase.Subscriptions
	}
	rows, err := tables.GetMany(w.Context(), w.shards.Records(), table, []record.Value{record.String(p.Transaction)})
	slottest.Must(w.T, err)
	if rows[0] == nil {
		return ""
	}
	p, err = purchase.Exported(rows[0])
	slottest.Must(w.T, err)
	return purchased(p.Transaction, p.Refunded != 0, p.Expires)
}

// wantDelivered checks that each receiver has one event for each change, not counting repeats, and no other.
func (w *world) wantDelivered(changes ...string) {
	w.Helper()
	for _, r := range w.receivers {
		var got []string
		r.mu.Lock()
		for line := range maps.Values(r.lines) {
			_, change := r.parse([]byte(line))
			got = append(got, change)
		}
		r.mu.Unlock()
		slices.Sort(got)
		if want := slices.Sorted(slices.Values(changes)); !slices.Equal(got, want) {
			w.Fatalf("receiver %d has\n%q, want\n%q", r.to, got, want)
		}
	}
}

func (w *world) wantQueued(want int) {
	w.Helper()
	page, err := tables.Scan(w.Context(), w.shards.Records(), event.Table, record.Range{Limit: record.RowsMax})
	slottest.Must(w.T, err)
	synctest.Wait()
	if got := len(page.Rows) + int(w.shards.Sizes().Of("deletions").Count); got != want {
		w.Errorf("%d events are queued, want %d", got, want)
	}
}

type receiver struct {
	t        *testing.T
	to       event.Receivers
	requests atomic.Int64

	mu        sync.Mutex
	behaviour behaviour
	lines     map[string]string // by event id
	changes   []string          // in the order of arrival, with repeats
}

// behaviour decides what becomes of a batch. The nil behaviour accepts everything.
type behaviour func(changes []string) (stored bool, reply error)

func unavailable([]string) (bool, error)  { return false, errors.New("no connection") }
func losesReplies([]string) (bool, error) { return true, errors.New("timeout") }

type rejection struct{}

func (rejection) Error() string   { return "rejected" }
func (rejection) SplitAfter() int { return 5 }

func rejects(isBad func(change string) bool) behaviour {
	return func(changes []string) (bool, error) {
		if slices.ContainsFunc(changes, isBad) {
			return false, rejection{}
		}
		return true, nil
	}
}

func (r *receiver) set(b behaviour) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.behaviour = b
}

func (r *receiver) order() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.changes)
}

func (r *receiver) parse(line []byte) (id, change string) {
	var e struct {
		ID, Type string
		Data     struct {
			User, Transaction string
			Refunded          bool
			Expires           time.Time
		}
	}
	if err := json.Unmarshal(line, &e); err != nil {
		r.t.Errorf("%s: %v", line, err)
	}
	if e.Type == "account.deleted" {
		return e.ID, "deleted " + e.Data.User
	}
	return e.ID, purchased(e.Data.Transaction, e.Data.Refunded, max(0, e.Data.Expires.UnixMicro()))
}

func (r *receiver) receive(lines []byte) (reply error) {
	r.requests.Add(1)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(lines) > batchBytesMax {
		r.t.Errorf("a batch has %d bytes", len(lines))
	}
	var changes []string
	byID := map[string]string{}
	for line := range bytes.Lines(lines) {
		id, change := r.parse(line)
		if earlier, repeated := r.lines[id]; repeated && earlier != string(line) {
			r.t.Errorf("one id has two events:\n%s%s", earlier, line)
		}
		byID[id] = string(line)
		changes = append(changes, change)
	}
	stored := true
	if r.behaviour != nil {
		stored, reply = r.behaviour(changes)
	}
	if stored {
		maps.Copy(r.lines, byID)
		r.changes = append(r.changes, changes...)
	}
	return reply
}
