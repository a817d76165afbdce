package leaderboard

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
)

const (
	// swappedPeriodsMax is the most past periods of a board that moves to disk as a whole.
	swappedPeriodsMax = 1000

	// A job takes no further period once it has sealRecords records or sealPeriodsMax periods.
	sealRecords    = 100_000
	sealPeriodsMax = 1024

	// A period is written again once its edits take a rewriteShare of the file's size, and at least
	// rewriteBytesMin.
	rewriteShare    = 64
	rewriteBytesMin = 4 << 10

	// Any edited period is written again, which erases deleted players' records. The delay after
	// its first edit depends on the file's hash, since one player can be in every period.
	rewriteDelayMin = 3 * 24 * time.Hour
	rewriteDelayMax = 7 * 24 * time.Hour
)

// isLarge reports whether the board is too large to move to disk as a whole.
func (x *board) isLarge() bool {
	return len(x.past) > swappedPeriodsMax || (boardCodec{}).Size(x) > swappedBytesMax ||
		x.hasSealed()
}

func (x *board) hasSealed() bool {
	return slices.ContainsFunc(x.past, func(p period) bool { return p.sealed != nil })
}

// maySeal reports whether a past period with the given end may leave memory. Imported periods can
// lie in the future, and the hidden boards of shadow-banned players are small.
func (x *board) maySeal(end int64) bool {
	if x.rules != nil && x.held.awaitsRoot(end) { // a late edit may open it again
		return false
	}
	return (x.now.end == 0 || end < x.now.end) && !isShadow(x.name)
}

// needsWriting reports whether a large board's period should get a new segment, at a time in Unix
// seconds.
func (p *period) needsWriting(now int64) bool {
	if p.sealed == nil {
		return true
	}
	if p.gap != nil {
		return false
	}
	edits := int64(p.sealed.editBytes)
	file := p.sealed.file.Info()
	if !file.OnDisk() {
		return file.Size >= segment.FileBytesMin || edits > 0
	}
	isWorthIt := edits > max(file.Size/rewriteShare, rewriteBytesMin)
	return isWorthIt || (edits > 0 && p.sealed.file.isOverdue(now))
}

// isOverdue reports whether an edited file has waited long enough, at a time in Unix seconds.
func (f *periodFile) isOverdue(now int64) bool {
	const spread = uint64((rewriteDelayMax - rewriteDelayMin) / time.Second)
	name := f.Info().Name
	delay := int64(rewriteDelayMin/time.Second) + int64(binary.BigEndian.Uint64(name[:])%spread)
	waited := now - f.lastUnedited()
	return waited >= delay || waited < 0 // negative if the clock was set back
}

// lastUnedited returns a time in Unix seconds that is not after the file's first edit. A snapshot
// stores it as the file's time, so that a restart does not move the deadline.
func (f *periodFile) lastUnedited() int64 { return cmp.Or(f.uneditedAt.Load(), f.Info().Made) }

// noteUnedited records the time in the board's files that have no edits.
func (x *board) noteUnedited(now int64) {
	for i := range x.past {
		p := &x.past[i]
		if p.gap != nil {
			continue // a backup encodes its time twice, for the data and for the digest
		}
		if p.sealed != nil && p.sealed.editBytes == 0 {
			p.sealed.file.uneditedAt.Store(now)
		}
	}
}

// fileBytes returns the size of the period's segment on disk, or 0.
func (p *period) fileBytes() int64 {
	if p.sealed == nil || !p.sealed.file.Info().OnDisk() {
		return 0
	}
	return p.sealed.file.Info().Size
}

// periodsToSeal returns the periods for the board's next job.
func (x *board) periodsToSeal(now int64, admit admitFunc) (due []period) {
	if len(x.past) == 0 || !x.isLarge() {
		return nil
	}
	records := 0
	for _, p := range x.past {
		if !x.maySeal(p.end) || !p.needsWriting(now) {
			continue
		}
		replaces := p.fileBytes()
		writes := cmp.Or(replaces, p.bytes())
		if !admit(x.periodName(&p), writes, replaces) {
			continue
		}
		due = append(due, p)
		records += p.len()
		if records >= sealRecords || len(due) == sealPeriodsMax {
			break
		}
	}
	return due
}

func (x *board) periodName(p *period) string {
	return fmt.Sprintf("period %d of the leaderboard %q", p.end, x.name)
}

// admitFunc decides whether a job may write a period that is due. It receives a unique name for the
// period, and the approximate sizes of the new segment and of the one that it replaces.
type admitFunc = func(name string, writes, replaces int64) bool

