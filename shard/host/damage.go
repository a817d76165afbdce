package host

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/thronggrid/throng/shard"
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

// halt handles a log entry that needs a damaged segment. The replica keeps its log and its vote,
// but gives up leadership. Without another replica, the node stops.
func (g *Group) halt(index uint64, err error) {
	if len(g.voters()) < 2 {
		g.fsm.fatal(index, fmt.Errorf("%w; restore a backup", err))
		return
	}
	g.noteDamage(err)
	g.host.membership.kick()
}

// skip answers the clients of an entry that a halted replica cannot apply.
func (f *fsm) skip(data []byte) {
	var e shard.Entry
	if e.Decode(data) != nil || e.Origin != uint64(f.g.host.origin) {
		return
	}
	if b := f.g.pending.take(e.Number); b != nil {
		f.g.host.batcher.settled(f.g, b)
		f.g.fail(b, errUnknown)
	}
}
