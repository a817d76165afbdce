package chat

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Note is a message without a text, which says what happened to its sender in a group. The numbers
// are those of Nakama's codes.
type Note uint8

// The notes.
const (
	NoteJoined   Note = 3
	NoteAdded    Note = 4
	NoteLeft     Note = 5
	NoteKicked   Note = 6
	NotePromoted Note = 7
	NoteBanned   Note = 8
	NoteDemoted  Note = 9
)

// Words returns what the notes are called, by their numbers.
func (Note) Words() []string {
	return []string{0: "none", NoteJoined: "joined", NoteAdded: "added", NoteLeft: "left",
		NoteKicked: "kicked", NotePromoted: "promoted", NoteBanned: "banned",
		NoteDemoted: "demoted"}
}

// noSession stands where a note has no session of its sender.
const noSession = 1

// Speaker returns the caller as whom the studio's server sends messages without having a session:
// as a player, or, if that is the zero id, as itself.
func Speaker(player grid.ID, called grid.Names) grid.Caller {
	if player == (grid.ID{}) {
		player = grid.ServersUser()
	}
	return grid.Caller{User: player, Server: true, Names: called,
		Address: grid.Address{Session: noSession}}
}

// NoteCommand returns the body of the KindSend that a server sends to put a note into the channel
// of a key. Archive says whether the cluster has one.
func NoteCommand(key string, n Note, who grid.ID, called grid.Names, archive bool) []byte {
	c := sendCommand{key: []byte(key), note: n, user: who, session: noSession, server: true,
		archive: archive, names: called}
	return c.append(nil)
}

// readText reads a content, a view, or the note in its place.
func readText(in *pack.Cursor) (text []byte, n Note) {
	if in.Kind() == pack.KindNumber {
		return nil, Note(min(max(in.Uint(), 1), math.MaxUint8))
	}
	return in.String(), 0
}
