package envelope

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/wire"
)

func TestFollowAndUnfollow(t *testing.T) {
	friend := grid.ID{2}
	replies := map[grid.Kind]string{follow.KindFollow: "\x91\x93\x00\x90\xc0", follow.KindUnfollow: "\x90"}
	s := Socket{User: grid.ID{1}}
	var kinds []grid.Kind
	var text []byte
	for _, name := range []string{"status_follow", "status_unfollow"} {
		f := ask(t, &s, `{"cid":"1","`+name+`":{"user_ids":["`+friend.String()+`","`+s.User.String()+`"]}}`)
		for f.Kind != 0 {
			kinds = append(kinds, f.Kind)
			f.Flags = wire.Reply
			f.Body = []byte(replies[f.Kind])
			text = s.AppendFrame(text, f)
			f, _, _ = wire.Next(s.AppendNext(nil), wire.FrameBytesMax)
		}
	}
	want := []grid.Kind{follow.KindFollow, follow.KindUnfollow}
	if !slices.Equal(kinds, want) || string(text) != `{"cid":"1","status":{"presences":[]}}{"cid":"1"}` {
		t.Errorf("requests %x, want %x; replies %s", kinds, want, text)
	}
}
