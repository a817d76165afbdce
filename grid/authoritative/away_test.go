package authoritative_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// resumablePlayer returns a player in the match, whose session can be resumed.
func (w *world) resumablePlayer(name string, id grid.ID) grid.Caller {
	c := grid.Caller{User: grid.UserID("test", name), Username: name,
		Origin: grid.OriginOf(2, 1), Conn: 7}
	in := pack.NewCursor(w.shards.Command(w, grid.SlotOf(c.User[:]), session.KindOpen,
		&session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn, Secret: session.Secret{1}}))
	opened, _ := session.DecodeOpenReply(&in)
	c.Session = opened.Session
	if _, err := w.join(c, id, "please"); err != nil {
		w.Fatal(err)
	}
	w.lead(1)
	return c
}

func (w *world) endingOf(c grid.Caller, id grid.ID) string {
	r, _ := call.Do(w.Context(), w.calls, c, session.GetEnding, &session.EndingRequest{Key: string(match.Key(id))})
	return r.Reason
}

func TestUnseatedPlayerReturnsAfterAMove(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("saved")
		ann := w.resumablePlayer("ann", id)
		slot := grid.SlotOf(ann.User[:])
		wantSize := func(want int) {
			w.Helper()
			w.lead(w.leader.Load())
			time.Sleep(grid.PlaceHeld + time.Second)
			e, err := call.Do(w.Context(), w.calls, ann, authoritative.Get, &authoritative.GetRequest{ID: id})
			if e.Size != want || err != nil {
				w.Errorf("the match has %d players (%v), want %d", e.Size, err, want)
			}
		}
		w.shards.Command(w, slot, session.KindDetach,
			&session.DetachRequest{User: ann.User, Origin: ann.Origin, Conn: ann.Conn, Grace: 60e6})
		wantSize(1)
		_, _ = w.join(w.player("eve"), id, "wrong")
		w.lead(2)
		wantSize(0)
		w.shards.Command(w, slot, session.KindResume, &session.ResumeRequest{User: ann.User, Session: ann.Session,
			Origin: ann.Origin, Conn: 9, Secret: session.Secret{1}, Next: session.Secret{1}})
		wantSize(1) // this needs her password
	})
}

func TestEndingDuringATakeover(t *testing.T) {
	for command, want := range map[string]string{"fail": "match.failed", "end": "match.finished"} {
		inWorld(t, func(w *world) {
			id := w.create("saved")
			ann := w.resumablePlayer("ann", id)
			w.send(ann, id, "wait")
			w.send(ann, id, command)
			time.Sleep(300 * time.Millisecond)
			w.lead(2)
			time.Sleep(20 * time.Second)
			if got := w.endingOf(ann, id); got != want {
				w.Errorf("%s: the ending is %q, want %q", command, got, want)
			}
		})
	}
}

func TestHandlerLearnsThatASessionWasReplaced(t *testing.T) {
	// A handler without Away may have been written for Nakama, which has no such reason.
	for module, want := range map[string]bool{"aware": true, "plain": false} {
		inWorld(t, func(w *world) {
			id := w.create(module)
			ann := w.resumablePlayer("ann", id)
			w.shards.Command(w, grid.SlotOf(ann.User[:]), session.KindDetach,
				&session.DetachRequest{User: ann.User, Origin: ann.Origin, Conn: ann.Conn, Grace: 60e6})
			w.lead(1)
			w.told.take()
			_, err := w.join(w.player("ann"), id, "please")
			told := w.told.take()
			if err != nil || !strings.Contains(told, "1 left") || strings.Contains(told, "replaced") != want {
				t.Errorf("%s was told %q, and the join gave %v", module, told, err)
			}
		})
	}
}

