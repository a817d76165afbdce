package matchmaker

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// BenchmarkTicket measures adding, searching for and removing one ticket, among 100,000 unmatchable tickets in 8 modes
// and 6 regions.
func BenchmarkTicket(b *testing.B) {
	x, r := newIndex(defaultSizes), rand.New(rand.NewPCG(1, 2))
	add := func(number int, more string) *waiter {
		mode, region, skill := r.IntN(8), r.IntN(6), int(1500+300*r.NormFloat64())
		return x.add(&entry{number: int64(number), members: []Member{memberOf(1)}, Min: 2, Max: 2,
			Properties: fmt.Sprintf(`{"mode":"m%d","region":"r%d","skill":%d,"ping":%d}`, mode, region, skill,
				20+r.IntN(99)),
			Query: fmt.Sprintf(
				"+properties.mode:m%d +properties.region:r%d +properties.skill:>=%d +properties.skill:<=%d %s",
				mode, region, skill-150, skill+150, more)}, 0)
	}
	for i := range 100_000 {
		add(1+i, "+properties."+[]string{"ping:<20", "map:a", "lobby:b", "version:2.*"}[i%4])
	}
	s := search{index: &x, want: 1}
	for b.Loop() {
		w := add(1e6, "")
		s.find(w)
		x.remove(w)
	}
}
