package job

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

const kindReceipt grid.Kind = 0x0199

// receipts is an outbox that lists the subjects of the receipts that it is given.
type receipts []string

func (r *receipts) Send(to grid.Slot, kind grid.Kind, body []byte) {
	if j, err := ReadReceipt(body); err == nil && kind == kindReceipt && to == grid.SlotOf(j.Subject) {
		*r = append(*r, j.Subject)
	}
}

func TestReceiptOnlyAfterSuccessOrDiscard(t *testing.T) {
	s, sent := New(), new(receipts)
	now := &grid.Turn{Stamp: claimedAt, FeatureLevel: receiptLevel, Outbox: sent}
	expect := func(want ...string) {
		t.Helper()
		s = gridtest.Recode(t, Decode, s)
		if !slices.Equal(*sent, want) {
			t.Fatalf("receipts for %q, want %q", *sent, want)
		}
	}
	_ = s.setPlan(now, Plan{Version: 1, Handlers: []string{BoardReset}})
	for _, j := range []Job{{BoardReset, "fails", 5, ""}, {BoardReset, "pays", 5, ""},
		{TournamentEnd, "unhandled", 5, ""}} {
		_ = s.enqueueWithReceipt(now, addWithReceiptCommand{j.Handler, j.Subject, j.At, uint64(kindReceipt)})
	}
	expect("unhandled")

	c, _ := s.claim(now, claimCommand{version: 1})
	failing, _ := s.byID.Get(c.id)
	failing.failures = AttemptsMax - 1
	_ = s.end(now, endCommand{leaseID: leaseID{c.id, c.stamp}, failed: true})
	unsettled := jobID{c.id}
	expect("unhandled")

	lost, _ := s.claim(now, claimCommand{version: 1})
	now.Stamp += lease.Microseconds()
	c, _ = s.claim(now, claimCommand{version: 1})
	_ = s.end(now, endCommand{leaseID: leaseID{lost.id, lost.stamp}})
	expect("unhandled")
	for range 2 {
		_ = s.end(now, endCommand{leaseID: leaseID{c.id, c.stamp}})
		expect("unhandled", "pays")
	}
	_ = s.discard(now, unsettled)
	expect("unhandled", "pays", "fails")
}
