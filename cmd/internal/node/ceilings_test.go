package node

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard/forward"
	"github.com/thronggrid/throng/shard/meta"
)

// TestCeilingsAreDocumented checks that the manual lists exactly the declared ceilings, with their limits. A row starts
// with the ceiling's name in backquotes, and its second cell starts with the limit.
func TestCeilingsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../../docs/operate/memory.md")
	if err != nil {
		t.Fatal(err)
	}
	row := regexp.MustCompile("(?m)^\\| `([a-z_]+)` \\| ([0-9,]+)( [KMG]iB)?")
	shifts := map[string]int{" KiB": 10, " MiB": 20, " GiB": 30}
	documented := map[string]int64{}
	for _, m := range row.FindAllStringSubmatch(string(page), -1) {
		n, _ := strconv.ParseInt(strings.ReplaceAll(m[2], ",", ""), 10, 64)
		documented[m[1]] = n << shifts[m[3]]
	}
	declared := ceilingsOf(&usage{caches: cacheSizesFor(1 << 30)}, new(slot.Sizes))
	for _, c := range append(declared, clusterCeilings(new(meta.Topology), forward.Stats{})...) {
		if limit, found := documented[c.name]; !found {
			t.Errorf("ceiling %s has no row on the page, or is declared twice", c.name)
		} else if limit != c.limit {
			t.Errorf("ceiling %s is %d, but the page gives %d", c.name, c.limit, limit)
		}
		delete(documented, c.name)
	}
	for name := range documented {
		t.Errorf("the page lists ceiling %s, which is not declared", name)
	}
}

// TestCeilingsReportFullestSlot checks that a per-slot ceiling reports the fullest slot of any shard, not a sum.
func TestCeilingsReportFullestSlot(t *testing.T) {
	var all slot.Sizes
	for _, n := range []int64{3, 7, 5} {
		shard, size := slot.New().Sizes(), grid.Size{Count: n, Bytes: n}
		for i := range shard.Categories {
			shard.Categories[i].Fullest = size
		}
		shard.FullestRequests, shard.FullestOutbox = size, size
		all.Add(&shard)
	}
	used := map[string]int64{}
	for _, c := range ceilingsOf(new(usage), &all) {
		used[c.name] = c.used
	}
	for name := range strings.FieldsSeq(`matchmaker_tickets matchmaker_bytes tournaments jobs request_ids outbox_bytes
		board_records stream_presences accounts sessions refresh_tokens streams channels boards parties turn_matches
		authoritative_matches`) {
		if used[name] != 7 {
			t.Errorf("ceiling %s: %d used, want 7", name, used[name])
		}
	}
	if used["directory"] != 14 {
		t.Errorf("ceiling directory: %d used, want 7 matches and 7 parties", used["directory"])
	}
}
