package host

import (
	"github.com/thronggrid/throng/grid"
)

// Invalidate receives the users whose accounts a log entry has changed. It must not block or retain
// them. The replies to the entry's commands on accounts are held until it calls done. Their outcome
// is unknown if ok is false.
type Invalidate func(group int, term uint64, users []grid.ID, done func(ok bool))

// UseInvalidate sets the receiver of changes to accounts. Call it before starting any group.
func (h *Host) UseInvalidate(f Invalidate) { h.invalidate = f }

// MayGrant reports whether gateways may cache a shard's accounts, which needs the shard's Raft
// lease.
func (h *Host) MayGrant(number int) bool {
	return h.Machine(number) != nil && h.Confirmed(number)
}

// Leaving returns the slots that are leaving this node's replicas. It includes followers, because
// a leader may be deposed while it waits for the gateways, and then be elected again.
func (h *Host) Leaving() (all grid.SlotSet) {
	for _, g := range *h.roster.Load() {
		if g.machine == nil {
			continue
		}
		if leaving := g.machine.Leaving(); leaving != nil {
			all.Merge(leaving)
		}
	}
	return all
}

// result locates a command's outcome in a batch.
type result struct{ part, index int }

// hold copies the outcomes that must wait for the gateways' account caches, and marks them as
// parked in the batch. The batch's other commands are answered at once.
func (f *fsm) hold(b *batch, steps grid.Steps) (held []part) {
	if f.g.host.invalidate == nil {
		return nil
	}
	for _, r := range f.collect.accounts {
		p := &b.parts[r.part]
		if len(held) == 0 || held[len(held)-1].client != p.client {
			held = append(held, part{client: p.client, out: f.g.host.takeOutcomes()})
		}
		to := held[len(held)-1].out
		status, body := p.out.Body(r.index)
		to.Steps = steps
		addOutcome(to, p.out.Refs[r.index], status, body)
		p.out.Bytes[int(p.out.Ends[r.index])-len(body)-1] = statusParked
	}
	return held
}

// invalidate reports an entry's changed accounts, and then delivers the held outcomes.
func (f *fsm) invalidate(term uint64, effects *grid.Effects, held []part) {
	report := f.g.host.invalidate
	if report == nil || effects == nil || len(effects.Accounts)+len(held) == 0 {
		return
	}
	report(f.g.number, term, effects.Accounts, func(ok bool) {
		for _, p := range held {
			if !ok {
				p.out.Err = errUnknown
				p.out.Ends = nil
				p.out.Bytes = nil
			}
			p.client.deliver(p.out)
		}
	})
}

func addOutcome(o *grid.Outcomes, ref grid.Ref, status byte, body []byte) {
	o.Refs = append(o.Refs, ref)
	o.Bytes = append(append(o.Bytes, status), body...)
	o.Ends = append(o.Ends, uint32(len(o.Bytes)))
}
