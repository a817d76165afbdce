package host

import (
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

// returnMoving gives back the commands of a part that were not executed, because another shard
// serves their slots, or will in a moment: who has sent them sends them there.
func (p *part) returnMoving(h *Host, b *batch) {
	back, rest := h.takeOutcomes(), h.takeOutcomes()
	commands := b.commands[p.from:p.to]
	in := pack.NewCursor(commands)
	for i, ref := range p.out.Refs {
		from := in.Offset()
		in.Skip()
		status, body := p.out.Body(i)
		if status == shard.StatusMoving {
			back.Refs = append(back.Refs, ref)
			back.Bytes = append(back.Bytes, commands[from:in.Offset()]...)
			continue
		}
		rest.Refs = append(rest.Refs, ref)
		rest.Bytes = append(append(rest.Bytes, status), body...)
		rest.Ends = append(rest.Ends, uint32(len(rest.Bytes)))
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

// Machine returns the state of a shard that this node leads; nil: it does not.
func (h *Host) Machine(number int) *shard.Machine {
	if g := h.Group(number); g != nil && g.Serving() {
		return g.machine
	}
	return nil
}
