package presence

import (
	"encoding/binary"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// shares counts a stream's members per gateway. It is sorted by gateway and has no zero counts. A
// node that restarts counts as a new gateway, because it has lost the pushes sent to it before the
// restart.
//
// Each share is a grid.Origin (8 bytes) and its count (4 bytes).
type shares string

const shareBytes = 12

// addShare adds n to a gateway's count in b, a value of Streams.counts.
func addShare(b []byte, o grid.Origin, n int) []byte {
	at := sharesAt
	for at < len(b) && binary.BigEndian.Uint64(b[at:]) < uint64(o) {
		at += shareBytes
	}
	if at == len(b) || binary.BigEndian.Uint64(b[at:]) != uint64(o) {
		var share [shareBytes]byte
		binary.BigEndian.PutUint64(share[:], uint64(o))
		b = slices.Insert(b, at, share[:]...)
	}
	if n += int(binary.BigEndian.Uint32(b[at+8:])); n == 0 {
		return slices.Delete(b, at, at+shareBytes)
	}
	binary.BigEndian.PutUint32(b[at+8:], uint32(n))
	return b
}

// Nodes appends to out the nodes that have members on the stream. It may run concurrently with
// queries. It implements grid.Members.
func (s *Streams) Nodes(key []byte, out []uint32) []uint32 {
	return s.get(key).nodes(out)
}

// Scan visits one page of streams in key order, starting after the given key ("" for the first
// page). The callback receives each stream's key and the nodes that have members on the stream. It
// must not retain either argument. Scan returns the last key and whether more streams may follow.
// It is read-only.
func (s *Streams) Scan(
	after string, most int, each func(key string, nodes []uint32),
) (last string, more bool) {
	var room [16]uint32
	for {
		row := s.members.Seek(after + "\x01") // sorts after all rows of that stream
		if row == "" || most == 0 {
			return strings.Clone(last), row != ""
		}
		most--
		last = streamOf(row)
		after = last
		each(last, s.Nodes([]byte(last), room[:0]))
	}
}

func (x stream) nodes(out []uint32) []uint32 {
	if x.len == 1 {
		return append(out, x.one.origin.Node())
	}
	for from, rest := len(out), string(x.shares); rest != ""; rest = rest[shareBytes:] {
		if node := grid.Origin(uint64At(rest)).Node(); len(out) == from || node != out[len(out)-1] {
			out = append(out, node)
		}
	}
	return out
}

// on reports whether a gateway has members on the stream.
func (x stream) on(o grid.Origin) bool {
	for rest := string(x.shares); rest != ""; rest = rest[shareBytes:] {
		if uint64At(rest) == uint64(o) {
			return true
		}
	}
	return x.len == 1 && x.one.origin == o
}

// pushNodes tells a stream's gateways which nodes now have members on the stream. The gone argument
// is the gateway that a member has just left, or zero. That gateway is notified even if it has no
// members left.
func (s *Streams) pushNodes(t *grid.Turn, key []byte, gone grid.Origin) {
	if t.Effects == nil {
		return
	}
	var room [16]uint32
	nodes := s.Nodes(key, room[:0])
	targets := nodes
	if gone != 0 && !slices.Contains(nodes, gone.Node()) {
		targets = append(targets, gone.Node())
	}
	if len(targets) < 2 {
		return
	}
	set := grid.NodeSet{Stamp: t.Stamp, Nodes: nodes}
	t.Effects.PushNodes(t, targets, key, grid.KindNodes, set.Append(t.Effects.Begin()))
}

// Announce resends the list of nodes that have members on a stream. It implements
// grid.AnnouncedState.
func (s *Streams) Announce(t *grid.Turn, key []byte, to []uint32) {
	var room [16]uint32
	if nodes := s.Nodes(key, room[:0]); len(nodes) > 1 {
		set := grid.NodeSet{Stamp: t.Stamp, Nodes: nodes}
		t.Effects.PushNodes(t, to, key, grid.KindNodes, set.Append(t.Effects.Begin()))
	}
}
