package session_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// connected returns a user with a session.
func connected(t *testing.T, shards *slottest.Shards, user grid.ID) grid.Caller {
	opened := shards.Command(t, grid.SlotOf(user[:]), session.KindOpen,
		&session.OpenRequest{User: user, Origin: grid.OriginOf(1, 1), Conn: 5})
	in := pack.NewCursor(opened)
	welcome, err := session.DecodeOpenReply(&in)
	if err != nil {
		t.Fatal(err)
	}
	return grid.Caller{User: user, Session: welcome.Session, Conn: 5}
}

// TestEnter checks that entering a group's stream needs permission. A session that is kicked just after passing the
// permission check must not be able to enter.
func TestEnter(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	user, key := grid.ID{1}, string(grid.AppendKey(nil, grid.StreamGroup, make([]byte, 16)))
	who := connected(t, shards, user)
	studio := grid.Caller{User: grid.ID{9}, Server: true}
	var admit func() error
	var enter grid.Op
	services := grid.Services{Calls: calls, Admit: func(context.Context, *grid.Caller, []byte) error {
		return admit()
	}}
	for _, op := range session.Feature.Ops(services) {
		if op.Kind == session.KindEnter {
			enter = op
		}
	}
	tries := 0
	try := func() error {
		tries = 0
		r := session.TrackRequest{Key: key, Status: "here"}
		in := pack.NewCursor(r.Append(nil))
		_, err := enter.Serve(t.Context(), &who, &in, r.Fields(), nil)
		return err
	}
	present := func() int {
		t.Helper()
		b, err := calls.Call(t.Context(), studio, presence.KindCount, &presence.CountRequest{Key: []byte(key)})
		if err != nil {
			t.Fatal(err)
		}
		in := pack.NewCursor(b)
		r, _ := presence.Count.Decode(&in)
		return int(r.Count)
	}
	remove := func() {
		t.Helper()
		_, err := calls.Call(t.Context(), studio, session.KindLeave, &session.LeaveRequest{User: user, Key: key})
		if err != nil {
			t.Fatal(err)
		}
	}

	others := &session.TrackRequest{Key: string(grid.StatusKey(nil, grid.ID{2})), Status: "me"}
	in := pack.NewCursor(others.Append(nil))
	_, err := enter.Serve(t.Context(), &who, &in, 2, nil)
	if fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player is seen on the status stream of another: %v", err)
	}
	admit = func() error { return errors.New("no member") }
	if err := try(); err == nil || err.Error() != "no member" || present() != 0 {
		t.Errorf("a stranger enters: %v", err)
	}
	_, err = calls.Call(t.Context(), who, session.KindTrack, &session.TrackRequest{Key: key})
	if fault.CodeOf(err) != fault.PermissionDenied || !strings.Contains(err.Error(), "presence.enter") {
		t.Errorf("he tracks it: %v", err)
	}
	admit = func() error {
		if tries++; tries == 1 {
			remove() // simulate a kick that happens just after the membership check has passed
			return nil
		}
		return errors.New("kicked")
	}
	if err := try(); err == nil || err.Error() != "kicked" || present() != 0 {
		t.Errorf("who was just kicked enters: %v", err)
	}
	admit = func() error { return nil }
	if err := try(); err != nil || present() != 1 {
		t.Errorf("a member does not enter: %v", err)
	}
	_, err = calls.Call(t.Context(), who, presence.KindCount, &presence.CountRequest{Key: []byte(key)})
	if err == nil {
		t.Errorf("somebody without a connection there asks who is there: %v", err)
	}
	if remove(); present() != 0 {
		t.Error("he is there still")
	}
}
