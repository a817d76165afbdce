package slottest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
)

// archive is an empty grid.Archive that records its writes.
type archive struct {
	rows   []grid.ArchiveRow
	erased []grid.ID
	err    error
}

func (a *archive) Store(rows []grid.ArchiveRow) error {
	a.rows = append(a.rows, rows...)
	return a.err
}

func (a *archive) DeleteUser(_ context.Context, user grid.ID) error {
	a.erased = append(a.erased, user)
	return a.err
}

func (*archive) Read(string, grid.ArchiveRange, func(uint64, []byte) bool) error { return nil }

func (*archive) Sent(context.Context, grid.ID, []byte) ([]grid.ArchiveRow, []byte, error) {
	return nil, nil, nil
}

func (w *world) redo(r slot.Redo, to *archive) error {
	return r.Write(w.t.Context(), &grid.Services{Calls: w.calls, Archive: to, Records: w.Records(),
		FeatureLevel: w.Level, Clock: w.Clock()})
}

func TestRedoRepeatsDeletions(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	user := w.login(1).User
	home, digest := grid.SlotOf(user[:]), grid.ID{}
	since := func(d time.Duration) slot.Redo {
		return gridtest.Recode(t, slot.Decode, w.Slots()[home]).Redo(micros(d))
	}
	erases := func(r slot.Redo, want ...grid.ID) {
		t.Helper()
		var a archive
		Must(t, w.redo(r, &a))
		Equal(t, fmt.Sprint(a.erased), fmt.Sprint(want))
	}
	prune := func(at time.Duration) { // used credentials share the table, and each one prunes it
		for w.calls.Random(digest[:]); grid.SlotOf(digest[:]) != home; {
			w.calls.Random(digest[:])
		}
		w.goTo(at)
		Must(t, w.accounts.Spend(ctx, account.SingleUse{Digest: digest, Life: day}))
	}
	restore := func() { Must(t, w.accounts.Restore(ctx, user, "ann", device(1), account.Sanctions{}, "")) }

	w.SetLevel(4)
	Must(t, w.accounts.Delete(ctx, user))
	erases(since(-day))
	w.SetLevel(5)
	restore()
	w.goTo(jump)
	Must(t, w.accounts.Delete(ctx, user))
	w.rewind()
	stale := since(0)
	erases(stale, user)
	restore()
	erases(since(0))
	erases(stale) // as on a replica that has not applied the restore

	w.goTo(jump + 10*day)
	Must(t, w.accounts.Delete(ctx, user))
	prune(jump + 44*day) // past the expiry of the earlier deletion
	erases(since(jump+9*day), user)
	erases(since(jump + 11*day))
	prune(jump + 46*day)
	erases(since(0))
}

func TestRedoStoresEditedMessages(t *testing.T) {
	var a archive
	w := newWorld(t, func(s *grid.Services) { s.Archive = &a })
	c := w.connect(1)
	c.Server = true
	for range 2 {
		do(w, c, chat.Send, &chat.SendRequest{Key: room, Content: "{}"})
	}
	do(w, c, chat.Update, &chat.UpdateRequest{Key: room, Seq: 1, Content: `{"edited":1}`})
	home := grid.SlotOf(room)
	_, done := w.Slots()[home].Backlog(1 << 20)
	for _, d := range done {
		w.Apply(&slot.Command{Slot: home, Kind: d.Kind, Body: d.Body})
	}
	Equal(t, w.Slots()[home].Pending(), false)
	r := w.Slots()[home].Redo(0)
	Must(t, w.redo(r, &a))
	Equal(t, len(a.rows), 2)
	x := a.rows[0]
	if x.Key != room || x.Seq != 1 || x.Revision == 0 || !strings.Contains(string(x.Message), "edited") {
		t.Errorf("the edited message is stored as %+v", x)
	}
	a.err = errors.New("unavailable")
	Equal(t, errors.Is(w.redo(r, &a), a.err), true)
}
