package record

import (
	"context"

	"github.com/thronggrid/throng/grid/fault"
)

// Store holds record tables. Features use it, and packages under durable implement it.
type Store interface {
	// View calls f with a consistent snapshot, taken between this call and f's first read, and
	// returns f's result.
	View(ctx context.Context, f func(Reader) error) error
	// Update calls f in a transaction, which commits if f returns nil and otherwise rolls back with
	// f's error. It returns nil once the changes are on disk.
	Update(ctx context.Context, f func(Tx) error) error
}

// Reader provides the read operations of a transaction.
type Reader interface {
	// Get returns the row with the given key, or nil if there is none.
	Get(t *Table, key ...Value) (*Row, error)
	// GetMany returns one row per key, with nil for missing rows. It accepts up to RowsMax keys.
	GetMany(t *Table, keys ...[]Value) ([]*Row, error)
	// Scan returns one page of a range.
	Scan(t *Table, r Range) (Page, error)
}

// Tx is a read-write transaction. Its reads see its own writes.
type Tx interface {
	Reader
	// Put inserts a row or replaces the row with the same key.
	Put(t *Table, r *Row) error
	// Delete removes the row with a key, if there is one.
	Delete(t *Table, key ...Value) error
}

// Adder is implemented by transactions that can insert new rows much faster than Put does.
type Adder interface {
	// Add inserts the given rows, skipping any whose key already exists. The caller must not modify
	// the rows until this attempt of the transaction ends.
	Add(t *Table, rows ...*Row) error
}

// None is the Store of a node without record tables. Every transaction fails with ErrNone.
type None struct{}

// ErrNone is returned when an operation needs record tables and the node has none.
var ErrNone = fault.New(fault.FailedPrecondition,
	"this needs record tables, and the server has none: in a cluster, set database_url")

// View implements Store.
func (None) View(context.Context, func(Reader) error) error { return ErrNone }

// Update implements Store.
func (None) Update(context.Context, func(Tx) error) error { return ErrNone }
