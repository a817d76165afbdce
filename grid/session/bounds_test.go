package session

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/presence"
)

// TestStreamsBound checks that the per-session stream limit is read from the command, so that all replicas use the same
// limit. Without a configured limit, StreamsMax applies.
func TestStreamsBound(t *testing.T) {
	w := newWorld()
	id := w.open(t, OpenRequest{User: alice, Origin: gateway, Conn: 1})
	c := caller(alice, id, gateway, 1)
	c.Limits = &grid.Limits{grid.StreamsPerSessionBound: 2}
	w.track(t, c, room("a"), "")
	w.track(t, c, room("b"), "")
	_, err := ask(w, c, KindTrack, &TrackRequest{room("c"), "", false}, DecodeTrackReply)
	if fault.CodeOf(err) != fault.ResourceExhausted ||
		!strings.Contains(err.Error(), "streams_per_session_max") {
		t.Errorf("a third stream of 2: %v", err)
	}
	w.track(t, c, room("a"), "another status")
	c.Limits = nil
	w.track(t, c, room("c"), "")
	c.Limits = &grid.Limits{grid.StreamsPerSessionBound: 1 << 30}
	for i := range StreamsMax - 3 {
		w.track(t, c, room(fmt.Sprint("more", i)), "")
	}
	_, err = ask(w, c, KindTrack, &TrackRequest{room("beyond"), "", false}, DecodeTrackReply)
	if fault.CodeOf(err) != fault.ResourceExhausted || !strings.Contains(err.Error(), "128") {
		t.Errorf("one stream more than there may be at all: %v", err)
	}
}

// TestFollowedBound checks that a non-resumable session can follow FollowedMax users on top of its stream limit. Such a
// session must also survive a snapshot restore, and end within one tick.
func TestFollowedBound(t *testing.T) {
	for secret, want := range map[Secret]int{{}: FollowedMax, {1}: StreamsMax} {
		w := newWorld()
		out, err := w.do(KindOpen, bodyOf(&OpenRequest{User: alice, Origin: gateway, Conn: 1, Secret: secret}))
		c, n := caller(alice, gridtest.Whole(out, DecodeOpenReply).Session, gateway, 1), -1
		for ; err == nil; n++ {
			other := grid.ID{0xff, byte(n >> 8), byte(n)}
			_, err = ask(w, c, KindTrack, &TrackRequest{string(grid.StatusKey(nil, other)), "", true}, DecodeTrackReply)
		}
		if n != want || fault.CodeOf(err) != fault.ResourceExhausted {
			t.Errorf("%d users are followed, want %d: %v", n, want, err)
		}
		_, err = ask(w, c, KindTrack, &TrackRequest{room("a"), "", false}, DecodeTrackReply)
		if (err == nil) != (want == FollowedMax) {
			t.Errorf("a room besides %d users: %v", want, err)
		}
		w.Sessions = gridtest.Recode(t, Decode, w.Sessions)
		_, _ = w.detachOne(w.turn(), DetachRequest{User: alice, Origin: gateway, Conn: 1, Grace: 1})
		w.stamp++
		if w.Tick(w.turn()); w.rows.Len() != 0 {
			t.Errorf("a session that follows %d users outlives its grace", want)
		}
	}
}

func TestStatusBound(t *testing.T) {
	c := caller(alice, 5, gateway, 3)
	c.Limits = &grid.Limits{grid.StatusBytesBound: 4}
	if _, _, err := prepare(c, KindTrack, &TrackRequest{room("a"), "away", false}); err != nil {
		t.Errorf("4 of 4 bytes: %v", err)
	}
	_, _, err := prepare(c, KindTrack, &TrackRequest{room("a"), "away!", false})
	if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), "status_bytes_max") {
		t.Errorf("5 of 4 bytes: %v", err)
	}
	if _, _, err := prepare(c, KindTrack, &TrackRequest{room("a"), presence.NotKept, false}); err != nil {
		t.Errorf("a status of the server's own: %v", err)
	}
}
