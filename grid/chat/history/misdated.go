package history

import (
	"context"

	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// A channel's dates ascend, except that they fall back where a wrong clock was repaired. Reading
// every message to find those places would cost too much, so this file takes samples. While the
// wrong dates are in the future, they are above all later ones, and any sample shows that. After
// that, a sample must be from before the true time had caught up. The samples' distances double, so
// one is, unless the wrong clock has dated about as many messages as were sent until then.

// date is a message's number and time.
type date struct {
	seq  uint64
	time int64
}

func dateOf(m *chat.Message) date { return date{m.Seq, m.Time} }

// hasOlderSuccessor reports whether some message after the given one is dated before a time.
func hasOlderSuccessor(
	ctx context.Context, store record.Store, key string, from date, before int64,
) (bool, error) {
	later, err := sampleAfter(ctx, store, key, from.seq)
	if err != nil {
		return false, err
	}
	for _, to := range later {
		for to.time < from.time && to.time >= before {
			from, err = findFall(ctx, store, key, from, to)
			if err != nil || from.time < before {
				return err == nil, err
			}
		}
		if to.time < before {
			return true, nil
		}
		from = to
	}
	return false, nil
}

// sampleAfter returns the dates of the messages 1, 2, 4 and so on after seq, and of the newest one.
func sampleAfter(ctx context.Context, store record.Store, key string, seq uint64) ([]date, error) {
	newest, err := firstDate(ctx, store,
		record.Range{Prefix: []record.Value{record.Bytes([]byte(key))}, Backward: true})
	if err != nil || newest.seq <= seq {
		return nil, err
	}
	var keys [][]record.Value
	for step := uint64(1); step < newest.seq-seq; step *= 2 {
		keys = append(keys, messageKey{key, seq + step}.values())
	}
	rows, err := tables.GetMany(ctx, store, Table, keys...)
	if err != nil {
		return nil, err
	}
	var samples []date
	for _, row := range rows {
		if row == nil { // a restore can leave gaps
			continue
		}
		m, err := decodeRow(row)
		if err != nil {
			return nil, err
		}
		samples = append(samples, dateOf(m))
	}
	return append(samples, newest), nil
}

// findFall bisects the messages between high and a later one with a lower date. It returns one that
// is dated before high, although its predecessor is not.
func findFall(ctx context.Context, store record.Store, key string, high, low date) (date, error) {
	for end := low.seq; high.seq+1 < end; {
		middle := high.seq + (end-high.seq)/2
		found, err := firstDate(ctx, store, record.Range{
			From: messageKey{key, middle}.values(), To: messageKey{key, end - 1}.values()})
		switch {
		case err != nil:
			return date{}, err
		case found == date{}:
			end = middle
		case found.time >= high.time:
			high = found
		default:
			low = found
			end = middle
		}
	}
	return low, nil
}

// firstDate returns the date of the first message in a range, or zero if the range is empty.
func firstDate(ctx context.Context, store record.Store, r record.Range) (date, error) {
	r.Limit = 1
	page, err := tables.Scan(ctx, store, Table, r)
	if err != nil || len(page.Rows) == 0 {
		return date{}, err
	}
	m, err := decodeRow(page.Rows[0])
	if err != nil {
		return date{}, err
	}
	return dateOf(m), nil
}