// logInAfterFailure opens a session on node 1, which reports the node of the user's other session as exited.
func (w *world) logInAfterFailure(old grid.Caller) grid.Caller {
	c := old
	c.Origin = grid.OriginOf(1, 1)
	slot := grid.SlotOf(c.User[:])
	in := pack.NewCursor(w.shards.Command(w, slot, session.KindOpen,
		&session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}))
	opened, _ := session.DecodeOpenReply(&in)
	c.Session = opened.Session
	w.shards.Command(w, slot, session.KindRelease, &session.ReleaseRequest{User: c.User, Origin: c.Origin,
		Conn: c.Conn, Sent: math.MaxInt64, Exited: grid.Fences{}.With(old.Origin + 1), Grace: 60e6})
	w.lead(1)
	return c
}

// A login ends the user's sockets on failed nodes, before the player can join again.
func TestLoginAfterANodeFailureIsNoForfeit(t *testing.T) {
	for module, want := range map[string]bool{"aware": true, "plain": false} {
		inWorld(t, func(w *world) {
			w.logInAfterFailure(w.joined("ann", w.create(module)))
			if told := w.told.take(); !strings.Contains(told, "1 left") || strings.Contains(told, "replaced") != want {
				t.Errorf("%s was told %q", module, told)
			}
		})
	}
}

// presenceOf returns "present", "away" or "gone".
func (w *world) presenceOf(c grid.Caller, id grid.ID) string {
	w.Helper()
	w.lead(w.leader.Load())
	page, err := call.Do(w.Context(), w.calls, backend, presence.List, &presence.ListRequest{Key: match.Key(id)})
	if err != nil {
		w.Fatal(err)
	}
	for _, m := range page.Members {
		if m.Session == c.Session && m.Away {
			return "away"
		} else if m.Session == c.Session {
			return "present"
		}
	}
	return "gone"
}

func TestLoginLeavesAnotherDeviceItsSeat(t *testing.T) {
	inWorld(t, func(w *world) {
		phone := w.guest("ann").play("table2")
		w.logInAfterFailure(phone.Caller)
		w.pass(30 * time.Second)
		w.wantText(w.presenceOf(phone.Caller, phone.match), "away")
		phone.comeBack()
		w.wantText(w.presenceOf(phone.Caller, phone.match), "present")
	})
}

func TestNewSessionTakesTheSeatOfALostOne(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("aware")
		old := w.resumablePlayer("ann", id)
		ann := w.logInAfterFailure(old)
		if _, err := w.join(ann, id, "please"); err != nil {
			t.Fatal(err)
		}
		w.wantText(w.presenceOf(old, id), "gone")
		w.wantText(w.presenceOf(ann, id), "present")
	})
}

func TestReloadedPageIsAwayUntilItPlays(t *testing.T) {
	inWorld(t, func(w *world) {
		ann := w.guest("ann").play("table2")
		id := ann.match
		ann.Conn++
		w.shards.Command(w, grid.SlotOf(ann.User[:]), session.KindResume, &session.ResumeRequest{User: ann.User,
			Session: ann.Session, Origin: ann.Origin, Conn: ann.Conn, Secret: session.Secret{1},
			Next: session.Secret{1}, Rejoins: true})
		w.pass(30 * time.Second)
		w.wantText(w.presenceOf(ann.Caller, id), "away")
		ann.play("table2")
		w.wantText(w.presenceOf(ann.Caller, id), "present")
	})
}

func TestLeavingIsNoReplacement(t *testing.T) {
	inWorld(t, func(w *world) {
		id := w.create("aware")
		ann := w.resumablePlayer("ann", id)
		w.told.take()
		_, err := call.Do(w.Context(), w.calls, grid.Caller{Server: true}, session.Leave,
			&session.LeaveRequest{User: ann.User, Session: ann.Session, Key: string(match.Key(id))})
		w.lead(1)
		told := w.told.take()
		if err != nil || !strings.Contains(told, "1 left") || strings.Contains(told, "replaced") {
			t.Errorf("the handler was told %q, and the leave gave %v", told, err)
		}
	})
}
