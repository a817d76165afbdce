package dump

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/shard"
)

// holdings lists the count and size of each kind of data in one or more slots, omitting empty
// kinds.
type holdings []slot.Category

func holdingsOf(z *slot.Sizes) holdings {
	all := append(slices.Clone(z.Categories), slot.Category{Name: "clients", Size: z.Requests},
		slot.Category{Name: "duties", Size: z.Outbox},
		slot.Category{Name: "unarchived", Size: z.Unarchived})
	return slices.DeleteFunc(all, func(c slot.Category) bool {
		return c.Count <= 0 && c.Bytes <= 0
	})
}

func (h holdings) String() string {
	var out []string
	for _, h := range h {
		out = append(out, fmt.Sprintf("%d %s", h.Count, h.Name))
	}
	return strings.Join(out, ", ")
}

// MarshalJSON implements json.Marshaler.
func (h holdings) MarshalJSON() ([]byte, error) {
	type size struct {
		Count int64 `json:"count"`
		Bytes int64 `json:"bytes"`
	}
	all := map[string]size{}
	for _, h := range h {
		all[h.Name] = size(h.Size)
	}
	return json.Marshal(all)
}

// state reads a shard's serialized state from r, and returns its summary and the total size of its
// slots. If list is set, it also prints the slots that --slot selects.
func (d *dumper) state(
	r io.Reader, segments segment.Store, number uint64, list bool,
) (shard.Content, *slot.Sizes, error) {
	var all slot.Sizes
	var gaps []closed.Gap
	slots := d.list("slot")
	content, err := shard.ReadDigest(r, segments, func(n int, s *slot.Slot) {
		z := s.Sizes()
		all.Add(&z)
		gaps = s.Closed().Gaps(gaps)
		if d.slot >= 0 && n != d.slot || !list || !slots.next() {
			return
		}
		d.row("slot", []field{{"shard", number}, {"slot", n}, {"stamp", timeOf(s.Stamp())},
			{"digest", hexOf(s.Digest())}, {"holds", holdingsOf(&z)}})
		if n == d.slot {
			d.found = true
			d.kinds(&z)
		}
	})
	slots.end()
	d.gaps(number, gaps)
	if err == nil {
		_, err = io.Copy(io.Discard, r)
	}
	return content, &all, err
}

// gaps lists the periods that a shard's state is missing because their files were damaged.
func (d *dumper) gaps(shard uint64, all []closed.Gap) {
	for _, g := range all {
		id := leaderboard.PeriodID(g.ID)
		d.row("missing_period", []field{{"shard", shard}, {"board", id.Board()},
			{"end", time.Unix(id.End, 0).UTC()}, {"missing_records", g.Records}})
	}
}

// missing prints a notice if the slot given by --slot was not found.
func (d *dumper) missing() {
	if d.slot >= 0 && !d.found {
		d.say("missing", fmt.Sprintf("nothing was found at slot %d", d.slot))
	}
}

// kinds prints the count and size of each kind of data in z, such as leaderboards.
func (d *dumper) kinds(z *slot.Sizes) {
	for _, h := range holdingsOf(z) {
		var since any
		switch h.Name {
		case "duties":
			since = timeOf(z.OldestOutbox)
		case "unarchived":
			since = timeOf(z.OldestUnarchived)
		}
		d.row("kind", []field{{"kind", h.Name}, {"count", h.Count}, {"memory_bytes", h.Bytes},
			{"oldest", since}})
	}
}

// fencesOf formats a list of fences. A fence names a node and the oldest incarnation (start count)
// of that node that is still considered alive.
func fencesOf(fences grid.Fences) []string {
	var out []string
	for _, o := range fences {
		out = append(out, originOf(o))
	}
	return out
}

func originOf(o grid.Origin) string {
	return fmt.Sprintf("node %d, start %d", o.Node(), o.Incarnation())
}
