package presence

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// text is what a presence says: the lengths of its user's names, in three bytes, these, and the
// status; "" if there is none of it. Strings of their own would take more than half as much again
// for each of very many presences.
type text string

const textHead = 3

// textOf returns a text of its own, though names and status may be views.
func textOf(n grid.Names, status string) text {
	if n == (grid.Names{}) && status == "" {
		return ""
	}
	display := len(n.DisplayName)
	head := [textHead]byte{byte(len(n.Username)), byte(display >> 8), byte(display)}
	return text(string(head[:]) + n.Username + n.DisplayName + status)
}

// unseen is the text of a hidden presence, which says nothing. It is shorter than any other.
const unseen text = "-"

func (t text) cut() (n grid.Names, status string) {
	if len(t) < textHead {
		return n, ""
	}
	display := textHead + int(t[0])
	behind := display + int(t[1])<<8 + int(t[2])
	n.Username, n.DisplayName = string(t[textHead:display]), string(t[display:behind])
	return n, string(t[behind:])
}

// left is what is said of a presence that has ended: the names alone.
func (t text) left() text {
	n, _ := t.cut()
	return t[:min(len(t), textHead+len(n.Username)+len(n.DisplayName))]
}

// seen is how many presences others see: one or none.
func (t text) seen() int {
	if t == unseen {
		return 0
	}
	return 1
}

// after returns the text of a presence that had t once it has entered again.
func (t text) after(turn *grid.Turn, r *EnterRequest) text {
	names, was := t.cut()
	status := was
	switch {
	case r.Hidden, !r.HasStatus && t == unseen:
		return unseen
	case r.HasStatus:
		status = pack.View(statusOf(turn, r))
	}
	called := r.Names
	if t != unseen && names.Username != "" && isStatus(r.Key) {
		called = names // followers on Nakama's SDKs would see a new name as going and coming
	}
	if t != unseen && status == was && called == names {
		return t
	}
	return textOf(called, status)
}

// isStatus says whether a stream is that of a user's status.
func isStatus(key []byte) bool { return grid.StreamKind(key[0]) == grid.StreamStatus }
