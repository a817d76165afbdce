package storage

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// phase is the lifecycle state of a collection's change journal.
type phase uint64

const (
	absent   phase = iota
	filling        // writes are recorded; existing objects are being backfilled
	complete       // the backfill of existing objects has finished
	dropping       // writes are no longer recorded; the journal's rows are being deleted
)

// listed holds the phase and last use of one collection's change journal. It is stored in the
// storage_journals table as an array of these two fields.
type listed struct {
	phase phase
	used  int64 // when a node last renewed the journal, in Unix microseconds
}

func readJournals(r record.Reader) (map[string]listed, error) {
	all := make(map[string]listed)
	row, err := r.Get(journals, onlyRow...)
	if row == nil || err != nil {
		return all, err
	}
	in := pack.NewCursor(row.Doc)
	for range in.Map() {
		name, more := string(in.String()), in.Fields(2)
		all[name] = listed{phase(in.Uint()), in.Int()}
		if err := in.End(more); err != nil {
			return nil, err
		}
	}
	return all, in.Err()
}

// changeJournals loads the map of all change journals, lets f modify the map, and saves the result.
// All of this happens in one transaction.
func changeJournals(
	ctx context.Context, store record.Store, f func(record.Tx, map[string]listed) error,
) error {
	return store.Update(ctx, func(tx record.Tx) error {
		was, err := readJournals(tx)
		if err != nil {
			return err
		}
		all := maps.Clone(was)
		if err := f(tx, all); err != nil || maps.Equal(was, all) {
			return err
		}
		if len(all) == 0 {
			return tx.Delete(journals, onlyRow...)
		}
		doc := pack.AppendMap(nil, len(all))
		for _, name := range slices.Sorted(maps.Keys(all)) {
			doc = pack.AppendArray(pack.AppendString(doc, name), 2)
			doc = pack.AppendInt(pack.AppendUint(doc, uint64(all[name].phase)), all[name].used)
		}
		return tx.Put(journals, &record.Row{Key: onlyRow, Doc: doc})
	})
}

// Begin makes all nodes record the collection's changes, and waits until the existing objects have
// been added to the journal. The first call scans all objects of all collections.
func (j Journal) Begin(ctx context.Context, now int64) error {
	for {
		var is phase
		err := changeJournals(ctx, j.Store, func(tx record.Tx, all map[string]listed) (err error) {
			is, err = j.list(tx, all, now)
			return err
		})
		switch {
		case err != nil || is == complete:
			return err
		case is == filling:
			err = j.fill(ctx)
		default:
			err = j.drop(ctx)
		}
		if err != nil {
			return err
		}
	}
}

// list registers this journal in the map of all journals, or updates its last-use time if it is
// already there. It returns the journal's phase.
func (j Journal) list(tx record.Tx, all map[string]listed, now int64) (phase, error) {
	if is := all[j.Collection].phase; is != absent {
		all[j.Collection] = listed{is, now}
		return is, nil
	}
	if len(all) >= JournalsMax {
		return absent, fault.New(fault.ResourceExhausted, "%d collections have an index, or had "+
			"one in the last day: there can be no more", len(all))
	}
	all[j.Collection] = listed{filling, now}
	// Start the change numbers at the current time. A reader that holds a position in an earlier,
	// dropped journal of this collection is then far behind the new numbers, so it gets ErrBehind
	// and rebuilds its copy.
	for _, key := range j.headKeys() {
		row := &record.Row{Key: key, Columns: []record.Value{record.Uint(uint64(now))}}
		if err := tx.Put(heads, row); err != nil {
			return absent, err
		}
	}
	return filling, nil
}

// fill adds the collection's existing objects to the storage_recent table, which orders them by
// update time. Several nodes may run fill at once.
func (j Journal) fill(ctx context.Context) error {
	for in := (record.Range{Limit: record.RowsMax}); ; {
		page, err := tables.Scan(ctx, j.Store, Objects, in)
		if err != nil {
			return err
		}
		var keys [][]record.Value
		for _, row := range page.Rows {
			if row.Key[1].Text() == j.Collection {
				keys = append(keys, row.Key)
			}
		}
		if in.After = page.Next; len(keys) == 0 && page.Next != nil {
			continue
		}
		goesOn := false
		err = changeJournals(ctx, j.Store, func(tx record.Tx, all map[string]listed) error {
			is := all[j.Collection]
			if goesOn = is.phase == filling && page.Next != nil; is.phase != filling {
				return nil
			}
			if page.Next == nil {
				all[j.Collection] = listed{complete, is.used}
			}
			return putRecent(tx, keys)
		})
		if err != nil || !goesOn {
			return err
		}
	}
}

// putRecent adds objects to the storage_recent table. It rereads the objects, because they may have
// changed since they were scanned.
func putRecent(tx record.Tx, keys [][]record.Value) error {
	if len(keys) == 0 {
		return nil
	}
	rows, err := tx.GetMany(Objects, keys...)
	for _, row := range rows {
		var s stored
		if err == nil && row != nil {
			if s, err = parseStored(row); err == nil {
				err = tx.Put(recent, &record.Row{Key: recentKey(row.Key, s.updated)})
			}
		}
	}
	return err
}

// drop deletes the rows of a disabled change journal, and then unregisters the journal.
func (j Journal) drop(ctx context.Context) error {
	in := record.Range{Prefix: []record.Value{record.String(j.Collection)}, Limit: record.RowsMax,
		Loose: true} // nothing adds rows to a disabled journal
	for more := true; more; {
		err := changeJournals(ctx, j.Store, func(tx record.Tx, all map[string]listed) error {
			if more = false; all[j.Collection].phase != dropping {
				return nil
			}
			for _, t := range []*record.Table{changes, recent} {
				page, err := tx.Scan(t, in)
				if err == nil {
					err = tables.Delete(tx, t, page.Rows)
				}
				if more = page.Next != nil; more || err != nil {
					return err
				}
			}
			delete(all, j.Collection)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// JournalUnusedMax is how long a journal is kept after a node last renewed it.
const JournalUnusedMax = 24 * time.Hour

// KeepJournals marks the change journals of the needed collections as in use. It drops any journal
// that has not been marked for JournalUnusedMax.
func KeepJournals(ctx context.Context, store record.Store, needed []string, now int64) error {
	var unused []Journal
	err := changeJournals(ctx, store, func(tx record.Tx, all map[string]listed) error {
		unused = nil
		for _, name := range slices.Sorted(maps.Keys(all)) {
			is, j := all[name], Journal{store, name}
			switch {
			case slices.Contains(needed, name):
				all[name] = listed{is.phase, now}
			case now-is.used > JournalUnusedMax.Microseconds():
				all[name], unused = listed{dropping, is.used}, append(unused, j)
				for _, key := range j.headKeys() {
					if err := tx.Delete(heads, key...); err != nil {
						return err
					}
				}
			}
		}
		return nil
	})
	for i := 0; err == nil && i < len(unused); i++ {
		err = unused[i].drop(ctx)
	}
	return err
}
