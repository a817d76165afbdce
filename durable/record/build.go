package record

import (
	"encoding/binary"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/record"
)

// An index is built in steps, and each step blocks other writers. These constants limit the size of
// a step.
const (
	buildRowsMax  = 1000
	buildBytesMax = 1 << 20
	buildLogEvery = 100 // steps between progress messages
)

// build adds a table's existing rows to the indexes that its latest schema upgrade created.
func (s *Store) build(t *record.Table) error {
	var names []string
	at := s.shapes.Load().of[t]
	for _, x := range t.Indexes[at.built:at.kept] {
		names = append(names, x.Name)
	}
	log := s.migrationLog(at)
	log.Info("waiting for record table indexes to be built", "table", t.Name, "indexes", names)
	rows := 0
	for steps := 1; s.shapes.Load().of[t].built < at.kept; steps++ {
		if s.closing() {
			return errClosed()
		}
		if err := s.step(func(b *pebble.Batch) (*shape, error) {
			n, done, err := s.buildSome(b, at)
			rows += n
			if !done {
				return nil, err
			}
			return newShape(t, at.id, at.version), err
		}); err != nil {
			return err
		}
		if steps%buildLogEvery == 0 {
			log.Info("building record table indexes", "table", t.Name, "rows", rows)
		}
	}
	log.Info("finished building record table indexes", "table", t.Name, "rows", rows)
	return nil
}

// buildSome indexes the next batch of rows and records the progress.
func (s *Store) buildSome(b *pebble.Batch, at *shape) (rows int, done bool, err error) {
	key := buildKey(at.id)
	from, err := s.builtUpTo(at)
	if err != nil {
		return 0, false, err
	}
	low := append(at.appendHead(nil, record.ByKey), from...)
	if len(from) > 0 {
		low = append(low, 0) // resume after the last indexed key
	}
	last, entry, done := []byte(nil), []byte(nil), true
	high := record.Successor(at.appendHead(nil, record.ByKey))
	err = disk.Scan(s.pebble, low, high, func(rowKey, value []byte) (err error) {
		if rows == buildRowsMax || b.Len() >= buildBytesMax {
			done = false
			return disk.ErrStop
		}
		row, reason := at.decodeRow(rowKey, value)
		if reason != "" {
			return disk.Corrupt(rowName(at, rowKey), reason)
		}
		for i := at.built; i < at.kept && err == nil; i++ {
			entry = at.appendIndexKey(entry[:0], i, row)
			err = b.Set(entry, nil, nil)
		}
		last = append(last[:0], rowKey...)
		rows++
		return err
	})
	if err != nil {
		return rows, false, s.fail(fmt.Errorf("read the table %s: %w", at.Name, err))
	}
	if done {
		return rows, true, b.Delete(key, nil)
	}
	return rows, false, b.Set(key, encodeBuild(key, last[rowHeadBytes:]), nil)
}

// buildKey returns the key that stores a table's index build progress.
func buildKey(id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{buildPrefix}, id)
}

// encodeBuild encodes the progress of an index build. upTo is the key of the last indexed row, or
// empty if no row is indexed yet.
func encodeBuild(key, upTo []byte) []byte { return sealed(key, upTo) }

func decodeBuild(key, value []byte) (id uint32, upTo []byte, ok bool) {
	if len(key) != rowHeadBytes || key[0] != buildPrefix || !disk.Sealed(key, value) ||
		value[0] != storeVersion {
		return 0, nil, false
	}
	return binary.BigEndian.Uint32(key[1:]), value[disk.SealBytes:], true
}

// builtUpTo returns the last row key that an index build has covered.
func (s *Store) builtUpTo(at *shape) ([]byte, error) {
	key := buildKey(at.id)
	value, err := readValue(s.pebble, key)
	if err != nil {
		return nil, s.fail(fmt.Errorf("read the index build progress of table %s: %w",
			at.Name, err))
	}
	_, upTo, ok := decodeBuild(key, value)
	if !ok {
		return nil, s.fail(disk.Corrupt("the index build progress of the table "+at.Name,
			"its checksum does not match"))
	}
	return upTo, nil
}
