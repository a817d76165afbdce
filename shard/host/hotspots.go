package host

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

const (
	// watchMax is the maximum duration of a Watch.
	watchMax = time.Minute
	// WatchTop is how many items Watch returns per category.
	WatchTop = 32
	// watchRows is how many items Watch tracks per category and shard. A count is overestimated by
	// at most 1/watchRows of the total.
	watchRows = 512
)

// Heat lists the busiest slots, boards, users and channels over a period.
type Heat struct {
	Micros   int64  // length of the period
	Commands uint64 // commands applied, including as a follower and during replay
	Slots    []Hot  // exact counts, busiest first
	// Items holds the busiest items by category: board, user or channel.
	Items map[string][]Hot
}

// Hot is the command count of one slot, board, user or channel.
type Hot struct {
	Name     string // board or channel name, user ID or slot number
	Slot     grid.Slot
	Commands uint64 // upper bound on the count
	Over     uint64 // maximum overestimate in Commands
}

// Watch counts applied commands for d (at most a minute) or until ctx is done, and returns the hot
// spots. A concurrent call fails with RESOURCE_EXHAUSTED. While it runs, it costs about 0.2 µs of
// CPU time per command and 200 KB per shard.
func (h *Host) Watch(ctx context.Context, d time.Duration) (*Heat, error) {
	if d <= 0 || d > watchMax {
		return nil, fault.New(fault.InvalidArgument, "cannot watch for %v: the duration must be "+
			"positive and at most %v", d, watchMax)
	}
	w := newWatch(h.Groups())
	if !h.watcher.CompareAndSwap(nil, w) {
		return nil, &fault.Error{Code: fault.ResourceExhausted, Retry: time.Second,
			Message: "another watch is running on this node; retry shortly"}
	}
	defer h.watcher.Store(nil)
	began := h.clock.Micros()
	over := clock.NewAlarm(h.clock, d)
	defer over.Stop()
	select {
	case <-over.C:
	case <-ctx.Done():
	case <-h.stop:
	}
	heat := w.heat()
	heat.Micros = h.clock.Micros() - began
	return heat, nil
}

// watch holds the counts of a running Watch call. Each shard has its own counts, to avoid lock
// contention.
type watch struct{ shards map[int]*shardWatch }

type shardWatch struct {
	mu       sync.Mutex // contended only when the results are read
	commands uint64
	slots    [grid.Slots]uint64
	subjects []*meter.Sketch // indexed by slot.Subject
}

func newWatch(groups []*Group) *watch {
	w := &watch{shards: make(map[int]*shardWatch)}
	for _, g := range groups {
		at := &shardWatch{subjects: make([]*meter.Sketch, slot.Subjects())}
		for s := range at.subjects {
			at.subjects[s] = meter.NewSketch(watchRows)
		}
		w.shards[g.number] = at
	}
	return w
}

// note counts the commands of an entry that a shard has applied.
func (w *watch) note(number int, data []byte) {
	s := w.shards[number]
	if s == nil {
		return // this replica was started after the watch began
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	var e shard.Entry
	if e.Decode(data) != nil {
		return // unreachable: the entry was already applied
	}
	var c slot.Command
	for {
		if more, err := e.Next(&c); err != nil || !more {
			return
		}
		s.commands++
		s.slots[c.Slot]++
		if sort, key := c.Subject(); sort != slot.NoSubject {
			s.subjects[sort].Record(key, 1)
		}
	}
}

// heat merges the command counts that all shards collected during a Watch.
func (w *watch) heat() *Heat {
	h := &Heat{Items: make(map[string][]Hot)}
	found := make([]map[string]meter.Heavy, slot.Subjects())
	for _, s := range w.shards {
		s.mu.Lock()
		h.Commands += s.commands
		for at, n := range s.slots {
			if n > 0 {
				h.Slots = append(h.Slots,
					Hot{Name: fmt.Sprint(at), Slot: grid.Slot(at), Commands: n})
			}
		}
		for sort := range s.subjects {
			found[sort] = merge(found[sort], s.subjects[sort].Top(watchRows))
		}
		s.mu.Unlock()
	}
	h.Slots = hottest(h.Slots)
	for i, things := range found {
		if sort := slot.Subject(i); sort.String() != "" {
			h.Items[sort.String()] = named(sort, things)
		}
	}
	return h
}

// merge adds one shard's command counts to the totals in into. Counts for the same key are summed,
// since an item such as a striped leaderboard can span several shards.
func merge(into map[string]meter.Heavy, found []meter.Heavy) map[string]meter.Heavy {
	if into == nil {
		into = make(map[string]meter.Heavy, len(found))
	}
	for _, f := range found {
		was := into[f.Key]
		into[f.Key] = meter.Heavy{Key: f.Key, Count: was.Count + f.Count, Over: was.Over + f.Over}
	}
	return into
}

func named(sort slot.Subject, found map[string]meter.Heavy) []Hot {
	all := make([]Hot, 0, len(found))
	for key, f := range found {
		all = append(all, Hot{Name: sort.Name(key), Slot: grid.SlotOf(key),
			Commands: f.Count, Over: f.Over})
	}
	return hottest(all)
}

// hottest returns the WatchTop busiest items in descending order.
func hottest(all []Hot) []Hot {
	slices.SortFunc(all, func(a, b Hot) int {
		return cmp.Or(cmp.Compare(b.Commands, a.Commands), cmp.Compare(a.Slot, b.Slot),
			cmp.Compare(a.Name, b.Name))
	})
	return all[:min(len(all), WatchTop)]
}
