package sql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/grid/record"
)

// appendRow executes a record.Append. If a condition does not hold, it writes nothing, not even the
// row in throng_commits, so tx.settle cannot mistake the empty commit for a success. Raising an
// error instead would fill the server's log, and make pgx prepare the batch's statements again.
//
// The locks must be taken by an earlier statement, so that this one's snapshot follows them.
const appendRow = `WITH _counted AS (%[1]s WHERE %[2]s ON CONFLICT (%[3]s) DO UPDATE ` +
	`SET %[4]s = _row.%[4]s + 1, %[5]s = _row.%[5]s + 1 WHERE _row.%[5]s < %[6]d ` +
	`RETURNING %[4]s AS _number), _added AS (%[7]s FROM _counted) ` +
	`INSERT INTO throng_commits SELECT $1::UUID, $2::BIGINT, ` + falseIfOwner + ` FROM _counted`

// CanAppend implements record.Appender.
func (x *tx) CanAppend() bool {
	return x.needs != nil && !x.needs.noAppend && x.conn == nil && !x.writes() &&
		!x.store.pool.cockroach.Load()
}

// Append implements record.Appender.
func (x *tx) Append(a *record.Append) error {
	if !x.CanAppend() {
		return x.refuseAppend()
	}
	if _, err := x.mayPut(a.Table, a.Row); err != nil {
		return err
	}
	if _, err := x.mayPut(a.Counters, a.Counter); err != nil {
		return err
	}
	for _, r := range a.Absent {
		s, err := x.shape(r.Table)
		if err != nil {
			return err
		}
		if err := s.CheckKey(r.Key); err != nil {
			return x.Fail(err)
		}
		x.useRow(s, r.Key, r.Shared)
	}
	x.appended = a
	return nil
}

// refuseAppend restarts the transaction with CanAppend false.
func (x *tx) refuseAppend() error {
	x.needs.noAppend = true
	return x.fail(errRestart)
}

// queueAppend queues the buffered Append, which includes the transaction's row in throng_commits.
func (x *tx) queueAppend(b *pgx.Batch, c *connState) {
	a, p := x.appended, parameters{c.id, c.number, *x.store.owner.Load()}
	var conditions strings.Builder
	conditions.WriteString(p.absent(a.Table, a.Row.Key))
	for _, r := range a.Absent {
		conditions.WriteString(" AND " + p.absent(r.Table, r.Key))
	}
	statement := fmt.Sprintf(appendRow, p.insert(x.shapes.of[a.Counters], a.Counter, ""),
		conditions.String(), strings.Join(names(a.Counters.Key), ", "), quote(a.Last),
		quote(a.Count),
		a.CountMax, p.insert(x.shapes.of[a.Table], a.Row, a.Number))
	b.Queue(statement, p...).Exec(func(result pgconn.CommandTag) error {
		x.needs.noAppend = result.RowsAffected() == 0
		return nil
	})
}

// parameters collects a statement's arguments while its text is built.
type parameters []any

// add adds an argument and returns its placeholder.
func (p *parameters) add(value any, sqlType string) string {
	*p = append(*p, value)
	return fmt.Sprintf("$%d::%s", len(*p), sqlType)
}

// absent returns the condition that a table has no row with the key.
func (p *parameters) absent(t *record.Table, key []record.Value) string {
	equal := names(t.Key)
	for i, v := range key {
		equal[i] += " = " + p.add(argument(v), types[v.Type()])
	}
	return fmt.Sprintf("NOT EXISTS (SELECT FROM %s WHERE %s)",
		quote(t.Name), strings.Join(equal, " AND "))
}

// insert returns an INSERT … SELECT of one row. The numbered column, if any, is set to _number.
func (p *parameters) insert(s *shape, r *record.Row, numbered string) string {
	values := make([]string, len(s.columns))
	for i, v := range slices.Concat(r.Key, r.Columns)[:len(values)] {
		if values[i] = "_number"; s.columns[i].Name != numbered {
			values[i] = p.add(argument(v), types[v.Type()])
		}
	}
	text, raw := document(r.Doc)
	return fmt.Sprintf("INSERT INTO %s AS _row (%s, doc, _doc) SELECT %s, %s::JSONB, %s",
		quote(s.Name), strings.Join(names(s.columns), ", "), strings.Join(values, ", "),
		p.add(text, "TEXT"), p.add(raw, "BYTEA"))
}
