package share

import (
	"bytes"
	"slices"
)

// The first byte of a paced client's message.
const (
	askWhole = 0
	askMore  = 1 // a report: the tick of the latest frame, and how many of its bytes have arrived
)

const (
	// A client reports whenever reportBytes have arrived since its last report.
	reportBytes = 4 << 10
	// The window is how many bytes may be unconfirmed. Beyond windowMin, it is what the client
	// confirms in a windowTime, so a full window delays a frame by about that long.
	windowMin  = 16 << 10
	windowMax  = 256 << 10 // a gateway drops pushes beyond this
	windowTime = 750       // ms
	// windowTicks replaces windowTime at low tick rates, because reports are read once per tick.
	windowTicks = 3
	// A download may start again once it has made no progress for stallTime. After abandonTime,
	// the hub frees what it keeps for the session.
	stallTime   = 5000  // ms
	abandonTime = 15000 // ms
)

// link tracks the frames on their way to a paced client.
type link struct {
	flights     []flight // oldest first
	unconfirmed int      // their bytes
	download    int      // the unconfirmed bytes of the latest whole frame
	waitsSince  int64    // when the oldest flight was sent or the previous one confirmed, in ms

	confirmed       int // bytes in the current period
	confirmedBefore int // and in the previous one
	periodBegan     int64

	rest []byte // a frame that is being sent in pieces, or nil
	sent int    // the bytes of it that have been sent
}

// flight is a frame or piece that the client has not confirmed.
type flight struct {
	tick  int64
	end   int // its end within the frame
	bytes int
}

// room returns how many more bytes may be sent.
func (l *link) room() int {
	window := min(windowMin+max(l.confirmed, l.confirmedBefore), windowMax)
	return window - l.unconfirmed
}

// measure starts a new period for measuring the link's speed, if one is due.
func (l *link) measure(now, period int64) {
	elapsed := now - l.periodBegan
	if elapsed >= 0 && elapsed < period {
		return
	}
	l.confirmedBefore = int(int64(l.confirmed) * period / max(elapsed, period))
	l.confirmed = 0
	l.periodBegan = now
}

func (l *link) add(f flight, now int64) {
	if l.unconfirmed < reportBytes { // no report was due
		l.waitsSince = now
	}
	l.flights = append(l.flights, f)
	l.unconfirmed += f.bytes
}

// take reports whether a frame can be sent at once, and counts it if so.
func (l *link) take(r *round, bytes int, whole bool) bool {
	if whole {
		l.download = bytes
	}
	if bytes > l.room() && !r.last {
		return false
	}
	l.add(flight{tick: r.tick, end: bytes, bytes: bytes}, r.now)
	return true
}

// confirm handles a report. It ignores a malformed one.
func (l *link) confirm(report []byte, now int64) {
	in := patcher{in: report}
	tick := int64(in.uint())
	end := int(in.uint())
	arrived := 0
	for _, f := range l.flights {
		if in.bad || f.tick > tick || f.tick == tick && f.end > end {
			break
		}
		arrived++
		l.unconfirmed -= f.bytes
		l.confirmed += f.bytes
		l.download = max(0, l.download-f.bytes)
		l.waitsSince = now
	}
	l.flights = slices.Delete(l.flights, 0, arrived)
}

// silence returns for how long a report has been overdue.
func (l *link) silence(now int64) int64 {
	if l.unconfirmed < reportBytes {
		return 0
	}
	return max(now-l.waitsSince, l.waitsSince-now) // the clock may have been set back
}

func (l *link) isDownloading(now int64) bool {
	return l.download >= reportBytes && l.silence(now) < stallTime
}

// keepsUp sends a paced viewer the next piece of an unfinished frame. It reports whether the viewer
// can take a new frame.
func (h *Hub) keepsUp(v *viewer) bool {
	r := &h.round
	if v.link.silence(r.now) > abandonTime {
		v.stop()
		v.link = new(link)
	}
	l := v.link
	l.measure(r.now, max(windowTime, int64(windowTicks*1000/h.options.Rate)))
	if l.rest != nil {
		h.sendPiece(v)
	}
	return r.last || l.rest == nil && l.room() >= reportBytes
}

// hold lets a viewer skip this tick. It keeps the parts that the viewer has been sent, so that its
// next frame can be a patch.
func (h *Hub) hold(v *viewer) {
	if v.behind || v.op == 0 {
		return
	}
	view := v.user.before
	if h.round.held[view] == nil {
		h.round.held[view] = cloneMembers(h.previous.appendMembers(nil, view))
	}
	v.behind = true
	v.held = h.round.held[view]
}

func cloneMembers(all []member) []member {
	for i, m := range all {
		all[i] = member{bytes.Clone(m.key), bytes.Clone(m.value)}
	}
	return all
}

// sendInPieces starts to send a frame that does not fit into the viewers' windows.
func (h *Hub) sendInPieces(frame []byte, viewers []*viewer) {
	for _, v := range viewers {
		v.link.rest = frame
		v.link.sent = 0
		h.sendPiece(v)
	}
}

// sendPiece sends as much of a viewer's unfinished frame as there is room for.
func (h *Hub) sendPiece(v *viewer) {
	l, r := v.link, &h.round
	size := len(l.rest) - l.sent
	if !r.last {
		room := min(l.room(), pieceBytesMax-r.pieceBytes)
		if room < min(size, reportBytes) {
			return
		}
		size = min(size, room)
	}
	end := l.sent + size
	h.piece = h.appendPiece(h.piece[:0], v.base, l.rest, l.sent, end)
	h.prepare(OpBinary, h.piece)
	if len(h.pending.to) == 0 { // otherwise another viewer gets the same piece
		r.pieceBytes += size
	}
	h.pending.to = append(h.pending.to, v.session)
	l.add(flight{tick: v.base, end: end, bytes: size}, r.now)
	l.sent = end
	if end == len(l.rest) {
		l.rest = nil
	}
}
