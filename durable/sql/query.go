package sql

import (
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/record"
)

// query is a SQL read and its row handler.
type query struct {
	text string
	args []any
	into *target
	// each is called for every result row. Its second argument is the query's last column: the
	// index of the requested key for a lookup, or the row count for a scan.
	each func(*record.Row, int64)
	// more is true if the last View that started with this type of query made a second read. If it
	// is false, COMMIT is sent along with the query to save a round trip.
	more *atomic.Bool
}

// errReadAgain restarts a View that reads a second time after COMMIT was already sent with its
// first read.
var errReadAgain = errors.New("the view read again after its early commit")

// ask runs the queries and waits for their results. If a table is given, its buffered writes are
// sent first.
//
// A View must commit for its reads to be valid, and most Views read only once. To save a round
// trip, ask sends COMMIT together with a View's first read when it predicts no further reads. The
// prediction comes from the last View that began with the same type of query. If the prediction is
// wrong, the View restarts.
func (x *tx) ask(kept *shape, queries ...*query) error {
	if x.more != nil && !x.open() {
		x.more.Store(true)
		return x.fail(errReadAgain)
	}
	b, err := x.batch()
	if err != nil {
		return err
	}
	ends := false
	if x.reads++; x.reads == 1 && x.needs == nil {
		x.more = queries[0].more
		ends = !x.long && !x.more.Load()
	}
	if kept != nil {
		x.keepPrefetched(kept)
		x.flush(b, kept)
	}
	var own error // a local error, not from the database
	for _, q := range queries {
		b.Queue(q.text, q.args...).Query(func(rows pgx.Rows) error {
			own = q.read(rows)
			return own
		})
	}
	if ends {
		b.Queue("COMMIT")
	}
	err = x.conn.SendBatch(x.ctx, b).Close()
	if own != nil {
		return x.Fail(own)
	}
	if err != nil {
		return x.fail(err)
	}
	return nil
}

// read decodes each result row and passes it to the query's callback.
func (q *query) read(rows pgx.Rows) error {
	for rows.Next() {
		row, n, err := q.into.read(rows.RawValues())
		if err != nil {
			return fmt.Errorf("a row of the table %s in the database: %w", q.into.shape.Name, err)
		}
		q.each(row, n)
	}
	return nil
}
