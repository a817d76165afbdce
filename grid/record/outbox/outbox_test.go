package outbox_test

import (
	"context"
	"encoding/binary"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// slots is a fake grid.Calls that records commands and can simulate unavailable slots.
type slots struct {
	grid.Calls
	drawn uint32
	err   error
	got   []string
}

func (s *slots) Random(b []byte) {
	s.drawn++
	binary.BigEndian.PutUint32(b, s.drawn)
}

func (s *slots) Repeat(_ context.Context, at grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	if s.err != nil {
		return nil, s.err
	}
	if at != grid.SlotOf([]byte("key")) || kind != 7 {
		return nil, errors.New("this is another command")
	}
	s.got = append(s.got, string(body))
	return nil, nil
}

// TestSent checks that commands reach their slot only after the transaction commits. It also checks that Sweep resends
// undelivered commands, and logs and drops commands that a slot rejects permanently.
func TestSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := memory.New(outbox.Table)
		if err != nil {
			t.Fatal(err)
		}
		to := new(slots)
		s := &grid.Services{Records: store, Calls: to, Clock: clock.Real()}
		send := func(text string, fail error) {
			t.Helper()
			err := outbox.Update(t.Context(), s, nil, func(tx *outbox.Tx) error {
				if err := tx.Send([]byte("key"), 7, []byte(text)); err != nil {
					return err
				}
				return fail
			})
			if err != fail {
				t.Fatal(err)
			}
		}
		var log strings.Builder
		sweep := func() error {
			return outbox.Sweep(t.Context(), s, slog.New(slog.NewTextHandler(&log, nil)))
		}
		left := func() (n int) {
			t.Helper()
			err := store.View(t.Context(), func(r record.Reader) error {
				page, err := r.Scan(outbox.Table, record.Range{Limit: 10})
				n = len(page.Rows)
				return err
			})
			if err != nil {
				t.Fatal(err)
			}
			return n
		}
		send("at once", nil)
		send("never", errors.New("the transaction failed"))
		to.err = &fault.Error{Code: fault.Unavailable, Retry: time.Second}
		send("late", nil)
		to.err = nil
		if err := sweep(); err != nil || len(to.got) != 1 { // the command is too recent to be resent
			t.Errorf("%v, there came %q", err, to.got)
		}
		time.Sleep(time.Minute)
		to.err = &fault.Error{Code: fault.Unavailable, Retry: time.Second}
		if sweep() == nil {
			t.Error("there is nothing to send again")
		}
		to.err = nil
		if err := sweep(); err != nil || len(to.got) != 2 || to.got[0] != "at once" || to.got[1] != "late" {
			t.Errorf("%v, there came %q", err, to.got)
		}
		to.err = fault.New(fault.NotFound, "it is gone")
		send("refused", nil)
		if left() != 1 || log.Len() > 0 {
			t.Errorf("%d commands are left, and the log has %q", left(), log.String())
		}
		time.Sleep(time.Minute)
		if err := sweep(); err != nil || left() != 0 || !strings.Contains(log.String(), "it is gone") {
			t.Errorf("%v, %d commands are left, and the log has %q", err, left(), log.String())
		}
	})
}

// slow simulates slots that delay every command.
type slow struct{ slots }

func (*slow) Repeat(ctx context.Context, _ grid.Slot, _ grid.Kind, _ []byte) ([]byte, error) {
	time.Sleep(time.Millisecond)
	return nil, ctx.Err()
}

// TestManySent checks that Update delivers commands for 10,000 group members before it returns.
func TestManySent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := memory.New(outbox.Table)
		if err != nil {
			t.Fatal(err)
		}
		s := &grid.Services{Records: store, Calls: new(slow), Clock: clock.Real()}
		err = outbox.Update(t.Context(), s, nil, func(tx *outbox.Tx) error {
			for i := range uint32(10_000) {
				if err := tx.Send(binary.BigEndian.AppendUint32(nil, i), 7, nil); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		err = store.View(t.Context(), func(r record.Reader) error {
			page, err := r.Scan(outbox.Table, record.Range{Limit: 1})
			if len(page.Rows) > 0 {
				t.Error("some commands are left")
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	})
}

// slowSlots records arrival times and delays commands of kind 1.
type slowSlots struct {
	slots
	takes   time.Duration
	arrived [3]time.Time
}

func (s *slowSlots) Repeat(_ context.Context, _ grid.Slot, kind grid.Kind, _ []byte) ([]byte, error) {
	if kind == 1 {
		time.Sleep(s.takes)
	}
	s.arrived[kind] = time.Now()
	return nil, nil
}

// TestSentLast checks that a SendLast command waits for the transaction's other commands, up to a timeout.
func TestSentLast(t *testing.T) {
	for takes, want := range map[time.Duration]time.Duration{time.Millisecond: time.Millisecond,
		3 * time.Second: 250 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			store, err := memory.New(outbox.Table)
			if err != nil {
				t.Fatal(err)
			}
			to, begin := &slowSlots{takes: takes}, time.Now()
			s := &grid.Services{Records: store, Calls: to, Clock: clock.Real()}
			err = outbox.Update(t.Context(), s, nil, func(tx *outbox.Tx) error {
				return errors.Join(tx.SendLast([]byte("a"), 2, nil), tx.Send([]byte("b"), 1, nil))
			})
			if got := to.arrived[2].Sub(begin); err != nil || got != want {
				t.Errorf("behind one that takes %v it arrives after %v: %v", takes, got, err)
			}
		})
	}
}
