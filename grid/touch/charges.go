package touch

import (
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
)

// ChargeWithin is how far apart a charge and the write that it pays for may be.
const ChargeWithin = 10 * time.Second

// Charge is a deduction from an owner's wallet.
type Charge struct {
	grid.Source
	Time int64 // in Unix microseconds
}

// Goods is a write to an object that a charge may have paid for.
type Goods struct {
	Target
	Time int64
	// Seen is set if the touch has this write's own time. Otherwise the charge only lies between
	// the touch's first and last write.
	Seen bool
	// Sold is set if the touch's last write was paid for, so its other writes probably were too.
	Sold bool
}

// Bought returns the goods for each of an owner's charges, which must be ordered by time. A charge
// pays for the writes of the same function and version that are next to it in time.
func Bought(all []Touch, charges []Charge) [][]Goods {
	sales := map[grid.Source]*sale{}
	for i, c := range charges {
		if sales[c.Source] == nil {
			sales[c.Source] = new(sale)
		}
		s := sales[c.Source]
		s.times = append(s.times, c.Time)
		s.indexes = append(s.indexes, i)
	}
	for _, t := range all {
		s := sales[grid.Source{Function: t.Function, Version: t.Version}]
		if s != nil && t.Board == "" {
			s.touches = append(s.touches, t)
		}
	}
	goods := make([][]Goods, len(charges))
	for _, s := range sales {
		s.link(goods)
	}
	return goods
}

// sale holds the charges and the touches of one source.
type sale struct {
	times   []int64 // of the charges
	indexes []int   // of the same charges, in the list for all sources
	touches []Touch
}

// order records whether a function charges before or after it writes. A touch is noted after its
// commit, so one transaction with both counts as chargeFirst.
type order bool

const (
	chargeFirst order = true
	writeFirst  order = false
)

// chargeOf returns the position in s.times of the charge for a write, or -1.
func (s *sale) chargeOf(write int64, o order) int {
	i, simultaneous := slices.BinarySearch(s.times, write)
	if o == chargeFirst && !simultaneous {
		i--
	}
	if i < 0 || i == len(s.times) || distance(s.times[i], write) > ChargeWithin.Microseconds() {
		return -1
	}
	return i
}

func distance(a, b int64) int64 { return max(a-b, b-a) }

// misfit measures how badly an order explains the known writes. The nearest charge alone would not
// do: in a quick series of purchases, a write can be nearer to the next charge than to its own.
func (s *sale) misfit(o order) (sum int64) {
	for _, t := range s.touches {
		for _, write := range [...]int64{t.First, t.Last} {
			if i := s.chargeOf(write, o); i >= 0 {
				sum += distance(s.times[i], write)
			} else {
				sum += ChargeWithin.Microseconds()
			}
		}
	}
	return sum
}

// link adds the goods of the source's charges.
func (s *sale) link(goods [][]Goods) {
	o := chargeFirst
	if s.misfit(writeFirst) < s.misfit(chargeFirst) {
		o = writeFirst
	}
	for _, t := range s.touches {
		first, last := s.chargeOf(t.First, o), s.chargeOf(t.Last, o)
		for i, at := range s.times {
			g := Goods{Target: t.Target, Time: at, Seen: i == first || i == last, Sold: last >= 0}
			switch {
			case i == last:
				g.Time = t.Last
			case i == first:
				g.Time = t.First
			case at < t.First || at > t.Last:
				continue
			}
			goods[s.indexes[i]] = append(goods[s.indexes[i]], g)
		}
	}
}
