package commit_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// accounts is the table that the test operations write to.
var accounts = &record.Table{
	Name: "accounts", Key: []record.Column{{Name: "name", Type: record.TypeString}},
	Columns: []record.Column{{Name: "coins", Type: record.TypeInt}},
}

const (
	kindAdd  grid.Kind = 0x7001
	kindFree grid.Kind = 0x7002
	kindSlot grid.Kind = 0x7003 // an ordinary slot command, not a record write
)

// Adding one of these special coin amounts makes the test operation fail.
const (
	failsLate = 1000 + iota // fails after modifying the transaction
	faults
	asksAgain
)

var (
	errPoor  = fault.New(fault.FailedPrecondition, "there are not so many coins")
	errLate  = fault.New(fault.Aborted, "changed its mind")
	errAgain = &fault.Error{Code: fault.Unavailable, Retry: 1, Message: "retry"}
)

// add is a grid.Commit that adds coins to an account and replies with the new balance. The body is [name, amount].
func add(tx record.Tx, _ int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	in.Fields(2)
	name := record.String(string(in.String()))
	amount, coins := in.Int(), int64(0)
	row, err := tx.Get(accounts, name)
	if err != nil {
		return out, err
	}
	if row != nil {
		coins = row.Columns[0].Int()
	}
	switch {
	case amount == asksAgain:
		return out, errAgain
	case amount == faults:
		panic("planted in a commit")
	case coins+amount < 0:
		return out, errPoor
	}
	err = tx.Put(accounts,
		&record.Row{Key: []record.Value{name}, Columns: []record.Value{record.Int(coins + amount)}})
	if err == nil && amount == failsLate {
		err = errLate
	}
	return pack.AppendInt(pack.AppendArray(out, 1), coins+amount), err
}

func addBody(name string, amount int64) []byte {
	return pack.AppendInt(pack.AppendString(pack.AppendArray(nil, 2), name), amount)
}

// slots is a fake grid.Shards that counts the writes that are not for record tables.
type slots struct {
	grid.Shards
	took int
}

type slotClient struct {
	grid.ShardClient
	slots *slots
}

func (s *slots) Open(grid.Deliver) grid.ShardClient { return slotClient{nil, s} }

func (c slotClient) Write(grid.Slot, grid.Kind, grid.RequestID, []byte, grid.Ref) error {
	c.slots.took++
	return nil
}
func (slotClient) Flush() {}

// world is a restartable test server for the accounts table.
type world struct {
	store record.Store
	now   int64
	gate  gate.Gate
	slots slots

	client   grid.ShardClient
	outcomes chan *grid.Outcomes
}

func (w *world) Micros() int64 { return w.now }

// failer is a *testing.T or a *rapid.T.
type failer interface{ Fatal(...any) }

// clockOf is a clock.Clock that returns the test server's simulated time.
type clockOf struct{ *world }

func (clockOf) AfterFunc(d time.Duration, _ func()) clock.Timer { return time.AfterFunc(d, func() {}) }

func newWorld(t failer) *world {
	store, err := stores.New(append([]*record.Table{accounts}, commit.Tables...)...)
	if err != nil {
		t.Fatal(err)
	}
	w := &world{store: store, now: 1_700_000_000_000_000}
	w.start()
	return w
}

func (w *world) start() {
	w.outcomes = make(chan *grid.Outcomes, 1000)
	op := grid.Op{Kind: kindAdd, Name: "add", Write: true}.CommittedBy(nil, add)
	free := grid.Op{Kind: kindFree, Name: "free", Write: true, Frees: true}.CommittedBy(nil, add)
	s := commit.Over(&w.slots, commit.Options{Ops: []grid.Op{op, free, {Kind: kindSlot}},
		Records: w.store, Clock: clockOf{w}, Gate: &w.gate})
	w.client = s.Open(func(o *grid.Outcomes) { w.outcomes <- o })
}

// answers waits for the outcomes of n writes, and checks that they arrive in the order of the writes.
func (w *world) answers(t failer, n int) (all []string) {
	w.client.Flush()
	for len(all) < n {
		o := <-w.outcomes
		for i, ref := range o.Refs {
			if int(ref.ID) != len(all) {
				t.Fatal("out of order: ", ref.ID, " is outcome ", len(all))
			}
			all = append(all, textOf(o, i))
		}
	}
	return all
}

