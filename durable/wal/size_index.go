package wal

import "sort"

// Smaller steps make sizes more exact, and take more memory. A log is truncated only at a step, so
// even a small Options.RetainBytes is divided into sizeStepsMin of them.
const (
	sizeStepBytesMax = 64 << 10
	sizeStepsMin     = 16
)

// sizeIndex maps log indexes to cumulative sizes. It keeps only one sample per stepBytes, so it can
// overestimate a size by stepBytes plus one entry. The log's lock guards it.
type sizeIndex struct {
	stepBytes int64
	steps     []step // samples in index order, starting at or before the log's first entry
	total     int64  // bytes appended since the log was opened
}

// step records how many bytes were appended before the entry at index.
type step struct {
	index  uint64
	before int64
}

func (a *sizeIndex) add(index uint64, size int) {
	n := len(a.steps)
	if n == 0 || a.total-a.steps[n-1].before >= a.stepBytes {
		a.steps = append(a.steps, step{index, a.total})
	}
	a.total += int64(size)
}

// kept returns the size of the whole log in bytes.
func (a *sizeIndex) kept() int64 {
	if len(a.steps) == 0 {
		return 0
	}
	return a.total - a.steps[0].before
}

// since returns the total size of the entries after the given index.
func (a *sizeIndex) since(index uint64) int64 {
	i := sort.Search(len(a.steps), func(i int) bool { return a.steps[i].index > index+1 })
	if i == 0 {
		return a.kept()
	}
	return a.total - a.steps[i-1].before
}

// cut chooses how many of the oldest entries to delete. It keeps all entries whose index is above
// limit, and at least retain bytes in total. It returns the last index to delete and the bytes
// freed, or zeros if nothing can be deleted.
func (a *sizeIndex) cut(limit uint64, retain int64) (index uint64, bytes int64) {
	i := sort.Search(len(a.steps), func(i int) bool {
		return a.steps[i].index > limit+1 || a.total-a.steps[i].before < retain
	})
	if i <= 1 {
		return 0, 0
	}
	m := a.steps[i-1]
	return m.index - 1, m.before - a.steps[0].before
}

// dropTo discards the size samples of entries up to index, except one that also covers later
// entries.
func (a *sizeIndex) dropTo(index uint64) {
	i := sort.Search(len(a.steps), func(i int) bool { return a.steps[i].index > index+1 })
	a.steps = append(a.steps[:0], a.steps[max(0, i-1):]...)
}

// dropFrom discards the size samples of entries at or after index.
func (a *sizeIndex) dropFrom(index uint64) {
	i := sort.Search(len(a.steps), func(i int) bool { return a.steps[i].index >= index })
	if i < len(a.steps) {
		a.total = a.steps[i].before
		a.steps = a.steps[:i]
	}
}

func (a *sizeIndex) clear() { a.steps = a.steps[:0] }
