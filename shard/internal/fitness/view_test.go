package fitness

import (
	"math/bits"
	"reflect"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

// cluster returns the reports of serving nodes 1 to n, with broken links between the given pairs.
func cluster(n uint32, broken ...[2]uint32) (all Reports, nodes []uint32) {
	all = Reports{}
	for i := range n {
		all[i+1], nodes = &Report{Node: i + 1, Serving: true}, append(nodes, i+1)
	}
	for _, link := range broken {
		for end, node := range link {
			all[node].Missing = append(all[node].Missing, link[1-end])
		}
	}
	return all, nodes
}

func TestWhichEndOfALinkIsExcluded(t *testing.T) {
	for name, c := range map[string]struct {
		change func(Reports)
		want   []uint32
	}{
		"the higher number":             {func(Reports) {}, []uint32{2}},
		"not the meta leader":           {func(all Reports) { all[2].LeadsMeta = true }, []uint32{1}},
		"one that has no players":       {func(all Reports) { all[1].Serving = false }, []uint32{1}},
		"one that keeps stalling":       {func(all Reports) { all[1].Stalling = true }, []uint32{1}},
		"one with a wrong clock":        {func(all Reports) { all[1].ClockWrong = true }, []uint32{1}},
		"none, if one may have crashed": {func(all Reports) { all[1].Missing = nil }, nil},
	} {
		all, nodes := cluster(3, [2]uint32{1, 2})
		c.change(all)
		v := NewView(all, nodes, nil)
		if got := slices.DeleteFunc(nodes, func(n uint32) bool { return !v.Excludes(n) }); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// In all graphs of five nodes, a majority serves if one is fully connected, and any leader reaches it in two transfers.
func TestEveryGraphOfFive(t *testing.T) {
	for pattern := range 1 << 10 {
		var broken [][2]uint32
		for a, bit := uint32(1), 1; a <= 5; a++ {
			for b := a + 1; b <= 5; b, bit = b+1, bit<<1 {
				if pattern&bit != 0 {
					broken = append(broken, [2]uint32{a, b})
				}
			}
		}
		all, nodes := cluster(5, broken...)
		v := NewView(all, nodes, [][]uint32{nodes})
		for set := range uint(1 << 5) {
			inside := func(l [2]uint32) bool { return set>>(l[0]-1)&(set>>(l[1]-1))&1 != 0 }
			if n := bits.OnesCount(set); n >= 3 && n > len(v.serving) && !slices.ContainsFunc(broken, inside) {
				t.Fatalf("without %v, only %v serve", broken, v.serving)
			}
		}
		for _, l := range broken {
			if v.serving != nil && !v.Outside(l[0]) && !v.Outside(l[1]) {
				t.Fatalf("without %v, %v serve", broken, v.serving)
			}
		}
		if outside := count(nodes, v.Outside); (count(nodes, v.Excludes) == outside) != (outside < 3) {
			t.Fatalf("without %v, %d nodes send their players away", broken, count(nodes, v.Excludes))
		}
		for _, first := range nodes {
			leader := first
			for range 2 {
				leader = append(v.Successors(leader, nodes), leader)[0]
			}
			if all.HasQuorum(first, nodes) && v.Outside(leader) {
				t.Errorf("without %v, node %d hands over to %d, but %v serve", broken, first, leader, v.serving)
			}
		}
	}
}

func FuzzMessage(f *testing.F) {
	f.Add((&Message{System: 1, Reports: []Report{{Node: 1, Missing: []uint32{2}, DiskSlow: true}}}).Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		var m, again Message
		if m.Decode(new(pack.NewCursor(b))) != nil {
			return
		}
		if err := again.Decode(new(pack.NewCursor(m.Append(nil)))); err != nil || !reflect.DeepEqual(m, again) {
			t.Errorf("%+v becomes %+v, %v", m, again, err)
		}
	})
}