func textOf(o *grid.Outcomes, i int) string {
	if o.Err != nil {
		return o.Err.Error()
	}
	status, body := o.Body(i)
	in := pack.NewCursor(body)
	if status != byte(fault.OK) {
		e, err := fault.Decode(&in)
		if err != nil {
			return err.Error()
		}
		return e.Message
	}
	in.Fields(1)
	return fmt.Sprint(in.Int())
}

// sent is a write that a client has sent, and the answer that it got.
type sent struct {
	id     grid.RequestID
	name   string
	amount int64
	answer string
}

// player simulates a client that numbers its writes.
type player struct {
	id        grid.ID
	low, next uint64
	sent      []sent // the writes that the client may still retry
}

// TestOnce checks that a retried write executes only once and gets its original reply. This must hold however writes
// are batched, and across restarts.
func TestOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t)
		coins := map[string]int64{}
		players := []*player{{id: grid.ID{1}, low: 1, next: 1}, {id: grid.ID{2}, low: 1, next: 1}, {}}
		for range rapid.IntRange(1, 12).Draw(t, "rounds") {
			if rapid.IntRange(0, 4).Draw(t, "restart") == 0 {
				w.start()
			}
			w.now += rapid.Int64Range(0, 40e6).Draw(t, "µs")
			var want []string
			for range rapid.IntRange(1, 8).Draw(t, "writes") {
				p := rapid.SampledFrom(players).Draw(t, "player")
				x := p.draw(t)
				if x.answer == "" || x.answer == errAgain.Message {
					x.answer = expect(coins, x)
					p.keep(x)
				}
				x.id.Low = p.low
				err := w.client.Write(0, kindAdd, x.id, addBody(x.name, x.amount), grid.Ref{ID: uint32(len(want))})
				if err != nil {
					t.Fatal(err)
				}
				want = append(want, x.answer)
			}
			if got := w.answers(t, len(want)); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("answered %q, want %q", got, want)
			}
		}
	})
}

// draw randomly generates a new write or picks an earlier write to retry.
func (p *player) draw(t *rapid.T) sent {
	if len(p.sent) > 0 && rapid.Bool().Draw(t, "again") {
		return rapid.SampledFrom(p.sent).Draw(t, "which")
	}
	x := sent{name: rapid.SampledFrom([]string{"a", "b"}).Draw(t, "account"),
		amount: rapid.OneOf(rapid.Int64Range(-9, 9), rapid.Int64Range(failsLate, asksAgain)).Draw(t, "amount")}
	if p.id == (grid.ID{}) { // this player sends no request ids and never retries
		return x
	}
	if p.next-p.low == grid.RequestsMax || rapid.IntRange(0, 3).Draw(t, "answered") == 0 {
		p.low, p.sent = p.next, nil
	}
	x.id = grid.RequestID{Client: p.id, Seq: p.next, Mark: uint32(p.next)}
	p.next++
	return x
}

// keep records the reply that the player received.
func (p *player) keep(x sent) {
	for i := range p.sent {
		if p.sent[i].id.Seq == x.id.Seq {
			p.sent[i] = x
			return
		}
	}
	if x.id.Seq > 0 {
		p.sent = append(p.sent, x)
	}
}

// expect applies a write to the model's balances and returns the expected reply.
func expect(coins map[string]int64, x sent) string {
	switch {
	case x.amount == failsLate:
		return errLate.Message
	case x.amount == faults:
		return "internal server error; nothing was changed; see the server's log"
	case x.amount == asksAgain:
		return errAgain.Message
	case coins[x.name]+x.amount < 0:
		return errPoor.Message
	}
	coins[x.name] += x.amount
	return fmt.Sprint(coins[x.name])
}

// TestNumbers checks that a write is rejected if the client has already given up on its sequence number, or has used
// that number for a different write.
func TestNumbers(t *testing.T) {
	w := newWorld(t)
	for _, c := range []struct {
		seq, low uint64
		mark     uint32
		want     string
	}{
		{5, 5, 1, "1"}, {5, 5, 1, "1"}, {5, 5, 2, "was used for another request"}, {7, 6, 1, "2"},
		{5, 5, 1, "was answered or given up"}, {6, 6, 1, "3"}, {7, 6, 1, "2"},
	} {
		id := grid.RequestID{Client: grid.ID{1}, Seq: c.seq, Low: c.low, Mark: c.mark}
		if err := w.client.Write(0, kindAdd, id, addBody("a", 1), grid.Ref{}); err != nil {
			t.Fatal(err)
		}
		if got := w.answers(t, 1)[0]; !strings.Contains(got, c.want) {
			t.Errorf("number %d from %d on: %q, want %q", c.seq, c.low, got, c.want)
		}
	}
}

