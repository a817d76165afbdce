package leaderboard

import "github.com/thronggrid/throng/grid"

// Approximate memory overhead of boards and records in bytes, excluding their strings.
const (
	boardBytes  = 1600 // per board, if it has few records
	recordBytes = 52   // per record, averaged over records with and without a subscore
	noteBytes   = 48
	detailBytes = 56
)

// Sizes returns the count and memory use of the boards and their records. It is O(1), and may run
// concurrently with queries. The counts include the boards on disk.
func (b *Boards) Sizes() (boards, records grid.Size) {
	n, swapped := int64(b.byName.Len()), b.byName.Swapped()
	inMemory := (n*boardBytes + int64(b.texts)) * (n - swapped.Count) / max(1, n)
	all := int64(b.records)*recordBytes + int64(b.extraBytes)
	return grid.Size{Count: n - int64(b.shadows), Bytes: inMemory + swapped.Index},
		grid.Size{Count: int64(b.records), Bytes: max(0, all-swapped.Freed-b.savedBytes)}
}

// DiskBytes returns the size of the idle boards and old periods, which Sizes omits.
func (b *Boards) DiskBytes() int64 {
	all := int64(b.byName.Len())*boardBytes + int64(b.texts)
	all += int64(b.records)*recordBytes + int64(b.extraBytes)
	boards, records := b.Sizes()
	return max(0, all-boards.Bytes-records.Bytes)
}

// SealedBytes returns the size of the periods that are in files, as Sizes and DiskBytes count them
// together, and the size of those files.
func (b *Boards) SealedBytes() (records, files int64) {
	b.eachSealed(func(_ *board, p *period) {
		records += max(0, p.bytes()-int64(p.sealed.editBytes))
		files += p.fileBytes()
	})
	return records, files
}

// extraBytes returns the size of the records' metadata and optional fields in all periods.
func (x *board) extraBytes() int {
	n := x.now.extraBytes
	for i := range x.past {
		n += x.past[i].extraBytes
	}
	return n
}

// texts returns the total length of the board's name and other strings.
func (x *board) texts() int {
	n := len(x.name) + len(x.schedule) + len(x.metadata)
	if x.rules != nil {
		n += len(x.rules.Title) + len(x.rules.Description)
	}
	return n
}
