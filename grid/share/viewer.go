package share

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
)

// wholeEvery is the shortest time between two whole frames for a session, in milliseconds.
const wholeEvery = 1000

// viewer is a session. It is kept for a second after leaving, so that joining again does not evade
// wholeEvery.
type viewer struct {
	session   grid.SessionID
	user      *user // nil once it has left
	op        int64 // its format, or 0 while it gets no frames
	wanted    int64 // the format of the whole frame that it waits for, or 0
	base      int64 // the tick of its latest frame
	notBefore int64 // when it may next get a whole frame, in ms
	wasBinary bool
	group     group

	link   *link    // nil unless the client reports its progress
	behind bool     // it has skipped ticks
	held   []member // its parts before the first skipped tick
}

// isDue reports whether the viewer may get a whole frame.
func (v *viewer) isDue(now int64) bool {
	clockWentBack := now < v.notBefore-wholeEvery
	return now >= v.notBefore || clockWentBack
}

// isWaiting reports whether the viewer needs a whole frame, a skipped patch or another piece.
func (v *viewer) isWaiting() bool {
	return v.wanted != 0 || v.behind || v.link != nil && v.link.rest != nil
}

func (v *viewer) beginWhole(op, now int64) {
	v.op = op
	v.wanted = 0
	v.notBefore = now + wholeEvery
}

// stop ends the viewer's frames until it gets a whole one.
func (v *viewer) stop() {
	v.op = 0
	v.behind = false
	v.held = nil
}

// restart makes a paced viewer wait for a whole frame, and forgets what it has been sent.
func (v *viewer) restart() {
	v.stop()
	v.wanted = OpBinary
	v.wasBinary = true
	v.link = new(link)
}

// Join adds a session, which gets JSON frames until it asks for another format.
func (h *Hub) Join(s grid.SessionID, id grid.ID) {
	h.Leave(s)
	v := h.sessions[s]
	if v == nil {
		v = &viewer{session: s}
		h.sessions[s] = v
		h.viewers = append(h.viewers, v)
	}
	name := id.String()
	v.user = cmp.Or(h.users[name], &user{id: name})
	v.user.sessions++
	h.users[name] = v.user
	v.wanted = OpJSON
}

// JoinPaced adds a session that reads binary frames and reports its progress.
func (h *Hub) JoinPaced(s grid.SessionID, id grid.ID) {
	h.Join(s, id)
	h.sessions[s].restart()
}

// present returns a session's viewer, or nil if it has left or never joined.
func (h *Hub) present(s grid.SessionID) *viewer {
	if v := h.sessions[s]; v != nil && v.user != nil {
		return v
	}
	return nil
}

// Leave removes a session, if it has joined.
func (h *Hub) Leave(s grid.SessionID) {
	v := h.present(s)
	if v == nil {
		return
	}
	v.user.sessions--
	if v.user.sessions == 0 {
		delete(h.users, v.user.id)
	}
	v.stop()
	v.user = nil
	v.wanted = 0
	v.link = nil
}

func (h *Hub) forgetLeavers() {
	h.viewers = slices.DeleteFunc(h.viewers, func(v *viewer) bool {
		forgotten := v.user == nil && v.isDue(h.round.now)
		if forgotten {
			delete(h.sessions, v.session)
		}
		return forgotten
	})
}

// Reserved reports whether an op code belongs to shared state.
func Reserved(op int64) bool { return op == OpJSON || op == OpBinary }

// ErrReserved is the error of a handler that broadcasts with a reserved op code.
var ErrReserved = fmt.Errorf("a match that shares state must not use the op codes %d and %d",
	OpJSON, OpBinary)

// Receive handles a session's message with a reserved op code.
func (h *Hub) Receive(s grid.SessionID, op int64, data []byte) {
	v := h.present(s)
	switch {
	case v == nil:
	case op == OpJSON || len(data) == 0:
		h.Request(s, op)
	case data[0] == askWhole:
		h.requestPaced(v)
	case data[0] == askMore && v.link != nil:
		h.receiveReport(v, data[1:])
	}
}

// receiveReport handles a paced client's report, which it repeats while no frame arrives. A whole
// frame could take many seconds, so a stall alone does not cause one.
func (h *Hub) receiveReport(v *viewer, report []byte) {
	v.link.confirm(report, h.round.now)
	abandoned := v.op == 0 && v.wanted == 0
	if abandoned || v.link.silence(h.round.now) >= stallTime {
		v.forgetFlights()
	}
}

// Request notes that a session wants its parts whole, in the format of a reserved op code, and will
// not report its progress. It gets them with the next tick, or once a second has passed since it
// last did.
func (h *Hub) Request(s grid.SessionID, op int64) {
	v := h.present(s)
	if v == nil {
		return
	}
	if v.link != nil {
		v.stop()
		v.link = nil
	}
	v.wanted = op
	if op == OpBinary && !v.wasBinary {
		v.wasBinary = true
		v.notBefore = 0 // it did not ask for its first, JSON frame
	}
}

// requestPaced is like Request for a client that reports its progress. Such a client repeats its
// request until a frame arrives, so a request is dropped while the answer may be on its way.
func (h *Hub) requestPaced(v *viewer) {
	now := h.round.now
	if v.link != nil && (!v.isDue(now) || v.link.isDownloading(now)) {
		return
	}
	if !v.wasBinary {
		v.notBefore = 0
	}
	v.restart()
}

// Reconnected notes that a session has a new connection, so that its unconfirmed frames will never
// be confirmed. The client notices with the next frame whether it has lost any.
func (h *Hub) Reconnected(s grid.SessionID) {
	if v := h.present(s); v != nil && v.link != nil {
		v.forgetFlights()
	}
}

// forgetFlights gives up on a paced viewer's unconfirmed frames.
func (v *viewer) forgetFlights() {
	if v.op == 0 || v.link.rest != nil || v.link.download >= reportBytes {
		v.restart()
		return
	}
	v.link = new(link)
}
