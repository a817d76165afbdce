package session

import (
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

// TestStreamsWithLongNames uses names on both sides of the length that takes a longer prefix.
func TestStreamsWithLongNames(t *testing.T) {
	var s streams
	var keys [][]byte
	for _, n := range []int{1, 253, 254, 255, grid.StreamNameBytesMax, 2} {
		keys = append(keys, grid.AppendKey(nil, grid.StreamCustom, strings.Repeat("n", n)))
		s = s.with(nil, keys[len(keys)-1])
	}
	for i, key := range keys {
		got, want := s.without(nil, s.find(key)), slices.Delete(slices.Clone(keys), i, i+1)
		if got.count() != len(want) || !slices.EqualFunc(slices.Collect(got.all), want, slices.Equal) {
			t.Errorf("without key %d: %q", i, got)
		}
	}
	whole := 0
	for n := range len(s) + 1 {
		if _, err := readStreams([]byte(s[:n])); err == nil {
			whole++
		}
	}
	if whole != 1+len(keys) {
		t.Errorf("%d prefixes of a list of %d streams are valid", whole, len(keys))
	}
}

func TestLongNamesNeedLevel4(t *testing.T) {
	r := leaveBody{user: grid.ID{1}, key: grid.AppendKey(nil, grid.StreamCustom, strings.Repeat("n", 129))}
	for kind, body := range map[grid.Kind][]byte{
		KindJoin: appendJoinBody(nil, joinBody{leaveBody: r}), KindLeave: appendLeaveBody(nil, r),
	} {
		_, err := New().Apply(&grid.Turn{FeatureLevel: 3}, kind, body, nil)
		if err == nil || !strings.HasSuffix(err.Error(), "a stream's name of 129 bytes: use 1 to 128") {
			t.Errorf("%v at level 3: %v", kind, err)
		}
		if _, err := New().Apply(&grid.Turn{FeatureLevel: 4}, kind, body, nil); err != nil {
			t.Errorf("%v at level 4: %v", kind, err)
		}
	}
}
