package ranking

import (
	"math"
	"math/bits"
	"slices"
)

// leaf holds records in rank order. The ordinals come first: who looks for one
// reads nothing else.
//
// Of their scores it has hints: how far above base they are, as closely as 16 bits can tell. A
// greater hint means a greater score whatever base and shift are; these only decide how often
// hints are equal, and records have to be read.
type leaf struct {
	gen   uint64
	base  int64
	n     uint8
	shift uint8
	ord   [leafMax]Ordinal
	hint  [leafMax]uint16
}

func (l *leaf) hintOf(score int64) uint16 {
	if score <= l.base {
		return 0
	}
	return uint16(min(uint64(score-l.base)>>l.shift, math.MaxUint16))
}

// scale works out the hints anew, so that those of the present records take up to half of their
// range: the others are for greater scores that may come.
func (l *leaf) scale(t *table) {
	if l.n == 0 {
		return
	}
	var scores [leafMax]int64
	for i, o := range l.ord[:l.n] { // in a loop of its own: see Set.Read
		scores[i] = t.score(o)
	}
	l.base = scores[0]
	l.shift = uint8(max(0, bits.Len64(uint64(scores[l.n-1]-l.base))-15))
	for i, score := range scores[:l.n] {
		l.hint[i] = l.hintOf(score)
	}
}

// position returns where a record is that must be there.
func (l *leaf) position(o Ordinal) int { return slices.Index(l.ord[:l.n], o) }

// place returns where a record belongs.
func (l *leaf) place(t *table, k *Record) int {
	hint := l.hintOf(k.Score)
	lo, hi := 0, int(l.n)
	for lo < hi {
		m := int(uint(lo+hi) >> 1)
		if l.hint[m] <= hint {
			lo = m + 1
		} else {
			hi = m
		}
	}
	// Among equal scores the new record is mostly the last, being the youngest;
	// so the last is compared first.
	if lo == 0 || l.hint[lo-1] < hint || t.before(l.ord[lo-1], k) {
		return lo
	}
	lo, hi = 0, lo-1
	for lo < hi {
		m := int(uint(lo+hi) >> 1)
		if l.hint[m] < hint || t.before(l.ord[m], k) {
			lo = m + 1
		} else {
			hi = m
		}
	}
	return lo
}

func (l *leaf) insert(i int, score int64, o Ordinal) {
	copy(l.ord[i+1:l.n+1], l.ord[i:l.n])
	copy(l.hint[i+1:l.n+1], l.hint[i:l.n])
	l.ord[i], l.hint[i] = o, l.hintOf(score)
	l.n++
}

func (l *leaf) remove(i int) {
	copy(l.ord[i:l.n-1], l.ord[i+1:l.n])
	copy(l.hint[i:l.n-1], l.hint[i+1:l.n])
	l.n--
}

// level moves records between a leaf and the one that follows it, so that l
// holds m and r the others.
func (l *leaf) level(t *table, r *leaf, m int) {
	var room [2 * leafMax]Ordinal
	both := append(append(room[:0], l.ord[:l.n]...), r.ord[:r.n]...)
	l.n, r.n = uint8(copy(l.ord[:], both[:m])), uint8(copy(r.ord[:], both[m:]))
	l.scale(t)
	r.scale(t)
}
