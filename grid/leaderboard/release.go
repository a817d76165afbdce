package leaderboard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Release stops keeping a past period for a callback that has failed or is still waiting. The
// period then expires like any other, which may delete it at once.
var Release = grid.Operation[*ReleaseRequest, ReleaseReply]{Decode: decodeReleaseReply,
	Kind: KindRelease, Name: "board.release", Write: true, Frees: true, ServerOnly: true,
	Since: holdLevel, Scope: "boards.manage", Expose: grid.SDK}

// ReleaseRequest names a past period.
//
//codec:generate request command read=.read
type ReleaseRequest struct {
	Board  string `codec:"boardName" audit:"target"` // the board's name
	Period int64  `audit:"detail"`                   // the period's end in Unix seconds
}

// ReleaseReply is the reply to a ReleaseRequest.
//
//codec:generate reply
type ReleaseReply struct {
	Released bool // false if no callback was keeping the period
}

func (r *ReleaseRequest) validate() error {
	if r.Period < 1 {
		return fault.New(fault.InvalidArgument,
			"invalid period %d: use the end of a past period from board.info", r.Period)
	}
	return nil
}

func prepareRelease(_ *grid.Caller, r ReleaseRequest) (ReleaseRequest, error) {
	return r, checkPublicName(r.Board)
}

func (b *Boards) releasePeriod(t *grid.Turn, r ReleaseRequest) (ReleaseReply, error) {
	x, found := b.get(r.Board)
	if !found {
		return ReleaseReply{}, noBoard(r.Board)
	}
	if !x.held.keeps(r.Period) {
		return ReleaseReply{}, nil
	}
	return ReleaseReply{true}, b.release(t, releaseCommand{key: r.Board, end: r.Period})
}
