package ranking

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// JournalRecordsMin is the size from which a set lists its latest changes.
	JournalRecordsMin = 1024
	// A set lists up to one change for every two records, and at most journalEntriesMax. Beyond
	// that, writing the whole set costs little more.
	journalEntriesMax = 4 << 20
)

// deletion marks a journal entry for a deleted record. No ordinal has this bit.
const deletion Ordinal = 1 << 31

// journal lists a set's latest changes, so that a checkpoint can write only those. Its slices are
// only appended to or replaced, because frozen sets share them.
type journal struct {
	identity *pack.Identity // shared by a set and its forks
	first    uint64         // the number of changes before entries[0]
	entries  []Ordinal
	removed  []grid.ID // the owner for each deletion among the entries
	shared   int       // the number of entries that a frozen set may have
}

func (j *journal) fork() journal {
	next := *j
	next.shared = len(j.entries)
	return next
}

// note records a change of a set that has the given number of records.
func (j *journal) note(entry Ordinal, records int) {
	n := len(j.entries)
	if n > j.shared && j.entries[n-1] == entry {
		return // one write can change the score, the details and the metadata
	}
	if records < JournalRecordsMin {
		*j = journal{identity: j.identity, first: j.first + uint64(n) + 1}
		return
	}
	if n >= min(records/2, journalEntriesMax) {
		j.forget(n / 2)
	}
	j.entries = append(j.entries, entry)
}

func (j *journal) noteDeletion(o Ordinal, owner grid.ID, records int) {
	j.note(o|deletion, records)
	if len(j.entries) > 0 {
		j.removed = append(j.removed, owner)
	}
}

// forget drops the oldest n entries.
func (j *journal) forget(n int) {
	j.removed = slices.Clone(j.removed[deletions(j.entries[:n]):])
	j.entries = append(make([]Ordinal, 0, len(j.entries)+1), j.entries[n:]...)
	j.first += uint64(n)
	j.shared = max(0, j.shared-n)
}

func deletions(entries []Ordinal) (n int) {
	for _, entry := range entries {
		if entry&deletion != 0 {
			n++
		}
	}
	return n
}

// Touch records a change of data that the caller stores beside a record.
func (s *Set) Touch(o Ordinal) { s.journal.note(o, s.n) }

// Version identifies the content of a frozen set. A fork has the same owner, and a higher number
// once it changes.
func (s *Set) Version() pack.Version {
	j := &s.journal
	return pack.Version{Owner: j.identity, Number: j.first + uint64(len(j.entries))}
}

// OldestVersion returns the lowest version number that ChangesSince accepts.
func (s *Set) OldestVersion() uint64 { return s.journal.first }

// ChangesSince returns the owners who were deleted since an earlier version of the set, and the
// present records that were added or changed. An owner can be in both lists. It works on a frozen
// set.
func (s *Set) ChangesSince(version uint64) (removed []grid.ID, changed []Ordinal) {
	j := &s.journal
	entries := j.entries[version-j.first:]
	seen := make([]uint64, s.table.next/64+1)
	for _, entry := range slices.Backward(entries) {
		o := entry &^ deletion
		bit := uint64(1) << (o % 64)
		if seen[o/64]&bit == 0 && entry&deletion == 0 {
			changed = append(changed, o)
		}
		seen[o/64] |= bit
	}
	return slices.Clip(j.removed[len(j.removed)-deletions(entries):]), changed
}
