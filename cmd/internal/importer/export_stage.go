package importer

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/thronggrid/throng/grid"
)

// A stage's rows are sent when they exceed either of these.
const (
	stageRowsMax  = 5000
	stageBytesMax = 2 << 20
)

// secondsMax is the last Unix time that Nakama can put into a reply.
const secondsMax = 253402300799

// stage is a temporary table that receives one kind of data from a snapshot.
type stage struct {
	name    string
	table   string // Nakama's table, which gives the columns their types and limits
	columns string // a select list on that table
	key     int    // this many columns name a row in the report
	exact   int    // text in this many columns must not be altered to make it fit
}

func (s *stage) temp() string { return "throng_" + s.name }

// stageBuffer holds a stage's rows until they are sent.
type stageBuffer struct {
	fields []pgconn.FieldDescription
	rows   [][]any
	bytes  int
}

// createStages creates the temporary tables, and reads the types of their columns.
func (x *export) createStages() error {
	x.stages = map[*stage]*stageBuffer{}
	for _, s := range stages {
		query := fmt.Sprintf("SELECT %s FROM %s LIMIT 0", s.columns, s.table)
		described, err := x.conn.PgConn().Prepare(x.ctx, "", query, nil)
		if err == nil {
			err = x.exec("CREATE TEMP TABLE " + s.temp() + " ON COMMIT DROP AS " + query)
		}
		if err != nil {
			return fmt.Errorf("create a temporary table like %s: %w", s.table, err)
		}
		x.stages[s] = &stageBuffer{fields: described.Fields}
	}
	return nil
}

// put adds a row to a stage, or reports why it does not fit.
func (x *export) put(s *stage, values ...any) {
	b := x.stages[s]
	name := func() string { return strings.TrimSpace(fmt.Sprintln(values[:s.key]...)) }
	for i, value := range values {
		problem, altered := "", false
		switch f := &b.fields[i]; v := value.(type) {
		case grid.ID:
			values[i] = v.ForNakama()
		case int:
			problem = fitNumber(f, v)
		case time.Time:
			if altered = v.Unix() > secondsMax; altered {
				values[i], problem = seconds(secondsMax), "is after the year 9999"
			}
		case string:
			var fitted string
			if fitted, problem = fitText(f, v); fitted != "" && i >= s.exact {
				values[i], altered = fitted, problem != ""
			}
			b.bytes += len(v)
		}
		if altered {
			x.note(s.table, name(), b.fields[i].Name+" "+problem, "it is changed to fit")
		} else if problem != "" {
			x.addFinding(&x.report.Misfits, s.table, name(), b.fields[i].Name+" "+problem,
				remedyChange)
			return
		}
	}
	for i, value := range values {
		if id, ok := value.(grid.ID); ok {
			values[i] = pgtype.UUID{Bytes: id, Valid: true}
		}
	}
	if b.rows = append(b.rows, values); len(b.rows) >= stageRowsMax || b.bytes >= stageBytesMax {
		x.flush(s)
	}
}

// note reports a difference that does not stop the export.
func (x *export) note(table, row, problem, remedy string) {
	x.addFinding(&x.report.Notes, table, row, problem, remedy)
}

// flush sends a stage's buffered rows. A failure is kept in x.err.
func (x *export) flush(s *stage) {
	b := x.stages[s]
	if x.err == nil && len(b.rows) > 0 {
		names := make([]string, len(b.fields))
		for i := range names {
			names[i] = b.fields[i].Name
		}
		_, err := x.conn.CopyFrom(x.ctx, pgx.Identifier{s.temp()}, names, pgx.CopyFromRows(b.rows))
		if err != nil {
			x.err = fmt.Errorf("send rows of %s to the database: %w", s.table, err)
		}
	}
	b.rows, b.bytes = b.rows[:0], 0
}

// fitNumber returns the problem of an integer that is too large for its column, or "".
func fitNumber(f *pgconn.FieldDescription, n int) string {
	limit := math.MaxInt32
	if f.DataTypeOID == pgtype.Int2OID {
		limit = math.MaxInt16
	}
	if n > limit || n < -limit-1 {
		return fmt.Sprintf("exceeds %d", limit)
	}
	return ""
}

// fitText returns text in a form that its column can hold, or "" if there is none. The problem is
// empty if no information is lost.
func fitText(f *pgconn.FieldDescription, text string) (fitted, problem string) {
	if f.DataTypeOID == pgtype.JSONBOID {
		return fitJSON(cmp.Or(text, "{}"))
	}
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		text = strings.ReplaceAll(strings.ToValidUTF8(text, "\ufffd"), "\x00", "\ufffd")
		problem = badCharacter
	}
	const modifierOffset = 4 // the modifier of varchar(n) is n+4
	limit := int(f.TypeModifier) - modifierOffset
	if limit > 0 && len(text) > limit && utf8.RuneCountInString(text) > limit {
		text, problem = string([]rune(text)[:limit]), fmt.Sprintf("exceeds %d characters", limit)
	}
	return text, problem
}
