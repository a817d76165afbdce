// Package transfer copies record tables between stores, such as from a single node's data directory
// to a database. An interrupted copy can be resumed.
//
// Progress is stored in the destination, in the same transactions as the rows. Each row is
// therefore copied once, and a node can check whether the copy is complete.
package transfer

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/record"
)

// Progress is the table that records how far each other table has been copied. The destination
// store must be opened with this table.
var Progress = &record.Table{
	Name: "copied_tables", Bulk: true,
	Key: []record.Column{{Name: "name", Type: record.TypeString}},
	Columns: []record.Column{
		{Name: "source", Type: record.TypeUint}, // the source's Options.State when the copy began
		{Name: "rows", Type: record.TypeUint},   // rows copied so far
		{Name: "digest", Type: record.TypeBytes},
		{Name: "after", Type: record.TypeBytes}, // pagination cursor
		{Name: "whole", Type: record.TypeUint},  // 0 = in progress, 1 = copied, 2 = verified
	},
}

// Options configures Copy. All fields are required.
type Options struct {
	// From and To are the source and the destination, which must have no other writers. The
	// destination needs the Progress table.
	From, To record.Store
	Tables   []*record.Table
	State    uint64 // a number that changes whenever the source's data changes
	// Step reports progress after each page that is copied or compared.
	Step func(table string, rows uint64, compared bool)
}

// Copied summarizes a copied table.
type Copied struct {
	Table  string
	Rows   uint64
	Digest [8]byte // hash of all rows in order
}

// Copy copies all tables, resuming an interrupted copy if there is one. It verifies each table by
// reading it back.
func Copy(ctx context.Context, o Options) (all []Copied, err error) {
	for _, t := range o.Tables {
		p, err := o.copy(ctx, t)
		if err == nil {
			err = o.compare(ctx, t, p)
		}
		if err != nil {
			return all, fmt.Errorf("copy the table %s: %w", t.Name, err)
		}
		all = append(all, p.Copied)
	}
	return all, nil
}

// Complete reports whether all tables have been copied and verified. The state argument is the
// source's current Options.State. If the source has changed since the copy, Complete returns false.
func Complete(
	ctx context.Context, to record.Store, tables []*record.Table, state uint64,
) (bool, error) {
	for _, t := range tables {
		p, err := load(ctx, to, t)
		if err != nil || p == nil || p.stage < verified || p.state != state {
			return false, err
		}
	}
	return true, nil
}

// The stages of a table's copy, as stored in the Progress table.
const (
	copying = iota
	copied
	verified
)

// progress is a decoded row of the Progress table.
type progress struct {
	Copied
	state uint64
	after []byte
	stage uint64
}

func (p *progress) row() *record.Row {
	return &record.Row{Key: []record.Value{record.String(p.Table)}, Columns: []record.Value{
		record.Uint(p.state), record.Uint(p.Rows), record.Bytes(p.Digest[:]), record.Bytes(p.after),
		record.Uint(p.stage)}}
}

// load returns how far a table has been copied, or nil if copying has not started.
func load(ctx context.Context, to record.Store, t *record.Table) (p *progress, err error) {
	err = to.View(ctx, func(r record.Reader) error {
		p = nil
		row, err := r.Get(Progress, record.String(t.Name))
		if err != nil || row == nil {
			return err
		}
		c := row.Columns
		p = &progress{Table: t.Name, Rows: c[1].Uint(), state: c[0].Uint(),
			after: c[3].Bytes(), stage: c[4].Uint()}
		copy(p.Digest[:], c[2].Bytes())
		return nil
	})
	return p, err
}

var (
	errRows  = errors.New("the destination has rows that were not copied: use an empty database")
	errState = errors.New("the node has run since the copy began: use an empty database")
)

// begin returns the position from which to copy a table. It fails if the source has changed since
// an interrupted copy, or if the destination has rows that were not copied there.
func (o *Options) begin(ctx context.Context, t *record.Table) (*progress, error) {
	p, err := load(ctx, o.To, t)
	switch {
	case err != nil:
		return nil, err
	case p != nil && p.state != o.State:
		return nil, errState
	case p != nil:
		return p, nil
	}
	first, err := page(ctx, o.To, t, nil, 1)
	if err == nil && len(first.Rows) > 0 {
		err = errRows
	}
	return &progress{Table: t.Name, state: o.State}, err
}

// copy copies the rows of a table that have not been copied yet.
func (o *Options) copy(ctx context.Context, t *record.Table) (*progress, error) {
	p, err := o.begin(ctx, t)
	for err == nil && p.stage == copying {
		var next record.Page
		next, err = page(ctx, o.From, t, p.after, record.RowsMax)
		if err != nil {
			break
		}
		p.add(next)
		err = o.To.Update(ctx, func(tx record.Tx) error {
			for _, r := range next.Rows {
				if err := tx.Put(t, r); err != nil {
					return err
				}
			}
			return tx.Put(Progress, p.row())
		})
		o.Step(t.Name, p.Rows, false)
	}
	return p, err
}

// compare reads a copied table back, checks its row count and hash, and marks it as verified.
func (o *Options) compare(ctx context.Context, t *record.Table, c *progress) error {
	is := progress{}
	for is.stage == copying {
		next, err := page(ctx, o.To, t, is.after, record.RowsMax)
		if err != nil {
			return err
		}
		is.add(next)
		o.Step(t.Name, is.Rows, true)
	}
	if is.Rows != c.Rows || is.Digest != c.Digest {
		return fmt.Errorf("verification failed: found %d rows with digest %x, want %d with %x; "+
			"is another process writing to the database?", is.Rows, is.Digest, c.Rows, c.Digest)
	}
	c.stage = verified
	return o.To.Update(ctx, func(tx record.Tx) error { return tx.Put(Progress, c.row()) })
}

func page(
	ctx context.Context, s record.Store, t *record.Table, after []byte, limit int,
) (p record.Page, err error) {
	err = s.View(ctx, func(r record.Reader) (err error) {
		p, err = r.Scan(t, record.Range{After: after, Limit: limit})
		return err
	})
	return p, err
}

// add includes a page of rows in the row count and hash, and moves the cursor past the page.
func (p *progress) add(next record.Page) {
	for _, r := range next.Rows {
		b := record.AppendTuple(bytes.Clone(p.Digest[:]), r.Key...)
		b = record.AppendTuple(b, r.Columns...)
		b = binary.BigEndian.AppendUint64(b, digest(r.Doc))
		binary.BigEndian.PutUint64(p.Digest[:], xxhash.Sum64(b))
	}
	p.Rows += uint64(len(next.Rows))
	if p.after = next.Next; p.after == nil {
		p.stage = copied
	}
}
