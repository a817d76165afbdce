package friend

import (
	"cmp"
	"math/bits"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
)

// planChanges declares what apply reads for each of the other players.
func planChanges(by requester, others []grid.ID, do change) *record.Plan {
	var ids []grid.ID // of the notifications that the change may send or withdraw
	for _, mine := range []State{unrelated, Received, Friend} {
		if _, _, notify := do(mine, mine); notify != nil {
			ids = append(ids, notify(by.user, by.name).ID)
		}
	}
	if is, _, _ := do(Sent, Received); is != Sent {
		ids = append(ids, notification.FriendRequest(by.user, by.name).ID)
	}
	p := new(record.Plan)
	for _, other := range others {
		planPair(p, by.user, other)
		tombstone.Of(by.user, tombstone.Friend, other).Plan(p)
		tombstone.Of(other, tombstone.Friend, by.user).Plan(p)
		notification.Plan(p, other, ids...)
	}
	if _, theirs, _ := do(unrelated, unrelated); theirs == Received {
		p.Then = func(r record.Reader, next *record.Plan) (err error) {
			for _, other := range others {
				err = cmp.Or(err, planDropOldest(r, next, other))
			}
			return err
		}
	}
	return p
}

// planPair declares the rows that any change to a relationship reads.
func planPair(p *record.Plan, user, other grid.ID) {
	a, b := record.UUID(user), record.UUID(other)
	p.Get(Table, a, b)
	p.Get(Table, b, a)
	p.Get(Counts, a)
	p.Get(Counts, b)
}

// planDropOldest declares what dropOldest reads for one more request to a user who is at the limit.
// The plan may already cover earlier requests of the same batch.
func planDropOldest(r record.Reader, p *record.Plan, user grid.ID) error {
	row, err := r.Get(Counts, record.UUID(user))
	if countersOf(row).in[Received] < RelationsMax {
		return err
	}
	n := 0
	for _, planned := range p.Rows {
		if planned.Table == Table && planned.Key[0].UUID() == user {
			n++
		}
	}
	// Doubling the limit lets most requests reuse the previous scan.
	page, err := r.Scan(Table, requestsTo(user, min(2<<bits.Len(uint(n)), record.RowsMax)))
	if n < len(page.Rows) {
		planPair(p, user, sideOf(page.Rows[n]).other)
	}
	return err
}

// requestsTo selects the oldest friend requests that a user has received.
func requestsTo(user grid.ID, limit int) record.Range {
	return record.Range{Index: byState, Limit: limit,
		Prefix: []record.Value{record.UUID(user), record.Uint(uint64(Received))}}
}
