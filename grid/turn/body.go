package turn

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// step is the command that makes a turn: [match, turn, cause, user or nil, named, mark, game,
// [player, …]] and the fields of its outcome.
type step struct {
	match grid.ID
	turn  uint64 // that it was decided on
	cause Cause
	user  grid.ID
	// named and mark are those of a move: see Player.
	named, mark uint64
	// game and players are those of a match that begins.
	game    string
	players []grid.ID
	Outcome
}

const stepFields = 8 + outcomeFields

func (x *step) append(b []byte) []byte {
	b = pack.AppendUint(pack.AppendBytes(pack.AppendArray(b, stepFields), x.match[:]), x.turn)
	b = grid.AppendWhom(pack.AppendUint(b, uint64(x.cause)), x.user)
	b = pack.AppendString(pack.AppendUint(pack.AppendUint(b, x.named), x.mark), x.game)
	return x.Outcome.append(grid.AppendIDs(b, x.players))
}

func readStep(in *pack.Cursor) (x step, err error) {
	more := in.Fields(stepFields)
	if x.match, err = grid.ReadID(in); err != nil {
		return x, err
	}
	x.turn = in.Uint()
	cause := in.Uint()
	if x.cause = Cause(cause); cause > uint64(Left) {
		return x, fault.New(fault.InvalidArgument, "a turn has no cause %d", cause)
	}
	if x.user, err = grid.ReadWhom(in); err != nil {
		return x, err
	}
	x.named, x.mark, x.game = in.Uint(), in.Uint(), string(in.String())
	if x.players, err = grid.ReadIDs(in, PlayersMax); err != nil {
		return x, err
	}
	x.Outcome, err = readOutcome(in)
	return x, cmp.Or(err, in.End(more))
}

// about returns the body [match, user or nil].
func about(id, user grid.ID) []byte {
	return (&Request{id, user}).Append(pack.AppendArray(nil, 2))
}

func readAbout(in *pack.Cursor) (id, user grid.ID, _ error) {
	more := in.Fields(2)
	r, err := readRequest(in, 2)
	return r.Match, r.User, cmp.Or(err, in.End(more))
}
