package commit

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"runtime/debug"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/steplog"
)

var errFault = &fault.Error{Code: fault.Internal,
	Message: "internal server error; nothing was changed; see the server's log"}

// group is a batch of writes that share a transaction. It belongs to one goroutine.
type group struct {
	committer *committer
	requests  []*request
	now       int64
	began     int64 // when the group was taken from the queue, in µs
	left      int   // how many of those writes are unanswered

	out  []byte // the encoded result of each write, concatenated
	ends []int
	rows rows
	read prefetch

	accounts accounts

	// broken is the error of a write that failed after making changes. Such a failure aborts the
	// whole transaction.
	broken error
	// failed is the error of a write that aborted its transaction even when run alone. The next
	// transaction stores this error as the write's result, and does not execute the write again.
	failed error

	outcomes map[*client]*grid.Outcomes // the results to deliver
}

// serve executes a batch of writes and sends each write's result to its client.
func (g *group) serve(requests []*request) {
	if len(requests) == 0 {
		return
	}
	g.requests, g.failed, g.broken = requests, nil, nil
	began := g.committer.options.Clock.Micros()
	err := g.commit()
	if half := len(requests) / 2; err == errWide {
		g.serve(requests[:half])
		g.serve(requests[half:])
		return
	}
	broken := g.broken != nil && errors.Is(err, g.broken) // and not by a failure of the store
	if at := len(g.ends); broken && len(requests) > 1 {
		g.serve(requests[:at])
		g.serve(requests[at : at+1])
		g.serve(requests[at+1:])
		return
	}
	if broken {
		g.failed = g.broken
		err = g.commit()
	}
	g.answer(began, err)
}

func (g *group) commit() error {
	for g.accounts = (accounts{}); ; g.accounts.refuted = false {
		g.now = g.committer.options.Clock.Micros()
		err := g.committer.options.Records.Update(context.Background(), g.do)
		if err == nil && g.committer.noteCommit(g.now) {
			g.committer.expireClients(g.rows.renewed, g.now)
		}
		if g.accounts.open() {
			g.lookUp()
		} else if !g.accounts.refuted {
			return err
		}
	}
}

// do executes the batch of writes in the transaction tx. The store may call it again if the
// transaction is retried.
func (g *group) do(tx record.Tx) error {
	g.out, g.ends, g.broken, g.accounts.refuted = g.out[:0], g.ends[:0], nil, false
	if err := g.load(tx); err != nil {
		return err
	}
	x := trackedTx{Tx: tx, read: &g.read, accounts: &g.accounts}
	for i, r := range g.requests {
		if prior, err := g.rows.admit(i, r, g.out); err != nil {
			g.out = g.appendError(g.out, err)
		} else if prior != nil {
			g.out = append(g.out, prior...)
		} else if err := g.execute(&x, i); err != nil {
			g.broken = err
			return err
		}
		g.ends = append(g.ends, len(g.out))
	}
	if !g.confirm() {
		return errLookUp
	}
	return g.rows.store(tx, g.now, g.out)
}

// load reads the stored results of the clients' earlier writes, to detect retries. It also
// prefetches the rows that the batch's writes will read.
func (g *group) load(tx record.Tx) error {
	g.rows.begin(g.requests)
	running := g.requests
	if g.failed != nil {
		running = nil
	}
	g.read.begin(g.now, running)
	database, is := tx.(record.Prefetcher)
	if !is {
		return cmp.Or(g.rows.load(tx), g.read.load(tx))
	}
	if len(running) == 1 && running[0].plan.Appends && database.CanAppend() {
		g.read.appender = database
		return nil
	}
	for _, key := range g.rows.keys {
		g.read.plan.Get(Outcomes, key...)
	}
	if err := g.read.fetch(tx, database, running); err != nil {
		return err
	}
	return g.rows.load(tx)
}

// execute runs write i of the batch and records the write's result. A returned error aborts the
// transaction.
func (g *group) execute(x *trackedTx, i int) error {
	r := g.requests[i]
	from, out, err := len(g.out), g.out, g.failed
	x.touched = false
	x.step = r.id
	x.logged = steplog.Entry{}
	if err == nil {
		out, err = g.call(x, r, append(g.out, byte(fault.OK)))
	}
	if err == nil && x.step.Owner != (grid.ID{}) {
		x.logged.Owner = x.step.Owner
		x.logged.At = g.now
		x.logged.Step = x.step.Client
		err = steplog.Put(x, &x.logged)
	}
	if r.function != nil {
		r.function.err = err
	}
	if err != nil {
		if x.touched {
			return err
		}
		out = g.appendError(g.out, err)
	}
	g.out = out
	// Store the write's result for retries. Do not store a retryable error, or every retry would
	// get that same error.
	if err == nil || fault.Of(err).Retry == 0 {
		g.rows.keep(r, i, from, len(g.out))
	}
	return nil
}

