package wal

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
)

// Found is either one Raft log entry that an Inspection has read, or a range of consecutive entries
// that it could not read.
type Found struct {
	Index, To uint64   // inclusive index range; both are equal for a single entry
	Entry     raft.Log // valid if Wrong is empty; the caller may retain it
	Bytes     int      // size of the stored entry
	Wrong     string   // describes the damage; empty if none
}

func (f *Found) name(group uint32) string {
	if f.Index == f.To {
		return entryName(group, f.Index)
	}
	return fmt.Sprintf("entries %d to %d of group %d", f.Index, f.To, group)
}

// Entries passes a group's log entries in an inclusive index range to the callback, until the
// callback returns false. Damaged entries are passed too. After damage, reading continues up to the
// last index recorded in the high-water marks file.
func (x *Inspection) Entries(group uint32, from, to uint64, each func(Found) bool) {
	for i := range x.Groups {
		if e := &x.Groups[i]; e.Group == group && e.Last > 0 && x.pebble != nil {
			x.entries(e, max(from, e.First), min(to, e.Last), each)
		}
	}
}

// entries implements Entries. If from is 0, it starts at the first stored entry.
func (x *Inspection) entries(e *Extent, from, to uint64, each func(Found) bool) {
	w := walk{x: x, e: e, next: from, to: to, each: each}
	if err := w.quick(); err != nil && !w.over {
		w.slow()
	}
	w.flush()
}

// A walk holds the state of a scan over one group's log entries.
type walk struct {
	x    *Inspection
	e    *Extent
	next uint64 // the expected index of the next entry, or 0 to accept any
	to   uint64
	each func(Found) bool
	bad  Found // pending range of damaged entries
	over bool  // the callback has returned false
}

// quick reads entries with an iterator, until the first read error.
func (w *walk) quick() error {
	low, high := appendEntryKey(nil, w.e.Group, w.next), appendEntryEnd(nil, w.e.Group, w.to)
	return disk.Scan(w.x.pebble.DB, low, high, func(key, value []byte) error {
		if w.take(key, value); w.over {
			return disk.ErrStop
		}
		return nil
	})
}

// slowFailuresMax limits the number of failed single-entry lookups, because Pebble's errors are
// expensive to build. This many take about 10 seconds.
const slowFailuresMax = 64 << 10

// slow looks up log entries one at a time, so that an unreadable entry does not hide the rest.
// Beyond the last index known to have been written, it stops at the first missing entry.
func (w *walk) slow() {
	failures := 0
	for i := max(w.next, w.e.begin); i <= w.to && !w.over; i++ {
		key := appendEntryKey(nil, w.e.Group, i)
		value, closer, err := w.x.pebble.Get(key)
		if err == nil {
			w.take(key, value)
			_ = closer.Close()
			continue
		}
		reason := "it is missing"
		if !errors.Is(err, pebble.ErrNotFound) {
			reason = "it cannot be read: " + err.Error()
		} else if i > w.e.KnownLast {
			return
		}
		if failures++; failures == slowFailuresMax && i < w.e.KnownLast {
			w.wrong(i, w.e.KnownLast, "not checked, because too many entries are damaged")
			return
		}
		if w.wrong(i, i, reason); i > w.e.KnownLast {
			return
		}
	}
}

// take decodes one stored log entry and passes it to the callback. It first reports any entries
// that are missing before this one.
func (w *walk) take(key, value []byte) {
	_, index, ok := parseEntryKey(key)
	if !ok || index == 0 {
		w.x.Damage.Add(unknownKey(key))
		return
	}
	if w.next != 0 && index > w.next {
		w.wrong(w.next, index-1, fmt.Sprintf("it is missing, though %d is there", index))
	}
	w.next = index + 1
	f := Found{Index: index, To: index, Bytes: len(value)}
	if reason := decodeEntry(key, value, &f.Entry); reason != "" {
		w.wrong(index, index, reason)
		return
	}
	w.flush()
	w.over = w.over || !w.each(f)
}

// wrong records a range of log entries as unreadable. It extends the previous range if the two are
// adjacent and have the same reason.
func (w *walk) wrong(from, to uint64, reason string) {
	if w.bad.Wrong == reason && w.bad.To+1 == from {
		w.bad.To = to
	} else {
		w.flush()
		w.bad = Found{Index: from, To: to, Wrong: reason}
	}
	w.next = to + 1
}

// flush passes the pending range of damaged entries, if any, to the callback.
func (w *walk) flush() {
	if w.bad.Wrong != "" && !w.over {
		bad := w.bad
		w.bad = Found{}
		w.over = !w.each(bad)
	}
}

// list returns all stored values, sorted by name.
func (s *stable) list() (values []Value) {
	for _, k := range s.marks() {
		v := s.values[k.key]
		values = append(values, Value{k.key, v.seq, v.data})
	}
	return values
}
