package commit

import (
	"context"
	"time"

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

// expiresAtOnce is how many clients are deleted together.
const expiresAtOnce = 64

// Below grid.StepIDsLevel, a step's request ids expire. A write whose reply was lost as an outage
// began must find its outcome when the outage ends, so nothing expires just after a silence.
const (
	// silenceMax is the longest time between two commits that is too short for a row to expire.
	silenceMax = period / 2
	// retryTime is how long the retries get after a silence, or after the node's start.
	retryTime = int64(time.Minute / time.Microsecond)
	// idleDelay replaces that rule for Expire, which does not see the commits.
	idleDelay = int64(6 * time.Hour / time.Microsecond)
)

// noteCommit reports whether rows may expire now.
func (c *committer) noteCommit(now int64) (mayExpire bool) {
	if now-c.committedAt.Swap(now) > silenceMax {
		c.resumedAt.Store(now)
	}
	return now-c.resumedAt.Load() >= retryTime
}

// expireClients makes up for the clients that a committed group has renewed, by deleting expired
// ones. That gets a transaction of its own, or it would delay each group and make concurrent groups
// conflict.
func (c *committer) expireClients(renewed int, now int64) {
	if renewed > 0 {
		c.renewed.Store(now)
	}
	owed := c.expiries.Add(int64(renewed * expiresMax))
	if owed < expiresAtOnce || c.expiring.Swap(true) {
		return
	}
	limit := int(min(c.expiries.Swap(0), record.RowsMax))
	now = c.renewed.Load()
	go func() {
		var next expiry
		err := c.options.Records.Update(context.Background(), func(tx record.Tx) error {
			next = c.expiry
			return next.expireAt(tx, now, limit)
		})
		if err == nil {
			c.expiry = next
		}
		c.expiring.Store(false)
		c.expireClients(0, now) // more may have become due meanwhile
	}()
}

// Expire deletes the stored write results of all clients that were inactive idleDelay before a time
// in Unix µs. Writes do that sooner, but only a few at a time, and an idle game has none.
func Expire(ctx context.Context, store record.Store, now int64) error {
	now -= idleDelay
	for at := (expiry{}); !at.done && now >= 2*period; {
		var next expiry
		err := store.Update(ctx, func(tx record.Tx) error {
			next = at
			return next.expireAt(tx, now, expiresAtOnce)
		})
		if err != nil {
			return err
		}
		at = next
	}
	return nil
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
