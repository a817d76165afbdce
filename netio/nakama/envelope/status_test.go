package envelope

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// TestFollowAtEachLevel checks the requests of a follow and an unfollow. Below feature level 3, a socket must use only
// requests that earlier releases know. The client gets the same replies either way.
func TestFollowAtEachLevel(t *testing.T) {
	friend := grid.ID{2}
	replies := map[grid.Kind]string{presence.KindList: "\x93\x00\x90\xc0", follow.KindFollow: "\x91\x93\x00\x90\xc0",
		follow.KindUnfollow: "\x90"}
	entered := wire.Frame{Kind: presence.KindEntered,
		Body: append(grid.AppendStream([]byte{0x92}, grid.StatusKey(nil, friend)), 0)}
	for tracked, want := range map[bool][]grid.Kind{
		false: {wire.KindPing, session.KindTrack, presence.KindList, wire.KindPing, session.KindUntrack},
		true:  {follow.KindFollow, follow.KindUnfollow},
	} {
		s := Socket{User: grid.ID{1}, Tracked: tracked}
		var kinds []grid.Kind
		var text []byte
		for _, name := range []string{"status_follow", "status_unfollow"} {
			f := ask(t, &s, `{"cid":"1","`+name+`":{"user_ids":["`+friend.String()+`","`+s.User.String()+`"]}}`)
			for f.Kind != 0 {
				kinds, f.Flags, f.Body = append(kinds, f.Kind), wire.Reply, []byte(replies[f.Kind])
				if text = s.AppendFrame(text, f); f.Kind == session.KindTrack {
					text = s.AppendFrame(text, entered)
				}
				f, _, _ = wire.Next(s.AppendNext(nil), wire.FrameBytesMax)
			}
		}
		if !slices.Equal(kinds, want) || string(text) != `{"cid":"1","status":{"presences":[]}}{"cid":"1"}` {
			t.Errorf("tracked %v: requests %x, want %x; replies %s", tracked, kinds, want, text)
		}
	}
}
