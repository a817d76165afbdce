package backup

import (
	"context"
	"errors"

	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/grid/record"
)

// Rows are restored in transactions of at most this many rows and bytes. A single larger row gets
// its own transaction.
const (
	batchRowsMax  = record.RowsMax
	batchBytesMax = 2 << 20
)

// rowRestorer puts rows into the record tables of a new data directory.
type rowRestorer struct {
	target *Target
	store  *records.Store // nil while the store is closed
	tables []*record.Table

	at    *record.Table // table of the batched rows
	rows  []*record.Row
	bytes int
}

// restoreRows writes the record tables.
func (t *Target) restoreRows(r *Reader) (rows, digest uint64, err error) {
	l := &rowRestorer{target: t}
	if err = l.open(); err == nil {
		rows, digest, err = r.ReadRows(l.table, l.row)
	}
	if err == nil {
		err = l.flush()
	}
	return rows, digest, errors.Join(err, l.close())
}

// open opens the record store with all tables read from the backup so far. Opening the store
// creates any table that does not exist yet.
func (l *rowRestorer) open() (err error) {
	l.store, err = l.target.openRecords(l.tables)
	return err
}

func (t *Target) openRecords(tables []*record.Table) (*records.Store, error) {
	return records.Open(records.Options{FS: t.FS, Dir: t.Dir, Clock: t.Clock, Tables: tables,
		Fatal: func(error) {}, Logger: t.Logger})
}

// close closes the record store if it is open.
func (l *rowRestorer) close() error {
	if l.store == nil {
		return nil
	}
	err := l.store.Close()
	l.store = nil
	return err
}

// table starts restoring the next table. It reopens the record store, because tables can only be
// created when the store is opened.
func (l *rowRestorer) table(t *record.Table) error {
	if err := errors.Join(l.flush(), l.close()); err != nil {
		return err
	}
	l.tables = append(l.tables, t)
	return l.open()
}

func (l *rowRestorer) row(t *record.Table, r *record.Row) error {
	n := r.Bytes()
	if len(l.rows) > 0 && (len(l.rows) == batchRowsMax || l.bytes+n > batchBytesMax) {
		if err := l.flush(); err != nil {
			return err
		}
	}
	l.at, l.rows, l.bytes = t, append(l.rows, r), l.bytes+n
	return nil
}

// flush writes the buffered rows to the record store in one transaction.
func (l *rowRestorer) flush() error {
	if len(l.rows) == 0 {
		return nil
	}
	err := l.store.Update(context.Background(), func(tx record.Tx) error {
		for _, r := range l.rows {
			if err := tx.Put(l.at, r); err != nil {
				return err
			}
		}
		return nil
	})
	clear(l.rows)
	l.rows, l.bytes = l.rows[:0], 0
	return err
}

// readRows computes the digest of the record tables of the new data directory.
func (t *Target) readRows() (rows, digest uint64, err error) {
	s, err := t.openRecords(nil)
	if err != nil {
		return 0, 0, err
	}
	err = s.View(context.Background(), func(r record.Reader) error {
		rows, digest, err = DigestRows(r, s.Tables())
		return err
	})
	return rows, digest, errors.Join(err, s.Close())
}
