package striped

import (
	"slices"
	"testing"
)

func TestCount(t *testing.T) {
	for cores, want := range map[int]int{0: 1, 1: 1, 8: 1, 9: 2, 64: 8} {
		if got := Count(cores); got != want {
			t.Errorf("%d cores have %d stripes, want %d", cores, got, want)
		}
	}
}

func TestNextSpreadsEvenly(t *testing.T) {
	s := New(3, func(index int) *int { return &index })
	uses := make([]int, 3)
	for range 30 {
		uses[*s.Next()]++
	}
	if !slices.Equal(uses, []int{10, 10, 10}) {
		t.Errorf("the stripes were used %v times", uses)
	}
	if got := *s.At(5); got != 2 {
		t.Errorf("hash 5 belongs to stripe %d", got)
	}
}
