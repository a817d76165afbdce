package chat

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Note identifies a system message in a group's channel, such as "the sender joined". Such a
// message has no text. The values match Nakama's message codes.
type Note uint8

// The group events that a Note can report.
const (
	NoteJoined   Note = 3
	NoteAdded    Note = 4
	NoteLeft     Note = 5
	NoteKicked   Note = 6
	NotePromoted Note = 7
	NoteBanned   Note = 8
	NoteDemoted  Note = 9
)

// Words returns the names of the Note values, such as "joined", indexed by value.
func (Note) Words() []string {
	return []string{0: "none", NoteJoined: "joined", NoteAdded: "added", NoteLeft: "left",
		NoteKicked: "kicked", NotePromoted: "promoted", NoteBanned: "banned",
		NoteDemoted: "demoted"}
}

// noSession is the placeholder session id of messages that are sent without a session.
const noSession = 1

// Speaker returns a caller with which a backend can send messages without a session. The sender is
// the given player, or the backend itself if player is zero.
func Speaker(player grid.ID, names grid.Names) grid.Caller {
	if player == (grid.ID{}) {
		player = grid.ServersUser()
	}
	return grid.Caller{User: player, Server: true, Names: names,
		Session: noSession}
}

// NoteCommand returns the body of a KindSend command that posts a system message, such as "user
// joined", to a channel. The archive argument must be true if the cluster has an archive.
func NoteCommand(key string, n Note, user grid.ID, names grid.Names, archive bool) []byte {
	c := sendCommand{key: []byte(key), note: n, user: user, session: noSession, server: true,
		archive: archive, names: names}
	return c.append(nil)
}

// readText reads a message's content field, which holds text or a Note. The text aliases the input.
func readText(in *pack.Cursor) (text []byte, n Note) {
	if in.Kind() == pack.KindNumber {
		return nil, Note(min(max(in.Uint(), 1), math.MaxUint8))
	}
	return in.String(), 0
}

func appendText(b, text []byte, n Note) []byte {
	if n > 0 {
		return pack.AppendUint(b, uint64(n))
	}
	return pack.AppendString(b, text)
}
