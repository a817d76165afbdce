package grid

import (
	"encoding/binary"
	"errors"
)

// Audience selects which sessions on a stream receive a message. It travels with the message, in
// encoded form, between nodes and to each connection.
//
// An empty Audience selects everyone. Otherwise the first byte determines what follows:
//
//	0                  one session id to exclude
//	1 to AudienceMax   that many session ids to include
//	above AudienceMax  a user id; see OfUser, OfOthers and OfServers
//
// An Audience can also carry its message's number; see Numbered.
type Audience []byte

// AudienceMax is the maximum number of sessions that an Audience can list.
const AudienceMax = 252

// These tags are the first byte of an Audience that selects one user, all other players or all
// backends. Lower first bytes count the listed sessions.
const (
	ofUser byte = AudienceMax + 1 + iota
	ofOthers
	ofServers
)

// Listener is a session on a stream.
type Listener struct {
	Session SessionID
	User    ID
	Server  bool // the session belongs to a backend
	// Seen holds the numbers of messages that the session has received through another node.
	Seen map[uint64]bool
}

// AllBut appends an Audience of all sessions except s.
func AllBut(b []byte, s SessionID) []byte {
	return binary.BigEndian.AppendUint64(append(b, 0), uint64(s))
}

// Only appends an Audience of the given sessions, which must number 1 to AudienceMax.
func Only(b []byte, few ...SessionID) []byte {
	b = append(b, byte(len(few)))
	for _, s := range few {
		b = binary.BigEndian.AppendUint64(b, uint64(s))
	}
	return b
}

// OfUser appends the Audience of all sessions of a player.
func OfUser(b []byte, user ID) []byte { return append(append(b, ofUser), user[:]...) }

// OfOthers appends an Audience of all players except user.
func OfOthers(b []byte, user ID) []byte { return append(append(b, ofOthers), user[:]...) }

// OfServers appends an Audience of all backend sessions.
func OfServers(b []byte) []byte { return append(append(b, ofServers), make([]byte, len(ID{}))...) }

// Has reports whether the audience includes l.
func (a Audience) Has(l *Listener) bool {
	if len(a) == 0 {
		return true
	}
	if isNumbered(a) {
		return !l.Seen[a.Number()] && a[numberBytes:].Has(l)
	}
	if a[0] > AudienceMax {
		return a.hasUser(l)
	}
	named := false
	for ids := a[1:]; len(ids) > 0 && !named; ids = ids[sessionBytes:] {
		named = binary.BigEndian.Uint64(ids) == uint64(l.Session)
	}
	return named == (a[0] > 0)
}

func (a Audience) hasUser(l *Listener) bool {
	if l.Server || a[0] == ofServers {
		return l.Server && a[0] == ofServers
	}
	return (ID(a[1:]) == l.User) == (a[0] == ofUser)
}

// sessionBytes is the size of a session's id in an Audience.
const sessionBytes = 8

// CutAudience splits b into its leading Audience and the remaining bytes.
func CutAudience(b []byte) (a Audience, rest []byte, err error) {
	if !isNumbered(b) {
		return cutPlainAudience(b)
	}
	size := numberBytes
	if b[1] != numberedAll {
		inner, _, err := cutPlainAudience(b[size:])
		if err != nil {
			return nil, nil, err
		}
		size += len(inner)
	}
	return Audience(b[:size:size]), b[size:], nil
}

func cutPlainAudience(b []byte) (a Audience, rest []byte, err error) {
	if isNumbered(b) {
		return nil, nil, errors.New("an audience with two numbers")
	}
	if len(b) == 0 {
		return nil, nil, errors.New("missing audience")
	}
	size := 1 + sessionBytes*max(1, int(b[0]))
	if b[0] > AudienceMax {
		size = 1 + len(ID{})
	}
	if len(b) < size {
		return nil, nil, errors.New("truncated audience")
	}
	return Audience(b[:size:size]), b[size:], nil
}