// NextSeal returns a job that writes some closed periods to segments, or nil. The time is in Unix
// seconds. It needs exclusive access to b.
func (b *Boards) NextSeal(now int64, admit admitFunc) segment.Job {
	var job *sealJob
	var saved int64
	b.byName.AscendInMemory("", func(_ string, x *board) bool {
		saved += x.savedBytes()
		x.noteUnedited(now)
		if due := x.periodsToSeal(now, admit); len(due) > 0 {
			job = &sealJob{boards: b, board: *x, periods: due}
		}
		return job == nil
	})
	if job == nil {
		b.savedBytes = saved
		return nil
	}
	b.gen++ // as after Clone, changes must not reach the job's periods
	job.board.now = period{}
	job.board.past = nil
	return job
}

// Segments appends the segments on disk that the boards use.
func (b *Boards) Segments(all []segment.File) []segment.File {
	b.eachSealed(func(_ *board, p *period) { all = append(all, p.sealed.file.File) })
	return all
}

// sealJob writes some periods of one board.
type sealJob struct {
	boards  *Boards
	board   board    // only its settings
	periods []period // as they were when the job began
	// written has an element for each period that Write has tried, which is nil after a failure.
	written []*sealedRecords
}

// Write implements segment.Job. A period that fails does not hold up the others.
func (j *sealJob) Write(store segment.Store, pause func() error) (failure error) {
	for i := range j.periods {
		if err := pause(); err != nil {
			return cmp.Or(failure, err)
		}
		p := &j.periods[i]
		sealed, err := j.writeOne(p, store, pause)
		j.written = append(j.written, sealed)
		if err != nil && failure == nil {
			failure = fmt.Errorf("write %s: %w", j.board.periodName(p), err)
		}
	}
	return failure
}

func (j *sealJob) writeOne(
	p *period, store segment.Store, pause func() error,
) (_ *sealedRecords, err error) {
	defer segment.Catch(&err)
	w := j.board.newFileWriter(store)
	defer w.Cancel()
	err = j.board.writePeriod(w, p, func() error { return cmp.Or(w.Err(), pause()) })
	if err != nil {
		return nil, err
	}
	sealed := w.finish()
	if w.Err() != nil {
		return nil, w.Err()
	}
	return sealed, nil
}

// Commit implements segment.Job. It repeats the changes that a period has had since the job began,
// and skips the period if they are unknown.
func (j *sealJob) Commit() {
	b := j.boards
	x, found := b.byName.Get(j.board.name)
	if !found {
		return
	}
	past := slices.Clone(x.past)
	for n, sealed := range j.written {
		was := &j.periods[n]
		i, found := x.findPast(was.end)
		if sealed == nil || !found || !x.maySeal(was.end) {
			continue
		}
		p := &past[i]
		owners, known := p.changedSince(was)
		if !known {
			continue
		}
		for k := range owners {
			sealed = x.withRow(sealed, &owners[k], x.rowOf(p, &owners[k]))
		}
		p.useSealed(sealed)
	}
	b.savedBytes -= x.savedBytes()
	x = b.writableHead(x)
	x.past = past
	b.savedBytes += x.savedBytes()
	b.hasSealed = true
}

func (p *period) useSealed(s *sealedRecords) {
	p.sealed = s
	p.set = nil
	p.notes = nil
}

// changedSince returns the owners whose records may differ from an earlier state of the period.
func (p *period) changedSince(was *period) (owners []grid.ID, known bool) {
	if p.sealed != nil && was.sealed != nil {
		return p.sealed.changedSince(was.sealed), p.sealed.file == was.sealed.file
	}
	if p.set == nil || was.set == nil {
		return nil, false
	}
	old := was.set.Version()
	if old.Owner != p.set.Version().Owner || old.Number < p.set.OldestVersion() {
		return nil, false
	}
	owners, changed := p.set.ChangesSince(old.Number)
	for _, o := range changed {
		owners = append(owners, p.set.At(o).Owner)
	}
	return owners, true
}

func (s *sealedRecords) changedSince(was *sealedRecords) (owners []grid.ID) {
	for _, e := range s.edits {
		i, wasEdited := was.findEdits(e.chunk)
		if wasEdited && was.edits[i] == e {
			continue
		}
		owners = append(owners, e.owners()...)
		if wasEdited {
			owners = append(owners, was.edits[i].owners()...)
		}
	}
	return owners
}

// savedBytes estimates the memory that the board's sealed periods save.
func (x *board) savedBytes() (n int64) {
	for i := range x.past {
		p := &x.past[i]
		if p.sealed == nil {
			continue
		}
		used := int64(p.sealed.editBytes + (1+p.len()/chunkRecords)*tableBytes)
		if file := p.sealed.file.Info(); !file.OnDisk() {
			used += file.Size
		}
		n += max(0, p.bytes()-used)
	}
	return n
}

// bytes estimates the memory that a period needs unless it is sealed.
func (p *period) bytes() int64 { return int64(p.len()*recordBytes + p.extraBytes) }
