package leaderboard_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

var backend = grid.Caller{User: grid.ID{1}, Server: true}

// TestList makes random changes to boards, and then lists the boards with a random page size. Each board must appear
// once, in name order, with its record count.
func TestList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ctx, c := t.Context(), slottest.New().Client()
		must := func(_ any, err error) {
			if err != nil {
				t.Fatal(err)
			}
		}
		want := map[string]leaderboard.Listed{}
		name := rapid.SampledFrom([]string{"a", "a ", "ab", "abc", "b", "b.1", "b.1.2", "bü", "ü", "~"})
		for range rapid.IntRange(0, 30).Draw(t, "steps") {
			board := name.Draw(t, "board")
			l, there := want[board]
			switch {
			case !there:
				l = leaderboard.Listed{Board: board, Sort: leaderboard.Sort(rapid.IntRange(0, 1).Draw(t, "sort")),
					Operator: leaderboard.Incr, Schedule: rapid.SampledFrom([]string{"", "@daily"}).Draw(t, "schedule"),
					Stripes: rapid.SampledFrom([]int{1, 2, 64}).Draw(t, "stripes")}
				must(call.Do(ctx, c, backend, leaderboard.Create, &leaderboard.CreateRequest{Board: board, Sort: l.Sort,
					Operator: l.Operator, Schedule: l.Schedule, Stripes: l.Stripes}))
			case rapid.IntRange(0, 4).Draw(t, "delete") == 0:
				must(call.Do(ctx, c, backend, leaderboard.Delete, &leaderboard.DeleteRequest{Board: board}))
				delete(want, board)
				continue
			default:
				l.Records++
				must(call.Do(ctx, c, backend, leaderboard.Submit,
					&leaderboard.SubmitRequest{Board: board, Owner: grid.ID{2, byte(l.Records)}, Score: 1}))
			}
			want[board] = l
		}
		r := leaderboard.ListRequest{Prefix: rapid.SampledFrom([]string{"", "a", "b.", "ü", "zz"}).Draw(t, "prefix"),
			Limit: rapid.IntRange(1, 11).Draw(t, "limit")}
		var got []leaderboard.Listed
		for {
			page, err := call.Do(ctx, c, backend, leaderboard.List, &r)
			if err != nil || len(page.Boards) > r.Limit || page.Next == r.After && page.Next != "" {
				t.Fatalf("%+v: %+v, %v", r, page, err)
			}
			got = append(got, page.Boards...)
			if r.After = page.Next; r.After == "" {
				break
			}
		}
		var all []leaderboard.Listed
		for _, name := range slices.Sorted(maps.Keys(want)) {
			if strings.HasPrefix(name, r.Prefix) {
				all = append(all, want[name])
			}
		}
		if !slices.Equal(got, all) {
			t.Errorf("listed %+v\nwant   %+v", got, all)
		}
	})
}

// TestListRefuses checks the errors for invalid requests and for callers without the server key.
func TestListRefuses(t *testing.T) {
	c := slottest.New().Client()
	for want, r := range map[string]leaderboard.ListRequest{
		"use 1 to 1000":    {Limit: leaderboard.BoardsListedMax + 1},
		"-1 boards":        {Limit: -1},
		"the limit is 512": {Prefix: strings.Repeat("x", leaderboard.BoardNameBytesMax+1)},
	} {
		_, err := call.Do(t.Context(), c, backend, leaderboard.List, &r)
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("%+.20v: %v, want %s", r, err, want)
		}
	}
	_, err := call.Do(t.Context(), c, grid.Caller{User: grid.ID{2}}, leaderboard.List, &leaderboard.ListRequest{})
	if fault.CodeOf(err) != fault.PermissionDenied {
		t.Errorf("a player: %v", err)
	}
}

func BenchmarkList(b *testing.B) {
	c := slottest.New().Client()
	for i := range 10_000 {
		_, err := call.Do(b.Context(), c, backend, leaderboard.Create,
			&leaderboard.CreateRequest{Board: fmt.Sprintf("board %d", i)})
		if err != nil {
			b.Fatal(err)
		}
	}
	for b.Loop() {
		r, err := call.Do(b.Context(), c, backend, leaderboard.List,
			&leaderboard.ListRequest{Limit: leaderboard.BoardsListedMax})
		if err != nil || len(r.Boards) != leaderboard.BoardsListedMax {
			b.Fatal(len(r.Boards), err)
		}
	}
}
