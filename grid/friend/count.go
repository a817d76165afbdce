package friend

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// CountRequest asks how many relationships each user has, in any State. Encoding: [[user id, …]].
//
//codec:generate request read=readCount
type CountRequest struct {
	Users []grid.ID `codec:"users=UsersMax"`
}

// CountReply holds each user's number of relationships, in request order. Encoding: [[count, …]].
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
		for _, n := range readCounters(row) {
			reply.Counts[i] += int(n)
		}
	}
	return reply, err
}

// counters holds how many of a user's relationships are in each State.
type counters [Blocked + 1]uint64

func readCounters(row *record.Row) (n counters) {
	if row != nil {
		for i := range n {
			n[i] = row.Columns[i].Uint()
		}
	}
	return n
}

func (n *counters) put(tx record.Tx, user grid.ID) error { return tx.Put(Counts, n.row(user)) }

func (n *counters) row(user grid.ID) *record.Row {
	row := &record.Row{Key: []record.Value{record.UUID(user)}}
	for _, count := range n {
		row.Columns = append(row.Columns, record.Uint(count))
	}
	return row
}

// move counts a relationship under its new state instead of its old one. It checks no limits.
func (n *counters) move(from, to State) {
	if from <= Blocked && n[from] > 0 {
		n[from]--
	}
	if to <= Blocked {
		n[to]++
	}
}

// recount updates a user's stored relationship counts after one relationship has changed state.
func recount(tx record.Tx, user grid.ID, from, to State) (n counters, err error) {
	row, err := tx.Get(Counts, record.UUID(user))
	if err != nil {
		return n, err
	}
	n = readCounters(row)
	n.move(from, to)
	return n, n.put(tx, user)
}

// check returns an error if the user has more than RelationsMax relationships in the given state.
// The whose argument, such as "you have", starts the error message.
func (n *counters) check(state State, whose string) error {
	if state > Blocked || n[state] <= RelationsMax {
		return nil
	}
	what := [...]string{"friends", "sent requests", "received requests", "blocked players"}
	return fault.New(fault.ResourceExhausted, "%s reached the limit of %d %s; "+
		"remove some", whose, RelationsMax, what[state])
}