// call calls a write's function or op.Commit. It logs a panic with its stack and returns a generic
// error.
func (g *group) call(x *trackedTx, r *request, out []byte) (_ []byte, err error) {
	name := ""
	defer func() {
		if cause := recover(); cause != nil {
			g.committer.options.Logger.Error("panic while writing to the record tables",
				"request", name, "fault", cause, "stack", string(debug.Stack()))
			err = errFault
		}
	}()
	if r.function != nil {
		return out, r.function.call(x)
	}
	name = r.op.Name
	return r.op.Commit(x, g.now, r.body, out)
}

// appendError encodes a write's error.
func (g *group) appendError(out []byte, err error) []byte {
	if failed := g.committer.options.Failed; failed != nil {
		failed(err)
	}
	e := fault.Of(err)
	return e.Append(append(out, byte(e.Code)))
}

// answer sends each client the results of its writes in this batch. If err is not nil, every write
// fails with it.
func (g *group) answer(began int64, err error) {
	if err != nil {
		err = fault.Of(err)
	}
	took := g.committer.options.Clock.Micros() - began
	if g.outcomes == nil {
		g.outcomes = map[*client]*grid.Outcomes{}
	}
	for i, r := range g.requests {
		if r.function != nil {
			continue
		}
		o := g.outcomes[r.client]
		if o == nil {
			o = &grid.Outcomes{Err: err, Steps: grid.Steps{
				Queue: uint32(began - r.came), Commit: uint32(took)}}
			g.outcomes[r.client] = o
		}
		if o.Refs = append(o.Refs, r.ref); err == nil {
			from := 0
			if i > 0 {
				from = g.ends[i-1]
			}
			o.Bytes = append(o.Bytes, g.out[from:g.ends[i]]...)
			o.Ends = append(o.Ends, uint32(len(o.Bytes)))
		}
	}
	g.finish(g.requests, err, began+took)
	for k, o := range g.outcomes {
		k.deliver(o)
	}
	clear(g.outcomes)
	for _, r := range g.requests {
		if f := r.function; f != nil {
			f.done <- cmp.Or(err, f.err)
		}
	}
	if cap(g.out) > keptBytesMax {
		g.out = nil
	}
}

// trackedTx wraps a transaction to serve reads from prefetched rows. It also tracks whether the
// current write has modified the transaction or made a call that failed. If so, an error from that
// write requires rolling back the whole transaction.
type trackedTx struct {
	record.Tx
	read     *prefetch
	accounts *accounts
	touched  bool

	step   grid.RequestID // of the running write
	logged steplog.Entry  // what that has paid, if it has an owner
}

// NotePayment adds a change of a wallet to the log of the step that makes it, if any.
func (x *trackedTx) NotePayment(function string, user grid.ID, amounts map[string]int64) {
	if x.step.Owner == (grid.ID{}) {
		return
	}
	x.logged.Function = function
	for _, currency := range slices.Sorted(maps.Keys(amounts)) {
		x.logged.Payments = append(x.logged.Payments,
			steplog.Payment{User: user, Currency: currency, Amount: amounts[currency]})
	}
}

// Events returns the transaction's event batch and implements event.Carrier. Calling it counts as
// modifying the transaction, because events cannot be undone.
func (x *trackedTx) Events() *event.Batch {
	b := event.Of(x.Tx)
	x.touched = x.touched || b != nil
	return b
}

func (x *trackedTx) note(err error) { x.touched = x.touched || err != nil }

func (x *trackedTx) Get(t *record.Table, key ...record.Value) (*record.Row, error) {
	if row, known := x.read.find(t, key); known {
		return row, nil
	}
	row, err := x.Tx.Get(t, key...)
	x.note(err)
	return row, err
}

func (x *trackedTx) GetMany(t *record.Table, keys ...[]record.Value) ([]*record.Row, error) {
	rows := make([]*record.Row, len(keys))
	for i, key := range keys {
		row, known := x.read.find(t, key)
		if !known {
			rows, err := x.Tx.GetMany(t, keys...)
			x.note(err)
			return rows, err
		}
		rows[i] = row
	}
	return rows, nil
}

func (x *trackedTx) Scan(t *record.Table, r record.Range) (record.Page, error) {
	page, err := x.Tx.Scan(t, r)
	x.note(err)
	return page, err
}

func (x *trackedTx) Put(t *record.Table, r *record.Row) error {
	x.touched = true
	x.read.forget(t, r.Key)
	return x.Tx.Put(t, r)
}

func (x *trackedTx) CanAppend() bool { return x.read.appender != nil && !x.touched }

func (x *trackedTx) Append(a *record.Append) error {
	x.touched = true
	return x.read.appender.Append(a)
}

func (x *trackedTx) Delete(t *record.Table, key ...record.Value) error {
	x.touched = true
	x.read.forget(t, key)
	return x.Tx.Delete(t, key...)
}
