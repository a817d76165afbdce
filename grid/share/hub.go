package share

import (
	"bytes"
	"cmp"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Options configures NewHub.
type Options struct {
	Decimals int    // 0 to DecimalsMax, or Exact
	Rate     int    // calls of Tick per second
	Epoch    uint64 // differs for each host that the match has had
	// Send delivers a frame to at least one session. It must not retain its arguments.
	Send func(op int64, frame []byte, to []grid.SessionID)
}

// Hub turns one match's parts into frames for its sessions.
type Hub struct {
	Parts
	options  Options
	previous snapshot
	viewers  []*viewer
	sessions map[grid.SessionID]*viewer
	differ   differ
	texts    map[*byte][]byte // the JSON of the parts that this tick has needed
	pending  frame
	piece    []byte // scratch space
	round    round
	beats    bool // see Beat
}

// round describes the current or latest tick.
type round struct {
	tick  int64
	now   int64 // in Unix milliseconds
	last  bool  // the match has ended
	beats bool  // it sends binary frames even without changes

	wholes     map[group]bool // the whole frames that it sends
	wholeBytes int
	pieceBytes int
	held       map[int][]member // copies of the previous tick's views
}

// frame waits to be sent, because the next group's frame often has the same bytes.
type frame struct {
	op   int64
	data []byte
	to   []grid.SessionID
}

// group is all that a frame depends on. The zero value means that no frame is sent.
type group struct {
	op     int64
	base   int64 // the tick of the previous frame, or noBase for a whole frame
	before int   // the view in the previous tick, or heldView
	view   int
}

const (
	noBase = -1
	// heldView stands for the parts that a session had when it fell behind.
	heldView = -1
	// A gateway drops a stream's pushes beyond 1 MiB, which would make every client retry. These
	// limit a tick's whole frames after the first, and its pieces.
	wholeBytesMax = 384 << 10
	pieceBytesMax = 384 << 10
)

// NewHub returns a Hub without sessions.
func NewHub(o Options) *Hub {
	h := &Hub{options: o, sessions: map[grid.SessionID]*viewer{}, texts: map[*byte][]byte{}}
	h.users = map[string]*user{}
	h.names = map[string]bool{}
	h.differ.parts = map[[2]*byte][]byte{}
	h.round.wholes = map[group]bool{}
	h.round.held = map[int][]member{}
	h.writer = Writer{scale: math.Pow10(max(o.Decimals, 0)), rounds: o.Decimals != Exact}
	return h
}

// Tick lets collect give the parts, and sends the changes. The time is in Unix milliseconds. If
// last is true, no repair can follow, so nothing is held back, and the frames are whole if there is
// room.
func (h *Hub) Tick(tick, now int64, last bool, collect func(*Parts) error) error {
	h.beginSnapshot()
	if err := cmp.Or(collect(&h.Parts), h.Err()); err != nil {
		return err
	}
	isNewSecond := now/1000 != h.round.now/1000
	h.round = round{tick: tick, now: now, last: last, beats: h.beats || isNewSecond,
		wholes: h.round.wholes, held: h.round.held}
	h.beats = false
	h.forgetLeavers()
	h.regroup()
	clear(h.differ.parts)
	for rest := h.viewers; len(rest) > 0; {
		size := groupSize(rest)
		h.send(rest[:size])
		rest = rest[size:]
	}
	h.flush()
	clear(h.names)
	clear(h.texts)
	clear(h.round.wholes)
	clear(h.round.held)
	return nil
}

// Repeat is like Tick with unchanged parts. No session may have joined since the last Tick.
func (h *Hub) Repeat(tick, now int64) {
	_ = h.Tick(tick, now, false, h.copyPrevious) // only the handler's parts can fail
}

func (h *Hub) copyPrevious(p *Parts) error {
	p.values = append(p.values, h.previous.values...)
	p.parts = append(p.parts, h.previous.parts...)
	p.views = append(p.views[:0], h.previous.views...)
	for _, u := range p.users {
		u.view = u.before
	}
	return nil
}

// Beat makes the next tick send each binary session a frame, as the first tick of a second does.
func (h *Hub) Beat() { h.beats = true }

// IsBeatDue reports whether no tick has followed Beat yet.
func (h *Hub) IsBeatDue() bool { return h.beats }

// IsBusy reports whether a session waits for a frame, although the parts have not changed.
func (h *Hub) IsBusy() bool { return slices.ContainsFunc(h.viewers, (*viewer).isWaiting) }

// IsBehind is like IsBusy, for one session.
func (h *Hub) IsBehind(s grid.SessionID) bool {
	v := h.present(s)
	return v != nil && v.isWaiting()
}

// beginSnapshot keeps the latest parts as the previous ones, and reuses the memory of older ones.
func (h *Hub) beginSnapshot() {
	unused := h.previous
	h.previous = h.snapshot
	h.snapshot = snapshot{values: unused.values[:0], parts: unused.parts[:0],
		views: append(unused.views[:0], view{part: -1})}
	h.bytesMax = MatchBytesMax
	h.writer.spend = func(int) {}
	for _, u := range h.users {
		u.before = u.view
		u.view = 0
	}
}

// regroup sorts the viewers by the frame that they need.
func (h *Hub) regroup() {
	// The viewers that have waited longest for a whole frame get the room first.
	slices.SortFunc(h.viewers, func(a, b *viewer) int {
		return cmp.Compare(a.notBefore, b.notBefore)
	})
	for _, v := range h.viewers {
		v.group = h.groupOf(v)
	}
	slices.SortFunc(h.viewers, func(x, y *viewer) int {
		a, b := &x.group, &y.group
		return cmp.Or(int(a.op-b.op), int(a.base-b.base), a.before-b.before, a.view-b.view)
	})
}

// groupOf decides which frame a viewer gets in this tick.
func (h *Hub) groupOf(v *viewer) group {
	if v.link != nil && !h.keepsUp(v) {
		h.hold(v)
		return group{}
	}
	if h.needsWhole(v) {
		whole := group{op: cmp.Or(v.wanted, v.op), base: noBase, view: v.user.view}
		if h.reserveWhole(whole) {
			v.beginWhole(whole.op, h.round.now)
			return whole
		}
	}
	switch {
	case v.op == 0:
		return group{}
	case v.behind:
		return group{op: v.op, base: v.base, before: heldView, view: v.user.view}
	}
	return group{op: v.op, base: v.base, before: v.user.before, view: v.user.view}
}

func (h *Hub) needsWhole(v *viewer) bool {
	switch {
	case v.wanted != 0:
		return h.round.last || v.isDue(h.round.now)
	case v.op == 0 || !h.round.last:
		return false
	}
	return v.link == nil || h.views[v.user.view].bytes <= v.link.room()
}

// reserveWhole reports whether this tick has room for a whole frame.
func (h *Hub) reserveWhole(g group) bool {
	r := &h.round
	if r.wholes[g] {
		return true
	}
	bytes := r.wholeBytes + h.views[g.view].bytes
	if r.wholeBytes > 0 && bytes > wholeBytesMax {
		return false
	}
	r.wholes[g] = true
	r.wholeBytes = bytes
	return true
}

// groupSize returns how many of the first viewers get the same frame.
func groupSize(viewers []*viewer) int {
	first := viewers[0].group
	size := 1
	for first.before != heldView && size < len(viewers) && viewers[size].group == first {
		size++
	}
	return size
}

// send sends a frame to the viewers of one group, if they need one.
func (h *Hub) send(viewers []*viewer) {
	g := viewers[0].group
	if g.op == 0 {
		return
	}
	needed := h.encode(g, viewers[0].held)
	for _, v := range viewers {
		v.behind = false
		v.held = nil
	}
	if !needed {
		return
	}
	data := h.differ.out
	var split []*viewer
	h.prepare(g.op, data)
	for _, v := range viewers {
		v.base = h.round.tick
		if v.link == nil || v.link.take(&h.round, len(data), g.base == noBase) {
			h.pending.to = append(h.pending.to, v.session)
		} else {
			split = append(split, v)
		}
	}
	if len(split) > 0 {
		h.sendInPieces(bytes.Clone(data), split)
	}
}

// prepare makes a frame the pending one. The caller then adds its sessions.
func (h *Hub) prepare(op int64, data []byte) {
	p := &h.pending
	if p.op == op && bytes.Equal(p.data, data) {
		return
	}
	h.flush()
	p.op = op
	p.data = append(p.data[:0], data...)
}

func (h *Hub) flush() {
	if p := &h.pending; len(p.to) > 0 {
		h.options.Send(p.op, p.data, p.to)
		p.to = p.to[:0]
	}
}
