package record

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/grid/record"
)

// Inspection is a read-only scan of the record tables that collects errors and continues. It is not
// safe for concurrent use.
type Inspection struct {
	Last   uint64       // number of the last transaction
	Known  uint64       // last acknowledged transaction, from the high-water mark file, or 0
	Tables []Stored     // sorted by name
	Damage disk.Damages // corruption found

	pebble *disk.View // nil if Pebble could not be opened
	shapes map[uint32]*shape
	counts map[uint32]*Stored
	hidden bool // some rows or entries of indexes could not be read
}

// Stored summarizes one stored table.
type Stored struct {
	Table   *record.Table
	Number  uint32   // table ID
	Rows    uint64   // intact rows
	Damaged uint64   // corrupt rows
	Bytes   int64    // stored size of all rows
	Indexed []uint64 // number of entries in each index; see countCovered
}

// Found is a row that an Inspection has read.
type Found struct {
	Key   []byte      // the row's raw Pebble key
	Row   *record.Row // nil if the row is damaged
	Bytes int         // size of the stored value
	Wrong string      // describes the damage; empty if none
}

// InspectMark reads the number of the last acknowledged transaction from the high-water mark file.
// It returns 0 if the number is unknown. It works while the node is running.
func InspectMark(fsys vfs.FS, dir string) (last uint64, err error) {
	path := fsys.PathJoin(dir, markName)
	f, err := fsys.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("open %s: %w", path, err)
	}
	last, err = readMark(f, path)
	return last, errors.Join(err, f.Close())
}

// Inspect scans all record tables of a stopped node. It fails if there are none or a newer release
// wrote them.
func Inspect(fsys vfs.FS, dir string) (*Inspection, error) {
	x := &Inspection{shapes: map[uint32]*shape{}, counts: map[uint32]*Stored{}}
	path := fsys.PathJoin(dir, dirName)
	_, err := fsys.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("there are no record tables in %s: %w", dir, err)
	}
	if err != nil {
		return nil, fmt.Errorf("look for record tables in %s: %w", dir, err)
	}
	if x.Known, err = InspectMark(fsys, dir); err != nil {
		return nil, err
	}
	if x.pebble, err = disk.OpenView(fsys, path); err != nil {
		if x.Damage.Collect(err) == nil {
			return x, nil
		}
		return nil, err
	}
	x.pebble.VerifyTables(x.Damage.Add)
	if err := x.read(); err != nil {
		return nil, errors.Join(err, x.Close())
	}
	return x, nil
}

// Close releases the files.
func (x *Inspection) Close() error {
	if x.pebble == nil {
		return nil
	}
	return x.pebble.Close()
}

// read scans the catalog, rows and indexes. Damage is only collected; read fails only if a newer
// release wrote the data.
func (x *Inspection) read() error {
	if err := x.readCatalog(); err != nil {
		return err
	}
	last, err := lastNumber(x.pebble.DB)
	if err == nil {
		x.Last = last
		err = check(last, x.Known)
	}
	x.Damage.Add(x.pebble.Damage(err))
	x.scan(rowPrefix, func(key, value []byte) error {
		s, count, err := x.tableOf(key, rowHeadBytes)
		if err != nil {
			return err
		}
		count.Bytes += int64(len(value))
		if _, reason := s.decodeRow(key, value); reason != "" {
			count.Damaged++
			return disk.Corrupt(rowName(s, key), reason)
		}
		count.Rows++
		return nil
	})
	coarse := map[*Stored]bool{}
	x.scan(indexPrefix, func(key, value []byte) error {
		_, count, err := x.tableOf(key, indexHeadBytes)
		if err != nil {
			return err
		}
		if at := int(key[indexHeadBytes-1]); at < len(count.Indexed) {
			if count.Indexed[at]++; len(value) > 0 {
				coarse[count] = true
			}
			return nil
		}
		return unknownKey(key)
	})
	for t := range coarse {
		x.countCovered(t)
	}
	x.compare()
	return nil
}

// countCovered corrects the counts of a table with block entries. An entry that covers rows counts
// once per row, and an entry that covers none still counts once.
func (x *Inspection) countCovered(t *Stored) {
	has := func(key []byte) (n uint64) { // the scan of the indexes has reported any read error
		if found, _ := hasKey(x.pebble.DB, key); found {
			n = 1
		}
		return n
	}
	var block []byte
	seen := map[string]uint64{} // whether each entry that the block's rows could have exists
	x.Rows(t, func(f Found) bool {
		if !bytes.Equal(blockOf(f.Key), block) {
			block = blockOf(f.Key)
			clear(seen)
		}
		for at := 0; at < len(t.Indexed) && f.Row != nil; at++ {
			entry := x.shapes[t.Number].appendIndexKey(nil, at, f.Row)
			covered, known := seen[string(blockOf(entry))]
			if !known {
				covered = has(blockOf(entry))
				seen[string(blockOf(entry))] = covered
				t.Indexed[at] -= covered
			}
			if covered == 1 {
				t.Indexed[at] += 1 - has(entry)
			}
		}
		return true
	})
}

