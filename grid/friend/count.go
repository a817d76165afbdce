package friend

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// CountRequest asks how many relationships each user has, in any state.
//
//codec:generate request read=readCount
type CountRequest struct {
	Users []grid.ID `codec:"users=UsersMax" sdk:"required"`
}

// CountReply holds each user's number of relationships, in request order.
//
//codec:generate append=appendCountReply decode=decodeCountReply
type CountReply struct {
	Counts []int `codec:"uint"`
}

func (s reader) count(
	ctx context.Context, _ *grid.Caller, r *CountRequest,
) (reply CountReply, err error) {
	rows, err := tables.OfUsers(ctx, s.records, Counts, r.Users...)
	reply.Counts = make([]int, len(r.Users))
	for i, row := range rows {
		for _, n := range countersOf(row).in {
			reply.Counts[i] += int(n)
		}
	}
	return reply, err
}

// counters holds how many of a user's relationships are in each State.
//
//codec:generate row
type counters struct {
	user grid.ID             `key:"user_id"`
	in   [Blocked + 1]uint64 `column:"friends sent received blocked"`
}

// move counts a relationship under its new state instead of its old one. It checks no limits.
func (n *counters) move(from, to State) {
	if from <= Blocked && n.in[from] > 0 {
		n.in[from]--
	}
	if to <= Blocked {
		n.in[to]++
	}
}

// recount updates a user's stored relationship counts after one relationship has changed state.
func recount(tx record.Tx, user grid.ID, from, to State) (n counters, err error) {
	row, err := tx.Get(Counts, record.UUID(user))
	if err != nil {
		return n, err
	}
	n = counters{user, countersOf(row).in}
	n.move(from, to)
	return n, tx.Put(Counts, n.row())
}

// check returns an error if the user has more than RelationsMax relationships in the given state.
// The whose argument, such as "you have", starts the error message.
func (n *counters) check(state State, whose string) error {
	if state > Blocked || n.in[state] <= RelationsMax {
		return nil
	}
	what := [...]string{"friends", "sent requests", "received requests", "blocked players"}
	return fault.New(fault.ResourceExhausted, "%s reached the limit of %d %s; "+
		"remove some", whose, RelationsMax, what[state])
}
