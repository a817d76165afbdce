package turn

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

type nowhere struct{}

func (nowhere) Send(grid.Slot, grid.Kind, []byte) {}

func at(stamp int64) *grid.Turn { return &grid.Turn{Stamp: stamp, FeatureLevel: 2, Outbox: nowhere{}} }

// sample returns a state with one match and one match list entry, plus the command that created the match.
func sample() (*Matches, *Match, step) {
	s, players := New(), []grid.ID{{1}, {2}}
	x := step{match: match.NewID(match.TurnBased, grid.ID{}), game: "g", players: players,
		State: []byte("state"), Next: players[:1], Views: []string{"1", "2"}}
	if _, err := s.Apply(at(1), kindStep, x.append(nil), nil); err != nil {
		panic(err)
	}
	s.setSeat(string(seatKey(players[0], s.find(x.match))), true)
	return s, s.find(x.match), x
}

func FuzzDecode(f *testing.F) {
	s, _, _ := sample()
	gridtest.FuzzDecode(f, Decode, func(_ *testing.T, s *Matches) {
		s.Tick(at(1 << 60))
		s.DeleteUser(at(1<<60), grid.ID{1})
	}, New(), s)
}

// FuzzApply checks that a rejected command changes nothing, and that no command affects an earlier clone of the state.
func FuzzApply(f *testing.F) {
	_, m, x := sample()
	x.cause, x.turn, x.user = Moved, 1, grid.ID{1}
	f.Add(byte(kindStep&0xff), x.append(nil))
	f.Add(byte(kindDeleted&0xff), playerBody(m.ID, x.user))
	f.Add(byte(kindDismiss&0xff), playerBody(m.ID, x.user))
	f.Add(byte(kindNotified&0xff), pack.AppendUint(pack.AppendBytes(pack.AppendArray(nil, 2), m.ID[:]), 1))
	f.Add(byte(kindSeat&0xff), pack.AppendBool(pack.AppendBytes(pack.AppendArray(nil, 2), seatKey(x.user, m)), false))
	f.Add(byte(kindPause&0xff), appendPauseCommand(nil, pauseCommand{5}))
	f.Add(byte(KindGet&0xff), playerBody(m.ID, x.user))
	f.Fuzz(func(t *testing.T, low byte, body []byte) {
		s, _, _ := sample()
		kind, clone, was := Feature.Kinds|grid.Kind(low), s.Clone(), gridtest.Encode(s)
		_, _ = s.Query(kind, body, nil)
		_, err := s.Apply(at(2), kind, body, nil)
		if now := gridtest.Encode(gridtest.Recode(t, Decode, s)); err != nil && !bytes.Equal(now, was) ||
			!bytes.Equal(gridtest.Encode(clone), was) {
			t.Fatal("the state, or its clone, has changed", err)
		}
	})
}

// FuzzMessages decodes arbitrary bytes as every request and reply type.
func FuzzMessages(f *testing.F) {
	_, m, x := sample()
	v := m.viewOf(&m.Players[0])
	f.Add(appendView(nil, v))
	f.Add(appendListReply(nil, ListReply{Matches: []View{v}}))
	f.Add((&CreateRequest{Game: "g", Players: x.players, Params: "{}"}).Append(nil))
	f.Add((&PlayRequest{Match: m.ID, Turn: 1}).Append(nil))
	f.Add((&ListRequest{Limit: 1}).Append(nil))
	f.Fuzz(func(_ *testing.T, data []byte) {
		in := func() *pack.Cursor { return new(pack.NewCursor(data)) }
		_, _ = readCreate(in(), 4)
		_, _ = readPlay(in(), 4)
		_, _ = readList(in(), 3)
		_, _, _ = prepareGet(&grid.Caller{User: grid.ID{1}}, in(), 2, nil)
		_, _ = DecodeView(in())
		_, _ = decodeListReply(in())
		_, _ = decodeCreateReply(in())
	})
}

// TestPushes checks that each view is pushed only to its own player.
func TestPushes(t *testing.T) {
	s, m, _ := sample()
	turn := &grid.Turn{Effects: new(grid.Effects)}
	s.Announce(turn, match.Key(m.ID), []uint32{1})
	for _, p := range m.Players {
		var got []string
		for _, push := range turn.Effects.Pushes {
			if grid.Audience(turn.Effects.Of(push.Audience)).Has(&grid.Listener{User: p.User}) {
				v, _ := DecodeView(new(pack.NewCursor(turn.Effects.Of(push.Body))))
				got = append(got, v.Data)
			}
		}
		if len(got) != 1 || got[0] != p.view {
			t.Errorf("%v is pushed %q", p.User, got)
		}
	}
}
