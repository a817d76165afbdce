package directory

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// world holds all directory slots. It implements grid.Outbox and, for Find, grid.Calls.
type world struct {
	grid.Calls
	homes map[grid.Slot]*Directory

	counts                  bool // whether to count entries
	queries, listed, tested int  // totals of all searches
}

func newWorld() *world {
	w := &world{homes: map[grid.Slot]*Directory{}}
	for i := range grid.Slot(Homes) {
		w.homes[i*(grid.Slots/Homes)] = New()
	}
	return w
}

// turn returns the context for applying a command in the slot of the given stream key.
func (w *world) turn(key string) *grid.Turn { return &grid.Turn{Slot: grid.SlotOf(key), Outbox: w} }

func (w *world) Send(to grid.Slot, kind grid.Kind, body []byte) {
	if _, err := w.homes[to].Apply(new(grid.Turn), kind, body, nil); err != nil {
		panic(err)
	}
	clear(body) // Apply must not retain the body
}

func (w *world) Query(_ context.Context, slot grid.Slot, kind grid.Kind, body []byte) ([]byte, error) {
	w.queries++
	if s, err := decodeSearchQuery(new(pack.NewCursor(body))); err == nil && w.counts {
		work, _ := w.homes[slot].walk(&s)
		w.listed += work.listed
		w.tested += work.tested
	}
	return w.homes[slot].Query(kind, body, nil)
}

// key returns the key of test stream i.
func key(kind grid.StreamKind, i int) string {
	return string(grid.AppendKey(nil, kind, []byte{byte(i), 15: byte(i)}))
}

// sample returns a directory with a few entries.
func sample() *Directory {
	d := New()
	for i := range 5 {
		k := key(grid.StreamMatch+grid.StreamKind(i%2), i)
		e := Entry{grid.ID([]byte(k[1:])), i > 2, i, `{"level":` + string(rune('0'+i)) + "}", "", 0}
		if err := d.put(k, e, EntriesPerHomeMax); err != nil {
			panic(err)
		}
	}
	return d
}
