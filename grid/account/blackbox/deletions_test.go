package account_test

import (
	"context"
	"crypto/rand"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/recordtest/stores"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
)

// large is a fake chat archive whose DeleteUser blocks until the test releases it.
type large struct {
	grid.Archive
	begun, end chan struct{}
}

func (large) Sent(context.Context, grid.ID, []byte) ([]grid.ArchiveRow, []byte, error) {
	return nil, nil, nil
}

func (l large) DeleteUser(context.Context, grid.ID) error {
	l.begun <- struct{}{}
	<-l.end
	return nil
}

// TestSlowDeletions checks that an account deletion continues after its caller times out. It also checks the limit on
// concurrent deletions.
func TestSlowDeletions(t *testing.T) {
	tables, err := stores.New(slot.Tables()...)
	if err != nil {
		t.Fatal(err)
	}
	archive := large{begun: make(chan struct{}, 100), end: make(chan struct{})}
	calls := call.New(call.Options{Shards: slottest.New(), Ops: slot.Ops, Now: clock.Nanos(),
		Random:   func(b []byte) { rand.Read(b) },
		Services: grid.Services{Records: tables, Archive: archive}})
	remove := func(ctx context.Context, user byte) fault.Code {
		_, err := call.Do(ctx, calls, grid.Caller{User: grid.ID{user}}, account.Delete, &account.DeleteRequest{})
		return fault.CodeOf(err)
	}
	begun := byte(0)
	for code := fault.Unavailable; code == fault.Unavailable; {
		ctx, giveUp := context.WithCancel(t.Context())
		go func() { <-archive.begun; giveUp() }()
		begun++
		code = remove(ctx, begun)
		if code == fault.ResourceExhausted {
			archive.begun <- struct{}{}
		} else if code != fault.Unavailable {
			t.Fatalf("who gives up hears %v", code)
		}
	}
	if begun != 9 {
		t.Errorf("%d users are deleted at a time, want 8", begun-1)
	}
	close(archive.end)
	code := remove(t.Context(), 99)
	for ; code == fault.ResourceExhausted; code = remove(t.Context(), 99) {
		time.Sleep(time.Millisecond)
	}
	if code != fault.OK {
		t.Errorf("later: %v", code)
	}
}