// compare checks that each fully built index covers as many rows as its table has (invariant I2 in
// doc.go).
func (x *Inspection) compare() {
	for i := range x.Tables {
		t := &x.Tables[i]
		for at, n := range t.Indexed[:x.shapes[t.Number].built] {
			if n != t.Rows+t.Damaged && !x.hidden {
				x.Damage.Add(disk.Corrupt(fmt.Sprintf("the index %s of the table %s",
					t.Table.Indexes[at].Name, t.Table.Name), fmt.Sprintf(
					"it has %d entries for %d rows", n, t.Rows+t.Damaged)))
			}
		}
	}
}

// readCatalog loads the definitions of the stored tables.
func (x *Inspection) readCatalog() error {
	c := catalog{tables: map[string]catalogEntry{}, builds: map[uint32]bool{}}
	var newer error
	x.scan(catalogPrefix, func(key, value []byte) error {
		newer = errors.Join(newer, x.Damage.Collect(c.add(key, value)))
		return nil
	})
	if newer != nil {
		return newer
	}
	x.scan(buildPrefix, c.addBuild)
	for _, name := range slices.Sorted(maps.Keys(c.tables)) {
		entry := c.tables[name]
		t, err := schema.Decode(name, entry.schema)
		if err != nil {
			x.Damage.Add(disk.Corrupt("the catalog of the record tables", err.Error()))
			continue
		}
		x.shapes[entry.id] = c.shape(t, entry.id, t.Latest())
		x.Tables = append(x.Tables,
			Stored{Table: t, Number: entry.id, Indexed: make([]uint64, len(t.Indexes))})
	}
	for i := range x.Tables {
		x.counts[x.Tables[i].Number] = &x.Tables[i]
	}
	return nil
}

// Rows passes a table's rows to the callback in key order, until the callback returns false.
func (x *Inspection) Rows(t *Stored, each func(Found) bool) {
	s := x.shapes[t.Number]
	low, high := s.bounds(record.Bounds{Index: record.ByKey})
	// Ignore read errors, which Inspect has already reported.
	_ = disk.Scan(x.pebble.DB, low, high, func(key, value []byte) error {
		f := Found{Key: slices.Clone(key), Bytes: len(value)}
		if f.Row, f.Wrong = s.decodeRow(f.Key, value); !each(f) {
			return disk.ErrStop
		}
		return nil
	})
}

// scan runs the callback for every key with the prefix and collects the errors. After a read error
// it skips to the next sstable.
func (x *Inspection) scan(prefix byte, load func(key, value []byte) error) {
	from, end := []byte{prefix}, []byte{prefix + 1}
	for from != nil && bytes.Compare(from, end) < 0 {
		last := slices.Clone(from)
		err := disk.Scan(x.pebble.DB, from, end, func(key, value []byte) error {
			last = append(last[:0], key...)
			x.Damage.Add(load(key, value))
			return nil
		})
		if err == nil {
			return
		}
		x.hidden = true
		from = x.nextBoundary(last)
		x.Damage.Add(fmt.Errorf("read after key %q: %w", last, x.pebble.Damage(err)))
	}
}

// nextBoundary returns the first sstable boundary after key, or nil.
func (x *Inspection) nextBoundary(key []byte) (next []byte) {
	levels, err := x.pebble.SSTables()
	if err != nil {
		return nil
	}
	for _, t := range slices.Concat(levels...) {
		end := append(slices.Clone(t.Largest.UserKey), 0)
		for _, at := range [][]byte{t.Smallest.UserKey, end} {
			if bytes.Compare(at, key) > 0 && (next == nil || bytes.Compare(at, next) < 0) {
				next = at
			}
		}
	}
	return next
}

// tableOf returns the table that a row key or index key belongs to.
func (x *Inspection) tableOf(key []byte, headBytes int) (*shape, *Stored, error) {
	if len(key) < headBytes {
		return nil, nil, unknownKey(key)
	}
	id := binary.BigEndian.Uint32(key[1:])
	if x.shapes[id] == nil {
		return nil, nil, unknownKey(key)
	}
	return x.shapes[id], x.counts[id], nil
}

func unknownKey(key []byte) error {
	return disk.Corrupt(fmt.Sprintf("the key %q of the record tables", key),
		"it belongs to no table")
}

func rowName(s *shape, key []byte) string {
	return fmt.Sprintf("the row %q of the table %s", key[rowHeadBytes:], s.Name)
}