// TestClientsExpire checks that writes by new clients trigger the deletion of inactive clients' stored write results.
func TestClientsExpire(t *testing.T) {
	w := newWorld(t)
	seq := uint64(0)
	write := func(client byte) {
		seq++
		id := grid.RequestID{Client: grid.ID{client}, Seq: seq, Low: seq}
		if err := w.client.Write(0, kindAdd, id, addBody("a", 1), grid.Ref{}); err != nil {
			t.Fatal(err)
		}
		w.answers(t, 1)
	}
	rows := func() (counts [2]int) {
		err := w.store.View(t.Context(), func(r record.Reader) error {
			for i, table := range commit.Tables {
				page, err := r.Scan(table, record.Range{Limit: record.RowsMax})
				if err != nil {
					return err
				}
				counts[i] = len(page.Rows)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return counts
	}
	for i := range 65 {
		write(byte(i))
	}
	w.now += 11 * 60 * 1e6
	write(0) // client 0 writes again, so it must not expire
	if n := rows(); n != [2]int{65, 65} {
		t.Errorf("%d clients after one period", n)
	}
	w.now += 10 * 60 * 1e6
	for i := range 32 {
		write(byte(100 + i))
	}
	if n := rows(); n != [2]int{97, 97} {
		t.Errorf("%d clients just after a silence, when retries may still come", n)
	}
	w.now += 60 * 1e6
	for i := range 32 {
		write(byte(200 + i))
	}
	// A database deletes 64 at a time, in the background.
	for end := time.Now().Add(time.Minute); rows()[0] > 65 && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
	if n := rows(); n != [2]int{65, 65} {
		t.Errorf("%d clients, want only clients from the last two periods", n)
	}
}

// TestGate checks that a node low on disk rejects record writes, as it does slot writes.
func TestGate(t *testing.T) {
	w := newWorld(t)
	w.gate.Close(gate.DiskLow, fault.New(fault.ResourceExhausted, "full"))
	write := func(k grid.Kind) error {
		return w.client.Write(0, k, grid.RequestID{}, addBody("a", 1), grid.Ref{})
	}
	if err := write(kindAdd); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("a full disk takes what grows: %v", err)
	}
	if err := write(kindFree); err != nil {
		t.Error(err)
	}
	if got := w.answers(t, 1); got[0] != "1" {
		t.Errorf("what frees space: %v", got)
	}
	if err := write(kindSlot); err != nil || w.slots.took != 1 {
		t.Errorf("the slots' own commands: %v, %d", err, w.slots.took)
	}
}

// TestQueue checks that the queue is bounded and that every accepted write executes.
// TestHugeWrite checks that a write larger than the queue is admitted, and leaves room for others.
func TestHugeWrite(t *testing.T) {
	w := newWorld(t)
	for i, name := range []string{strings.Repeat("a", commit.QueueBytesMax+1), "b"} {
		if err := w.client.Write(0, kindAdd, grid.RequestID{}, addBody(name, 1), grid.Ref{ID: uint32(i)}); err != nil {
			t.Fatal(err)
		}
	}
	w.answers(t, 2)
}

func TestQueue(t *testing.T) {
	w := newWorld(t)
	large, n := addBody(strings.Repeat("a", 1<<20), 1), 0
	for ; ; n++ {
		err := w.client.Write(0, kindAdd, grid.RequestID{}, large, grid.Ref{ID: uint32(n)})
		if err != nil {
			if e := fault.Of(err); e.Code != fault.ResourceExhausted || e.Retry == 0 || e.Unknown {
				t.Error(err)
			}
			break
		}
	}
	if most := commit.QueueBytesMax >> 20; n != most-1 && n != most {
		t.Errorf("%d writes of 1 MiB wait", n)
	}
	w.answers(t, n)
}
