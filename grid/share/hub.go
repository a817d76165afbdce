package share

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// Options configures NewHub.
type Options struct {
	Decimals int    // 0 to DecimalsMax, or Exact
	Rate     int    // ticks per second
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
	second   int64 // of the latest tick
}

// viewer is a session. It is kept for a second after leaving, so that joining again does not evade
// wholeEvery.
type viewer struct {
	session    grid.SessionID
	user       *user // nil once it has left
	op, wanted int64 // its format, or 0 before the first frame; the format it waits for, or 0
	base       int64 // the tick of its latest frame
	notBefore  int64 // when it may next get its parts whole, in ms
	wasBinary  bool
	group      group
}

// frame waits to be sent, because the next group's frame often has the same bytes.
type frame struct {
	op   int64
	data []byte
	to   []grid.SessionID
}

// group is all that a frame depends on.
type group struct {
	op, base     int64 // base is noBase for a whole frame
	before, view int
}

const (
	noBase     = -1
	wholeEvery = 1000 // ms
	// wholeBytes limits a tick's whole frames after the first. A gateway drops a stream's pushes
	// beyond 1 MiB, which would make every client retry.
	wholeBytes = 384 << 10
)

// NewHub returns a Hub without sessions.
func NewHub(o Options) *Hub {
	h := &Hub{options: o, sessions: map[grid.SessionID]*viewer{}, texts: map[*byte][]byte{}}
	h.users, h.differ.parts = map[string]*user{}, map[[2]*byte][]byte{}
	h.names = map[string]bool{}
	h.writer = Writer{scale: math.Pow10(max(o.Decimals, 0)), rounds: o.Decimals != Exact}
	return h
}

// Join adds a session, which gets JSON frames until it asks for another format.
func (h *Hub) Join(s grid.SessionID, id grid.ID) {
	h.Leave(s)
	v, name := h.sessions[s], id.String()
	if v == nil {
		v = &viewer{session: s}
		h.sessions[s], h.viewers = v, append(h.viewers, v)
	}
	v.user, v.wanted = cmp.Or(h.users[name], &user{id: name}), OpJSON
	v.user.sessions++
	h.users[name] = v.user
}

// Leave removes a session, if it has joined.
func (h *Hub) Leave(s grid.SessionID) {
	if v := h.sessions[s]; v != nil && v.user != nil {
		if v.user.sessions--; v.user.sessions == 0 {
			delete(h.users, v.user.id)
		}
		v.user, v.op, v.wanted = nil, 0, 0
	}
}

// Reserved reports whether an op code belongs to shared state.
func Reserved(op int64) bool { return op == OpJSON || op == OpBinary }

// ErrReserved is the error of a handler that broadcasts with a reserved op code.
var ErrReserved = fmt.Errorf("a match that shares state must not use the op codes %d and %d",
	OpJSON, OpBinary)

// Request notes that a session wants its parts whole, in the format of a reserved op code. It gets
// them with the next tick, or once a second has passed since it last did.
func (h *Hub) Request(s grid.SessionID, op int64) {
	if v := h.sessions[s]; v != nil && v.user != nil {
		if v.wanted = op; op == OpBinary && !v.wasBinary {
			v.wasBinary, v.notBefore = true, 0 // it did not ask for its first, JSON frame
		}
	}
}

// Tick lets collect give the parts, and sends the changes. The time is in Unix milliseconds. If
// last is true, no repair can follow, so the frames are whole if there is room.
func (h *Hub) Tick(tick, now int64, last bool, collect func(*Parts) error) error {
	old := h.previous
	h.previous = h.snapshot
	h.snapshot = snapshot{old.values[:0], old.parts[:0], append(old.views[:0], view{part: -1})}
	h.bytesMax, h.writer.spend = MatchBytesMax, func(int) {}
	for _, u := range h.users {
		u.before, u.view = u.view, 0
	}
	if err := cmp.Or(collect(&h.Parts), h.Err()); err != nil {
		return err
	}
	h.regroup(now, last)
	clear(h.differ.parts)
	for rest := h.viewers; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].group == rest[0].group {
			n++
		}
		h.send(rest[:n], tick, now)
		rest = rest[n:]
	}
	h.flush()
	clear(h.names)
	h.second = now / 1000
	clear(h.texts)
	return nil
}

