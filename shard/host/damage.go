package host

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/thronggrid/throng/shard/internal/chans"
)

// Damage describes a replica with a segment that cannot be read. Dropping the replica ends it.
type Damage struct {
	Group int
	Err   error
	// Halted is set if a command needed the segment, so that the replica can apply nothing more.
	Halted bool
}

// damages lists the damaged replicas.
type damages struct {
	mu    sync.Mutex
	all   map[int]Damage
	found chan struct{}
}

// Damages returns the damaged replicas in order. It is safe for concurrent use.
func (h *Host) Damages() (all []Damage) {
	h.damages.mu.Lock()
	defer h.damages.mu.Unlock()
	for _, d := range h.damages.all {
		all = append(all, d)
	}
	slices.SortFunc(all, func(a, b Damage) int { return cmp.Compare(a.Group, b.Group) })
	return all
}

// DamageFound returns a channel that receives when Damages has a new or halted replica.
func (h *Host) DamageFound() <-chan struct{} { return h.damages.found }

// IsHalted reports whether a group's replica must be dropped before it can start again.
func (h *Host) IsHalted(group int) bool {
	h.damages.mu.Lock()
	defer h.damages.mu.Unlock()
	return h.damages.all[group].Halted
}

// noteDamage records that one of the replica's segments cannot be read.
func (g *Group) noteDamage(err error) {
	d := &g.host.damages
	d.mu.Lock()
	defer d.mu.Unlock()
	was, known := d.all[g.number]
	halted := g.halted.Load()
	if known && (was.Halted || !halted) {
		return
	}
	d.all[g.number] = Damage{Group: g.number, Err: err, Halted: halted}
	g.host.options.Logger.Error("a replica is damaged", "shard", g.number, "error", err)
	chans.Wake(d.found)
}

func (d *damages) forget(group int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.all, group)
}

// halt handles a log entry that needs a damaged segment. It is fatal unless the
// other replicas can elect a leader by themselves.
func (g *Group) halt(index uint64, err error) {
	g.halted.Store(true)
	if len(g.voters()) > 2 {
		g.noteDamage(err)
		return
	}
	g.fsm.fatal(index, fmt.Errorf("%w; put back a copy of that file, or restore a backup", err))
}
