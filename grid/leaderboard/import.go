package leaderboard

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The sets through which boards and records are imported from Nakama. A board must be written
// before its records.
var (
	ImportedBoards = slotSet("boards", kindImportBoards, kindExportBoards,
		func(key []byte) string { return fmt.Sprintf("board %q", key) })
	ImportedRecords = slotSet("board_records", kindImportRecords, kindExportRecords,
		func(key []byte) string {
			r, _ := parseRecordKey(key)
			return fmt.Sprintf("record of %v on board %q (expiry %d)", r.Owner, r.Board, r.End)
		})
)

// ImportedBoard is a leaderboard or tournament as Nakama stores it. Times are in Unix seconds.
//
//codec:generate append=.append decode=decodeImportedBoard
type ImportedBoard struct {
	Name          string `codec:"-"`
	Sort          Sort
	Operator      Operator
	Authoritative bool
	Unranked      bool
	Schedule      string // the result of cron.Normalize
	Metadata      string
	Created       int64
	Rules         *Rules `codec:"optionalRules"` // nil unless the board is a tournament
	Entrants      Period // see InfoReply.Entrants
}

// Item returns the board's key and value in ImportedBoards, or an error if it exceeds a limit.
func (r *ImportedBoard) Item() (key, value []byte, err error) {
	return bulk.SlotKey(grid.SlotOf(r.Name), []byte(r.Name)), r.append(nil), r.check()
}

func (r *ImportedBoard) check() error {
	if r.Created < 1 {
		return fault.New(fault.InvalidArgument, "the board has no creation time")
	}
	set := r.settings()
	return cmp.Or(checkPublicName(r.Name), set.check())
}

func (r *ImportedBoard) settings() settings {
	return settings{sort: r.Sort, operator: r.Operator, authoritative: r.Authoritative,
		schedule: r.Schedule, metadata: r.Metadata, created: r.Created,
		options: options{r.Unranked, r.Rules}}
}

// checkPublicName validates a board's name, and rejects the internal keys of stripes.
func checkPublicName(name string) error {
	_, err := refuseStripeKey([]byte(name), checkName([]byte(name)))
	return err
}

// UnlimitedAttempts is the number of attempts that Nakama reports when they are not limited.
const UnlimitedAttempts = 1_000_000

// ImportedRecord is a record as Nakama stores it. Times are in Unix seconds.
//
//codec:generate append=.append decode=decodeImportedRecord
type ImportedRecord struct {
	Board            string  `codec:"-"`
	End              int64   `codec:"-"` // the end of the record's period, or 0 for never
	Owner            grid.ID `codec:"-"`
	Score, Subscore  int64
	Username         string
	Metadata         string
	Created, Updated uint32
	Writes           int `codec:"size"` // 0 if the owner has only joined a tournament
	Attempts         int `codec:"size"` // the owner's limit on Writes, including extra attempts
	// Stamp is set by Export if the record breaks ties by this logical time, and not by Owner.
	Stamp int64 `codec:"-"`
}

// Item returns the record's key and value in ImportedRecords, or an error if it exceeds a limit.
func (r *ImportedRecord) Item() (key, value []byte, err error) {
	key = append(append(make([]byte, 0, len(r.Board)+recordKeyBytes), r.Board...), 0)
	key = append(binary.BigEndian.AppendUint64(key, uint64(r.End)), r.Owner[:]...)
	return bulk.SlotKey(grid.SlotOf(r.Board), key), r.append(make([]byte, 0, 64)), r.check()
}

// recordKeyBytes is the length of an imported record's key after the board's name: a zero byte, the
// period's end and the owner.
const recordKeyBytes = 1 + 8 + len(grid.ID{})

// parseRecordKey returns a record with only its Board, End and Owner. Board aliases the key.
func parseRecordKey(key []byte) (r ImportedRecord, err error) {
	n := len(key) - recordKeyBytes
	if n < 0 {
		return r, errImportKey
	}
	r.Board, r.Owner = pack.View(key[:n]), grid.ID(key[n+9:])
	r.End = int64(binary.BigEndian.Uint64(key[n+1:]))
	return r, checkPublicName(r.Board)
}

var errImportKey = fault.New(fault.InvalidArgument, "the key of an imported item is too short")

func (r *ImportedRecord) check() error {
	switch {
	case r.Owner == grid.ID{}:
		return fault.New(fault.InvalidArgument, "the zero UUID cannot own a record")
	case r.Created == 0:
		return fault.New(fault.InvalidArgument, "the record has no creation time")
	case r.End < 0 || r.End == endlessPeriod || r.End > endMax:
		return fault.New(fault.InvalidArgument, "the expiry time %d is out of range", r.End)
	case r.Score == math.MinInt64 || r.Subscore == math.MinInt64:
		return errRange
	}
	return cmp.Or(grid.Names{Username: r.Username}.Check(),
		checkText("record's metadata", r.Metadata, ImportedMetadataBytesMax))
}

// importBatch is the body of the commands and queries that access imported items, and of the
// queries' replies.
//
//codec:generate command append=.append
type importBatch struct{ items []importItem }

type importItem struct {
	key   []byte `codec:"view"` // the key of a bulk.Item, without the slot number at its start
	value []byte `codec:"view"` // empty if the item is missing or must be deleted
}

// slotKeyBytes is the length of the slot number at the start of a bulk.SlotKey.
const slotKeyBytes = 2

// slotSet returns a set that sends each slot its part of a batch in one command or query.
func slotSet(name string, command, query grid.Kind, describe func([]byte) string) *bulk.Set {
	trim := func(key []byte) []byte { return key[min(slotKeyBytes, len(key)):] }
	set := &bulk.Set{Name: name, Describe: func(key []byte) string { return describe(trim(key)) }}
	set.Write = func(ctx context.Context, s *grid.Services, items []bulk.Item) error {
		key := func(i int) []byte { return items[i].Key }
		return bulk.BySlot(len(items), key, func(slot grid.Slot, from, to int) error {
			var b importBatch
			for _, item := range items[from:to] {
				b.items = append(b.items, importItem{trim(item.Key), item.Value})
			}
			_, err := s.Calls.Repeat(ctx, slot, command, b.append(nil))
			return err
		})
	}
	set.Read = func(ctx context.Context, s *grid.Services, keys [][]byte) ([][]byte, error) {
		values, key := make([][]byte, len(keys)), func(i int) []byte { return keys[i] }
		return values, bulk.BySlot(len(keys), key, func(slot grid.Slot, from, to int) error {
			var b importBatch
			for _, key := range keys[from:to] {
				b.items = append(b.items, importItem{key: trim(key)})
			}
			found, err := call.Query[importBatch](ctx, s.Calls, slot, query, b)
			for i, item := range found.items[:min(len(found.items), to-from)] {
				if len(item.value) > 0 {
					values[from+i] = item.value
				}
			}
			return err
		})
	}
	return set
}