// regroup sorts the viewers by the frame that they need.
func (h *Hub) regroup(now int64, last bool) {
	wholes, bytes := map[group]bool{}, 0
	fits := func(v *viewer) bool {
		g := group{cmp.Or(v.wanted, v.op), noBase, 0, v.user.view}
		if size := h.views[g.view].bytes; !wholes[g] && (bytes == 0 || bytes+size <= wholeBytes) {
			wholes[g], bytes = true, bytes+size
		}
		return wholes[g]
	}
	slices.SortFunc(h.viewers, func(a, b *viewer) int { return int(a.notBefore - b.notBefore) })
	h.viewers = slices.DeleteFunc(h.viewers, func(v *viewer) bool {
		// The second condition holds after an operator has set the clock back.
		due := now >= v.notBefore || now < v.notBefore-wholeEvery || last
		switch v.group = (group{}); {
		case v.user == nil && due:
			delete(h.sessions, v.session)
			return true
		case (v.wanted != 0 || last && v.op != 0) && due && fits(v):
			v.op, v.wanted, v.notBefore = cmp.Or(v.wanted, v.op), 0, now+wholeEvery
			v.group = group{v.op, noBase, 0, v.user.view}
		case v.op != 0:
			v.group = group{v.op, v.base, v.user.before, v.user.view}
		}
		return false
	})
	slices.SortFunc(h.viewers, func(x, y *viewer) int {
		a, b := &x.group, &y.group
		return cmp.Or(int(a.op-b.op), int(a.base-b.base), a.before-b.before, a.view-b.view)
	})
}

// send sends a frame to the viewers of one group, if they need one.
func (h *Hub) send(viewers []*viewer, tick, now int64) {
	g, d := viewers[0].group, &h.differ
	d.stack = h.previous.appendMembers(d.stack[:0], g.before)
	middle := len(d.stack)
	d.stack = h.appendMembers(d.stack, g.view)
	old, parts, needed := d.stack[:middle], d.stack[middle:], false
	switch g.op {
	case OpBinary: // one frame a second reveals a lost last patch, and sets the client's clock
		needed = h.binaryFrame(g.base, tick, now, old, parts) || now/1000 != h.second
	case OpJSON:
		needed = h.jsonFrame(g.base, tick, now, old, parts)
	}
	if !needed && g.base != noBase {
		return
	}
	p := &h.pending
	if p.op != g.op || !bytes.Equal(p.data, d.out) {
		h.flush()
		p.op, p.data, d.out = g.op, d.out, p.data
	}
	for _, v := range viewers {
		p.to, v.base = append(p.to, v.session), tick
	}
}

func (h *Hub) flush() {
	if p := &h.pending; len(p.to) > 0 {
		h.options.Send(p.op, p.data, p.to)
		p.to = p.to[:0]
	}
}

func (h *Hub) binaryFrame(base, tick, now int64, old, parts []member) (changed bool) {
	d, o := &h.differ, &h.options
	header := []int64{int64(o.Epoch), tick, now, 1 + tick - base}
	if base == noBase {
		header = append(header[:3], 0, int64(o.Rate), int64(max(o.Decimals, 0)))
	}
	d.out = d.out[:0]
	for _, n := range header {
		d.out = binary.AppendUvarint(d.out, uint64(n))
	}
	start := len(d.out)
	d.members(opObject, old, parts, (*differ).part)
	return d.out[start] != opEnd
}

func (h *Hub) jsonFrame(base, tick, now int64, old, parts []member) (changed bool) {
	b := fmt.Appendf(h.differ.out[:0], `{"tick":%d,"time":%d,`, tick, now)
	if base != noBase {
		b = fmt.Appendf(b, `"base":%d,`, base)
	}
	b = append(b, `"parts":{`...)
	start, removed := len(b), positions(old)
	for _, m := range parts {
		i, found := removed[string(m.key)]
		if delete(removed, string(m.key)); found && bytes.Equal(old[i].value, m.value) {
			continue
		}
		if h.texts[&m.value[0]] == nil {
			h.texts[&m.value[0]] = m.value.appendJSON(nil, h.writer.scale)
		}
		b = append(appendJSONKey(b, m.key), h.texts[&m.value[0]]...)
	}
	for _, i := range slices.Sorted(maps.Values(removed)) {
		b = append(appendJSONKey(b, old[i].key), "null"...)
	}
	h.differ.out = append(b, "}}"...)
	return len(b) > start
}
