package commit

import (
	"context"

	"github.com/thronggrid/throng/grid/record"
)

// expiry tracks the progress of deleting expired clients. Each scan resumes where the previous scan
// stopped, because a database would otherwise have to step over the recently deleted rows. Once per
// 10-minute period, scanning restarts from the beginning to find rows added by a node with a slow
// clock.
type expiry struct {
	last  uint64 // clients that last wrote in this 10-minute period or earlier have expired
	after []byte // cursor at which the next scan of the Periods table resumes
	done  bool
}

// expiresAtOnce is how many clients are deleted from a database together.
const expiresAtOnce = 64

// expire deletes a few expired clients in the group's own transaction, on an embedded store.
func (g *group) expire(tx record.Tx) error {
	if g.database {
		return nil
	}
	g.expiry = *g.committer.expiry.Load()
	return g.expiry.expireAt(tx, g.now, g.rows.renewed*expiresMax)
}

// keepExpiry records the progress of a group whose transaction has committed. On a database the
// scan would delay the group by two round trips, so it gets a transaction of its own.
func (g *group) keepExpiry() {
	c, now := g.committer, g.now
	if !g.database {
		c.expiry.Store(new(g.expiry))
	} else if c.expiries.Add(int64(g.rows.renewed*expiresMax)) >= expiresAtOnce &&
		!c.expiring.Swap(true) {
		limit := int(min(c.expiries.Swap(0), record.RowsMax))
		go func() {
			defer c.expiring.Store(false)
			var next expiry
			if c.options.Records.Update(context.Background(), func(tx record.Tx) error {
				next = *c.expiry.Load()
				return next.expireAt(tx, now, limit)
			}) == nil {
				c.expiry.Store(&next)
			}
		}()
	}
}

// expireAt is like expire, for the clients that are inactive at the given time.
func (e *expiry) expireAt(tx record.Tx, now int64, limit int) error {
	if limit == 0 || now < 2*period {
		return nil
	}
	return e.expire(tx, uint64(now/period)-2, limit)
}

// expire deletes the stored write results of up to limit inactive clients. A client is inactive if
// its latest write was in the given 10-minute period or earlier.
func (e *expiry) expire(tx record.Tx, last uint64, limit int) error {
	if e.last != last {
		*e = expiry{last: last}
	}
	if e.done {
		return nil
	}
	page, err := tx.Scan(Periods, record.Range{
		To: []record.Value{record.Uint(last)}, After: e.after, Limit: limit, Loose: true})
	if err != nil {
		return err
	}
	e.after, e.done = page.Next, page.Next == nil
	for _, over := range page.Rows {
		if err := tx.Delete(Periods, over.Key...); err != nil {
			return err
		}
		if err := tx.Delete(Outcomes, over.Key[1]); err != nil {
			return err
		}
	}
	return nil
}
