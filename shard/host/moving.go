package host

import (
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// returnMoving splits off the commands that were rejected because their slots are migrating, and
// returns them to the client for rerouting. It also drops the outcomes of commands that are waiting
// for an evicted object or for the account caches, since those commands are answered later.
func (p *part) returnMoving(h *Host, b *batch) {
	back := h.takeOutcomes()
	rest := h.takeOutcomes()
	commands := b.commands[p.from:p.to]
	in := pack.NewCursor(commands)
	for i, ref := range p.out.Refs {
		from := in.Offset()
		in.Skip()
		status, body := p.out.Body(i)
		if status == statusParked {
			continue
		}
		if status == shard.StatusMoving {
			back.Refs = append(back.Refs, ref)
			back.Bytes = append(back.Bytes, commands[from:in.Offset()]...)
			continue
		}
		addOutcome(rest, ref, status, body)
	}
	p.out.Release()
	p.out = rest
	if len(back.Refs) == 0 {
		back.Release()
		return
	}
	back.Err = shard.ErrMoving
	p.client.deliver(back)
}

// isBehind reports whether a step of a move is newer than this node's slot table. An older table
// may still name the target of a cancelled move. That shard would accept the slot, and
// the table would then switch to a shard that has received nothing.
func (h *Host) isBehind(step []byte) bool {
	var b slot.Move
	err := b.Decode(step) // the shard reports an error
	t := h.table.Load()
	return err == nil && t != nil && t.Version < b.Epoch
}

// Machine returns a shard's state, or nil if this node is not its leader.
func (h *Host) Machine(number int) *shard.Machine {
	if g := h.Group(number); g != nil && g.Serving() {
		return g.machine
	}
	return nil
}

// Latency returns how long this node's commands have taken from their queue until they were
// applied, in µs. It omits the commands that migrate slots.
func (h *Host) Latency() meter.Reading { return h.batcher.latency.Read() }

// Allowances returns the limits on writes to migrating slots.
func (h *Host) Allowances() *shard.Allowances { return &h.allowances }
