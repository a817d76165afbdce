package presence

import (
	"bytes"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// text packs a presence's username, display name and status into one string, after a three-byte
// header with the lengths of the two names and the away flag. It is "" if all are zero.
type text string

const (
	textHead = 3
	awayBit  = 0x80 // in the second byte
)

// textOf encodes a presence's username, display name and status in the empty buffer b.
func textOf(b []byte, n grid.Names, status string, away bool) text {
	if n == (grid.Names{}) && status == "" && !away {
		return ""
	}
	name, display := len(n.Username), len(n.DisplayName) // they take 11 and 12 bits
	b = append(b, byte(name), byte(name>>8<<4|display>>8), byte(display))
	if away {
		b[1] |= awayBit
	}
	return text(pack.View(append(append(append(b, n.Username...), n.DisplayName...), status...)))
}

// unseen is the text value that marks a presence as hidden. It cannot be mistaken for a visible
// presence's text, because it is shorter than the three-byte header.
const unseen text = "-"

func (t text) cut() (n grid.Names, status string) {
	if len(t) < textHead {
		return n, ""
	}
	display := textHead + int(t[1]&^awayBit>>4)<<8 + int(t[0])
	behind := display + int(t[1]&0xf)<<8 + int(t[2])
	n.Username, n.DisplayName = string(t[textHead:display]), string(t[display:behind])
	return n, string(t[behind:])
}

func (t text) away() bool { return len(t) >= textHead && t[1]&awayBit != 0 }

// left returns the encoded username and display name without the status, for use in leave events.
func (t text) left() text {
	n, _ := t.cut()
	return t[:min(len(t), textHead+len(n.Username)+len(n.DisplayName))]
}

// seen returns 1 for a visible presence and 0 for a hidden one.
func (t text) seen() int {
	if t == unseen {
		return 0
	}
	return 1
}

// after returns a presence's encoded username, display name and status, as updated by r. It may
// build the result in the empty buffer b.
func (t text) after(b []byte, turn *grid.Turn, r *EnterRequest) text {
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
		// On a status stream, keep the old username and display name. Otherwise Nakama's SDKs would
		// show the rename to followers as a leave and a join.
		called = names
	}
	if t != unseen && status == was && called == names && r.Away == t.away() {
		return t
	}
	return textOf(b, called, status, r.Away)
}

// isStatus reports whether key is a user's status stream.
func isStatus(key []byte) bool { return grid.StreamKind(key[0]) == grid.StreamStatus }

// statusOf returns the status to store for a member. Upgrade tests need a rule that visibly differs
// between releases, so the simulated next release (grid.NextRelease) trims spaces around the status
// at its own feature level.
func statusOf(t *grid.Turn, r *EnterRequest) []byte {
	if grid.NextRelease != "" && t.FeatureLevel > uint64(len(grid.FeatureLevels)) {
		return bytes.TrimSpace(r.Status)
	}
	return r.Status
}
