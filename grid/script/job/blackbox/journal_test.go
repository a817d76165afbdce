package job_test

import (
	"context"
	"errors"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// purse is one player's wallet, as a function with a journal sees it.
type purse struct {
	*testing.T
	calls   *call.Client
	user    grid.ID
	journal job.Journal
}

func newPurse(t *testing.T) *purse {
	p := &purse{T: t, calls: slottest.New().Client()}
	p.user = slottest.SignUp(t, p.calls, "ada").User
	p.journal = job.Journal{ID: grid.ID{1}, Store: func([]byte) error { return nil },
		IsOwner: func() bool { return true }}
	return p
}

func (p *purse) run(do func(context.Context) error) error {
	return job.Runner{Calls: p.calls, Clock: clock.Real()}.Run(p.Context(), &p.journal, 1, do)
}

func (p *purse) add(ctx context.Context, coins int64) error {
	_, err := call.Do(ctx, job.WithHistory(p.calls), grid.Caller{Server: true}, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: p.user, Amounts: wallet.Amounts{"coins": coins}}}})
	return err
}

func (p *purse) coins(ctx context.Context) int64 {
	r, err := call.Do(ctx, job.WithHistory(p.calls), grid.Caller{Server: true}, wallet.Get,
		&wallet.GetRequest{User: p.user})
	slottest.Must(p.T, err)
	return r.Amounts["coins"]
}

func TestJournalRepeatsOnlyWhatFollowsItsLastEffect(t *testing.T) {
	p := newPurse(t)
	var statements int
	var before, after int64
	function := func(ctx context.Context) error {
		before = p.coins(ctx)
		slottest.Must(t, p.add(ctx, 1))
		_, _ = job.CallOutside(ctx, "sql", func() ([]byte, error) {
			statements++
			return nil, nil
		})
		after = p.coins(ctx)
		return p.add(ctx, -10)
	}
	for range 3 {
		if err := p.run(function); err == nil || errors.Is(err, job.ErrInterrupted) {
			t.Fatalf("without coins, the result is %v", err)
		}
	}
	slottest.Must(t, p.add(t.Context(), 100))
	slottest.Must(t, p.run(function))
	slottest.Equal(t, [4]int64{before, after, int64(statements), p.coins(t.Context())}, [4]int64{0, 101, 1, 91})
}

// A crash can leave any prefix of the entries that were being stored, and then their write was not sent.
func TestJournalIgnoresAnIncompleteEntry(t *testing.T) {
	for cut, isWhole := 0, false; !isWhole; cut++ {
		p := newPurse(t)
		function := func(ctx context.Context) error {
			_ = p.add(ctx, 1) // a script may catch the error
			return nil
		}
		var stored []byte
		accept := p.journal.Store
		p.journal.Store = func(added []byte) error {
			stored = added[:cut]
			isWhole = cut == len(added)
			return errors.New("the node has crashed")
		}
		if err := p.run(function); !errors.Is(err, job.ErrInterrupted) || p.coins(t.Context()) != 0 {
			t.Fatalf("without a stored history, the result is %v", err)
		}
		p.journal.Entries = stored
		p.journal.Store = accept
		slottest.Must(t, p.run(function))
		slottest.Must(t, p.run(function))
		slottest.Equal(t, p.coins(t.Context()), 1)
	}
}

func TestFullJournalFailsOnlyTheWrite(t *testing.T) {
	p := newPurse(t)
	p.journal.Store = func([]byte) error { return fault.New(fault.OutOfRange, "it is full") }
	err := p.run(func(ctx context.Context) error { return p.add(ctx, 1) })
	if fault.CodeOf(err) != fault.OutOfRange || errors.Is(err, job.ErrInterrupted) {
		t.Errorf("got %v", err)
	}
}

// cancelledReads fails each read, as a store does whose caller has given up.
type cancelledReads struct{ *call.Client }

func (cancelledReads) Call(context.Context, grid.Caller, grid.Kind, grid.Request) ([]byte, error) {
	return nil, fault.New(fault.Cancelled, "the read was cancelled")
}

func TestJournalForgetsErrorsAfterAnInterruption(t *testing.T) {
	p := newPurse(t)
	running, interrupt := context.WithCancel(t.Context())
	runner := job.Runner{Calls: cancelledReads{p.calls}, Clock: clock.Real()}
	read := func(ctx context.Context) error {
		interrupt()
		_, err := call.Do(ctx, job.WithHistory(p.calls), grid.Caller{Server: true}, wallet.Get,
			&wallet.GetRequest{User: p.user})
		return err
	}
	if err := runner.Run(running, &p.journal, 1, read); !errors.Is(err, job.ErrInterrupted) {
		t.Fatalf("got %v", err)
	}
	slottest.Must(t, p.run(read))
}
