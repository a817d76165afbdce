// Package gamesql defines how scripts run SQL on a game's own tables. Package durable/gamedb
// implements Database for PostgreSQL.
//
// Run adds two things to a Database: it rejects statements that were written for Nakama's tables,
// and it records results in a job's history, so that a resumed job does not repeat its statements.
package gamesql

import (
	"context"
	"math"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

const (
	// RowsMax is the maximum number of rows in the result of sql_query.
	RowsMax = 250_000
	// BytesMax is the maximum size of a result, and of a statement with its parameters. Each value
	// counts as its length plus ValueBytes.
	BytesMax = 32 << 20
	// ValueBytes is the approximate memory overhead of one value.
	ValueBytes = 32
)

// Database is a game's own database. It must be safe for concurrent use.
type Database interface {
	// Run executes a statement in a transaction of its own. Its errors may reach players, so they
	// do not reveal the database's address.
	Run(ctx context.Context, s Statement) (Result, error)
}

// Copy is a Database that may hold Nakama's tables, as 'throng export nakama' writes them.
type Copy interface {
	// IsCopy reports whether it does. Scripts may then read those tables.
	IsCopy(ctx context.Context) bool
}

// Statement is SQL text with the values of $1, $2 and so on.
type Statement struct {
	// Text may hold several statements if there are no parameters and WantsRows is false.
	Text       string
	Parameters []any // each is nil, a bool, float64, string, []byte or json.RawMessage
	WantsRows  bool
	Language   Language
}

// Result is the outcome of a Statement.
//
//codec:generate append=appendResult decode=decodeResult
type Result struct {
	Affected int64 // the number of rows that the last statement changed or returned
	Columns  []string
	Cells    []Cell // the values of all rows, one row after another
}

// Cell is one value of a result.
type Cell struct {
	Type   uint8
	Number int64
	Data   string `codec:"bytes"`
}

// The values of Cell.Type.
const (
	Null    = iota
	Bool    // Number is 0 or 1
	Integer // Number is the value
	Float   // Number holds the bits of a float64
	Time    // Number is in Unix microseconds
	Text    // Data is the value
	Bytes   // Data is the value
)

// Value returns nil, or a bool, int64, float64, time.Time, string or []byte.
func (c Cell) Value() any {
	switch c.Type {
	case Bool:
		return c.Number != 0
	case Integer:
		return c.Number
	case Float:
		return math.Float64frombits(uint64(c.Number))
	case Time:
		return time.UnixMicro(c.Number).UTC()
	case Text:
		return c.Data
	case Bytes:
		return []byte(c.Data)
	}
	return nil
}

var (
	// ErrNone is returned if no database is configured.
	ErrNone = fault.New(fault.FailedPrecondition,
		"no database is configured for the game's own tables: set script_sql_url")
	// ErrOffline is the error of Offline.
	ErrOffline = fault.New(fault.FailedPrecondition, "checks and tests do not use script_sql_url: "+
		"pass a test database with --test-sql-url")
)

// Offline is the Database of commands that check or test modules without a test database.
type Offline struct{}

// Run returns ErrOffline.
func (Offline) Run(context.Context, Statement) (Result, error) { return Result{}, ErrOffline }

// Check fails if the SQL names one of Nakama's tables, unless it only reads an exported copy.
func Check(ctx context.Context, db Database, sql string, l Language) error {
	use := FindUse(sql)
	if c, can := db.(Copy); can && use.Table != "" && !use.writes() && c.IsCopy(ctx) {
		return nil
	}
	return use.Explain(l)
}

// Run executes a script's statement. The database may be nil.
func Run(ctx context.Context, db Database, s Statement) (Result, error) {
	if err := Check(ctx, db, s.Text, s.Language); err != nil {
		return Result{}, err
	}
	if db == nil {
		return Result{}, ErrNone
	}
	// A resumed job finds the recorded result by the SQL text alone. The parameters may differ
	// between runs, for example if they include the current time.
	reply, err := job.CallOutside(ctx, s.Text, func() ([]byte, error) {
		r, err := db.Run(ctx, s)
		return appendResult(nil, r), err
	})
	if err != nil {
		return Result{}, err
	}
	return decodeResult(new(pack.NewCursor(reply)))
}
