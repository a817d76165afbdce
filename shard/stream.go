package shard

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
)

// StreamSlots passes each used slot of a cluster to the callback once, and holds only one in memory
// at a time. The open function returns a shard's snapshot, or nil if it has none. All snapshots
// must be from one point in time. Of a migrating slot, it passes the copy that DetachedSlots keeps.
// The store, which may be nil, receives the slots' history.
func StreamSlots(
	shards int, segments segment.Store, open func(shard int) (io.ReadCloser, error),
	each func(grid.Slot, *slot.Slot) error,
) error {
	from := snapshots{open, segments}
	var ranks [grid.Slots]uint64 // the highest rank of each slot; see DetachedSlots.Rank
	var holders [grid.Slots]int  // the shard that has the copy with that rank
	for number := range shards {
		err := from.readCopies(number, func(at grid.Slot, s *slot.Slot, rank uint64) error {
			if rank <= ranks[at] {
				return nil
			}
			ranks[at] = rank
			holders[at] = number
			if rank != served {
				return nil // a later shard may have a better copy
			}
			return each(at, s)
		})
		if err != nil {
			return err
		}
	}
	var again []int // the shards that have the best copy of a slot which no shard served
	for at, rank := range &ranks {
		if rank != 0 && rank != served && !slices.Contains(again, holders[at]) {
			again = append(again, holders[at])
		}
	}
	for _, number := range again {
		err := from.readCopies(number, func(at grid.Slot, s *slot.Slot, rank uint64) error {
			if rank == served || holders[at] != number {
				return nil
			}
			return each(at, s)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// snapshots is the input of StreamSlots.
type snapshots struct {
	open     func(shard int) (io.ReadCloser, error)
	segments segment.Store
}

// readCopies passes each complete copy of a slot in a shard's snapshot to the callback.
func (from snapshots) readCopies(
	number int, each func(at grid.Slot, s *slot.Slot, rank uint64) error,
) error {
	file, err := from.open(number)
	if err != nil || file == nil {
		return err
	}
	r := &abortableReader{from: file}
	var moving DetachedSlots
	_, err = decode(r, disks{segments: from.segments}, func(head) {}, func(at int, s *slot.Slot) {
		if r.err == nil {
			r.err = each(grid.Slot(at), s, served)
		}
	}, func(at grid.Slot, x *move) {
		defer x.close()
		moving.offerMoving(at, x)
		rank := moving.Rank(at)
		if rank > 0 && r.err == nil {
			r.err = each(at, moving.Take(at), rank)
		}
	})
	if r.err != nil {
		err = r.err
	} else if err != nil {
		err = fmt.Errorf("read shard %d: %w", number, err)
	}
	return errors.Join(err, file.Close())
}

// abortableReader fails once err is set. It stops decode, whose callbacks cannot return an error.
type abortableReader struct {
	from io.Reader
	err  error
}

func (r *abortableReader) Read(b []byte) (int, error) {
	if r.err != nil {
		return 0, r.err
	}
	return r.from.Read(b)
}
