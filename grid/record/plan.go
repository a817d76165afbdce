package record

import (
	"context"
	"slices"
)

// A Plan declares what a write transaction will read, so that a database can lock and fetch it all
// in one round trip. A read that is missing from the plan works, but costs another round trip.
// Invalid keys and ranges are left out, and reported when the transaction uses them.
type Plan struct {
	Rows   []PlannedRow
	Ranges []PlannedRange
	// Then, if set, declares the reads that depend on these, for a second round trip.
	Then func(r Reader, next *Plan) error
	// Appends declares that the write reads nothing if it can use an Appender. A Batcher offers one
	// to a write that is alone in its batch.
	Appends bool
}

// PlannedRow is a lookup in a Plan.
type PlannedRow struct {
	Table  *Table
	Key    []Value
	Shared bool
}

// PlannedRange is a scan in a Plan.
type PlannedRange struct {
	Table *Table
	Range
}

// Get declares a lookup.
func (p *Plan) Get(t *Table, key ...Value) { p.add(PlannedRow{t, key, false}) }

// Share declares a lookup of a row that many transactions read and few change, so that its readers
// need not wait for each other.
func (p *Plan) Share(t *Table, key ...Value) { p.add(PlannedRow{t, key, true}) }

func (p *Plan) add(r PlannedRow) {
	if r.Table.CheckKey(r.Key) == nil {
		p.Rows = append(p.Rows, r)
	}
}

// Scan declares a scan.
func (p *Plan) Scan(t *Table, r Range) {
	if _, err := r.Bounds(t); err == nil {
		p.Ranges = append(p.Ranges, PlannedRange{t, r})
	}
}

// AppendOwners appends the owners of the plan's reads, and removes duplicates. It includes the
// owners of shared rows only if asked to.
func (p *Plan) AppendOwners(all []Owner, shared bool) []Owner {
	for _, r := range p.Rows {
		if shared || !r.Shared {
			all = r.Table.AppendOwners(all, r.Key)
		}
	}
	for _, r := range p.Ranges {
		if owner, ok := r.Table.RangeOwner(&r.Range); ok {
			all = append(all, owner)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Prefetcher is implemented by the transactions of a database.
type Prefetcher interface {
	// Prefetch reads a plan's rows and ranges in one round trip, and ignores Plan.Then. Later reads
	// share the prefetched rows, which must not be modified.
	Prefetch(*Plan) error
	Appender
}

// Batcher is a Store that can run several callers' functions in one transaction. A function then
// sees the writes of those before it, and fails without affecting them. It must not block, nor
// modify the rows that it reads. Package commit implements Batcher.
type Batcher interface {
	Store
	// Batch is like Update. With an empty plan, it also starts all functions of Later.
	Batch(ctx context.Context, p *Plan, f func(Tx) error) error
	// Later runs f soon, with the next batch if there is one, and discards its error.
	Later(f func(Tx) error)
}

// Update calls f in a write transaction, which is batched if the store is a Batcher and the plan is
// not empty. The plan may be nil.
func Update(ctx context.Context, s Store, p *Plan, f func(Tx) error) error {
	if p == nil || len(p.Rows)+len(p.Ranges) == 0 {
		return s.Update(ctx, f)
	}
	if b, is := s.(Batcher); is {
		return b.Batch(ctx, p, f)
	}
	return s.Update(ctx, func(tx Tx) error {
		if database, is := tx.(Prefetcher); is {
			if err := database.Prefetch(p); err != nil {
				return err
			}
		}
		return f(tx)
	})
}
