package leaderboard

import "github.com/thronggrid/throng/grid"

// SetRanks enables or disables the ranks of a board or tournament. Its records keep their order.
// A Create that is repeated afterwards must have the new setting.
var SetRanks = grid.Operation[*RanksRequest, RanksReply]{Decode: decodeRanksReply,
	Kind: KindRanks, Name: "board.ranks", Write: true, ServerOnly: true, Since: editLevel,
	Scope: "boards.manage", Expose: grid.SDK}

// RanksRequest changes whether a board is ranked.
//
//codec:generate request command read=.read
type RanksRequest struct {
	Board   string `codec:"boardName" audit:"target"` // the board's name
	Enabled bool   `audit:"detail" input:"required"`  // whether replies have ranks
}

// RanksReply is empty.
//
//codec:generate reply
type RanksReply struct{}

func prepareRanks(_ *grid.Caller, r RanksRequest) (RanksRequest, error) {
	_, err := refuseStripeKey([]byte(r.Board), nil)
	return r, err
}

func (b *Boards) setRanks(t *grid.Turn, r RanksRequest) (RanksReply, error) {
	x, found := b.get(r.Board)
	if !found {
		return RanksReply{}, noBoard(r.Board)
	}
	for i := 1; i < x.stripes; i++ {
		s := x.stripe(i)
		r.Board = s.key()
		t.Outbox.Send(grid.SlotOf(r.Board), KindRanks, appendRanksRequest(nil, r))
	}
	for _, x := range []*board{x, b.shadow(x)} {
		if x != nil {
			b.writableHead(x).unranked = !r.Enabled
		}
	}
	return RanksReply{}, nil
}
