package alias

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
)

// Stream identifies a stream in Nakama's form, which modules and clients use.
type Stream struct {
	Mode       uint8
	Subject    grid.ID // zero if the stream has no subject
	Subcontext grid.ID // zero if the stream has no subcontext
	Label      string
}

// The built-in stream modes.
const (
	// ModeNotifications is the mode of the stream that holds all sessions of the user in Subject.
	// The grid has no such stream, because a user's slot tracks their sessions.
	ModeNotifications = 0

	modeStatus = 1
	modeRoom   = 2
	modeGroup  = 3
	modeDirect = 4
	modeMatch  = 5
	modeHosted = 6 // a match that the server runs
	modeParty  = 7
	// modeCustom is the Nakama stream mode reported for the grid's own custom streams, whose names
	// do not start with "nakama:".
	modeCustom = uint8(grid.StreamCustom)
)

// customPrefix marks a custom stream name that encodes a Nakama stream. The rest of the name is the
// output of Stream.String.
const customPrefix = "nakama:"

// Key converts the Nakama stream to the grid's stream key; OfStream converts it back. Key returns a
// client error if the stream's label is invalid.
func (s Stream) Key() ([]byte, error) {
	var key []byte
	switch s.Mode {
	case modeStatus:
		key = grid.AppendKey(nil, grid.StreamStatus, s.Subject[:])
	case modeRoom:
		key = grid.AppendKey(nil, grid.StreamRoom, s.Label)
	case modeGroup:
		key = grid.AppendKey(nil, grid.StreamGroup, s.Subject[:])
	case modeDirect:
		key = []byte(grid.DirectKey(s.Subject, s.Subcontext))
	case modeMatch, modeHosted:
		key = match.Key(s.Subject)
		// The label is the name of the match's node, which modules take from several sources.
		if !match.SortOfKey(key).IsRelayed() && s.Subcontext == (grid.ID{}) {
			return key, nil
		}
	case modeParty:
		key = grid.AppendKey(nil, grid.StreamParty, s.Subject[:])
	case modeCustom:
		key = grid.AppendKey(nil, grid.StreamCustom, s.Label)
	}
	if key == nil || OfStream(key) != s {
		key = grid.AppendKey(nil, grid.StreamCustom, customPrefix+s.String())
	}
	return key, grid.CheckKey(key)
}

// String joins the mode, subject, subcontext and label with dots. For a chat stream, the result is
// the channel ID.
func (s Stream) String() string {
	b := append(strconv.AppendUint(make([]byte, 0, 80), uint64(s.Mode), 10), '.')
	for _, id := range [...]grid.ID{s.Subject, s.Subcontext} {
		b = append(append(b, IDText(id)...), '.')
	}
	return string(append(b, s.Label...))
}

// IDText formats an ID, and returns the empty string for the zero ID.
func IDText(id grid.ID) string {
	if id == (grid.ID{}) {
		return ""
	}
	return id.String()
}

// OfStream converts a stream key to Nakama's form.
func OfStream[T string | []byte](key T) Stream {
	name := string(key[1:])
	switch grid.StreamKind(key[0]) {
	case grid.StreamStatus:
		return Stream{Mode: modeStatus, Subject: grid.ID([]byte(name))}
	case grid.StreamRoom:
		return Stream{Mode: modeRoom, Label: name}
	case grid.StreamGroup:
		return Stream{Mode: modeGroup, Subject: grid.ID([]byte(name))}
	case grid.StreamDirect:
		return Stream{Mode: modeDirect, Subject: grid.ID([]byte(name[:16])),
			Subcontext: grid.ID([]byte(name[16:]))}
	case grid.StreamMatch:
		if !match.SortOfKey(key).IsRelayed() {
			return Stream{Mode: modeHosted, Subject: grid.ID([]byte(name)), Label: match.Node}
		}
		return Stream{Mode: modeMatch, Subject: grid.ID([]byte(name))}
	case grid.StreamParty:
		return Stream{Mode: modeParty, Subject: grid.ID([]byte(name))}
	}
	if text, is := strings.CutPrefix(name, customPrefix); is {
		if s, is := parse(text); is {
			return s
		}
	}
	return Stream{Mode: modeCustom, Label: name}
}

// parse parses a stream in the form mode.subject.subcontext.label. It reports whether the text is
// exactly what Stream.String would produce.
func parse(text string) (s Stream, is bool) {
	parts := strings.SplitN(text, ".", 4)
	if len(parts) < 4 {
		return s, false
	}
	mode, _ := strconv.Atoi(parts[0]) // the final comparison catches parse errors
	s.Mode = uint8(min(max(mode, 0), math.MaxUint8))
	s.Subject, _ = grid.ParseID(parts[1])
	s.Subcontext, _ = grid.ParseID(parts[2])
	s.Label = parts[3]
	return s, s.String() == text
}

// roomNameRunesMax is the maximum length of a room name.
const roomNameRunesMax = 64

// Room returns the stream key of a chat room, or an error if the name is invalid.
func Room(name string) (key string, err error) {
	switch {
	case name == "" || utf8.RuneCountInString(name) > roomNameRunesMax:
		err = errors.New("Channel name is required and must be 1-64 chars")
	case !utf8.ValidString(name):
		err = errors.New("Channel name must only contain valid UTF-8 bytes")
	case strings.ContainsFunc(name, unicode.IsControl):
		err = errors.New("Channel name must not contain control chars")
	}
	return string(grid.AppendKey(nil, grid.StreamRoom, name)), err
}

// OfChannel returns the channel ID for a stream key.
func OfChannel[T string | []byte](key T) string { return OfStream(key).String() }

// Channel returns the stream key for a channel ID, and reports whether the ID is valid. It also
// accepts the stream names of Throng's SDKs, such as "room:lobby".
func Channel(id string) (key string, is bool) {
	switch kind, name, _ := strings.Cut(id, ":"); kind {
	case "room":
		id = "2..." + name
	case "group":
		id = "3." + name + ".."
	case "direct":
		id = "4." + strings.Replace(name, ":", ".", 1) + "."
	}
	s, is := parse(id)
	if !is {
		return "", false
	}
	switch s.Mode {
	case modeRoom:
		room, err := Room(s.Label)
		return room, err == nil && s == OfStream(room)
	case modeGroup, modeDirect:
		k, err := s.Key()
		return string(k), err == nil && k[0] != byte(grid.StreamCustom)
	}
	return "", false
}
