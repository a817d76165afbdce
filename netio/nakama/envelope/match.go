package envelope

import (
	"strings"
	"uuid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// matchNames is the UUIDv5 namespace of the ids of matches that were created with a name.
var matchNames = grid.ID{0x52, 0x1b, 0xe7, 0x36, 0x0d, 0x8c, 0x4c, 0x41,
	0x9a, 0x7e, 0x14, 0x5f, 0x83, 0xc2, 0x6b, 0xd0}

var (
	errMatch     = badInput("Invalid match ID")
	errNoMatch   = &failure{Code: codeNoMatch, Message: "Match not found"}
	errRejected  = &failure{Code: codeRejected, Message: "Match join rejected"}
	errNoMatchID = badInput("No match ID or token found")
	errToken     = badInput("Invalid match token")
)

// matchOf converts a Nakama match id to a stream key.
func matchOf(name string) (key string, f *failure) {
	switch id, is := match.ParseName(strings.ToLower(name)); {
	case !is:
		return "", errMatch
	case id == grid.ID{}:
		return "", errNoMatch
	default:
		return matchKey(id), nil
	}
}

func matchKey(id grid.ID) string { return string(match.Key(id)) }

type matchPresences struct {
	ID     string         `json:"match_id" pb:"1"`
	Joins  []api.Presence `json:"joins,omitempty" pb:"2"`
	Leaves []api.Presence `json:"leaves,omitempty" pb:"3"`
}

// matchEntry is the join logic shared by matchCreate and matchJoin.
type matchEntry struct {
	entry
	others []api.Presence
	self   int // 1 if the session is among the presences, else 0
}

// failed replaces a permission error with a generic rejection. The joining player must not learn of
// being blocked by someone in the match.
func (m *matchEntry) failed(f *failure) *failure {
	if f.of == fault.PermissionDenied {
		return errRejected
	}
	return f
}

// count records whether this session is among the match's presences, and collects the other players
// in m.others.
func (m *matchEntry) count(s *Socket) {
	for _, p := range m.there {
		if p.Session == s.session {
			m.self = 1
		} else {
			m.others = append(m.others, newPresence(p.User, p.Session, p.Names))
		}
	}
}

// reply records that the session has joined the match, and returns the response for the client. The
// caller supplies the player count (size), because match_create counts this session but a first
// match_join does not.
func (m *matchEntry) reply(s *Socket, size int) *api.MatchState {
	m.joined(s, joined{})
	return &api.MatchState{ID: match.Name(grid.ID([]byte(m.key[1:]))), Size: size,
		Presences: m.others, Self: s.self()}
}

// matchCreate joins a new match or, if Name is set, the match with that name.
type matchCreate struct {
	api.MatchCreate
	matchEntry
}

func (m *matchCreate) begin(s *Socket) (*call, *failure) {
	id := grid.ID(uuid.New())
	if m.Name != "" {
		id = grid.DeriveID(matchNames, m.Name)
	}
	m.key = matchKey(id)
	return m.enter(s, "", false), nil
}

func (m *matchCreate) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	next, done, err := m.take(in)
	if done {
		m.count(s)
		r.Match = m.reply(s, len(m.others)+1)
	}
	return next, done, err
}

// matchJoin joins a match by id or token. Without a token, a relayed match must not be empty.
type matchJoin struct {
	api.MatchJoin
	matchEntry
	found bool // the match is known to exist, or need not be checked
}

func (m *matchJoin) begin(s *Socket) (_ *call, f *failure) {
	switch {
	case m.ID != "":
		if m.key, f = matchOf(m.ID); f != nil {
			return nil, f
		}
	case m.Token == "":
		return nil, errNoMatchID
	default:
		id, err := s.Match(m.Token)
		if err != nil {
			return nil, errToken
		}
		m.key, m.found = matchKey(id), true
	}
	switch {
	case match.SortOfKey(m.key) == match.Authoritative:
		return m.askHandler(), nil
	// Joining an empty match is normally an error. Skip that check if the player has a match token
	// or the match is turn-based.
	case m.found, match.SortOfKey(m.key) == match.TurnBased:
		m.found = true
		return m.enter(s, "", false), nil
	}
	return &call{kind: presence.KindCount,
		fields: &presence.CountRequest{Key: []byte(m.key)}}, nil
}

func (m *matchJoin) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	if match.SortOfKey(m.key) == match.Authoritative {
		return nil, true, m.accepted(s, in, r)
	}
	if !m.found {
		there, err := presence.Count.Decode(in)
		if err != nil || there.Count == 0 {
			r.Error = errNoMatch
			return nil, true, err
		}
		m.found = true
		return []*call{m.enter(s, "", false)}, false, nil
	}
	next, done, err := m.take(in)
	if !done {
		return next, false, err
	}
	m.count(s)
	if m.again && m.self > 0 {
		m.others = append(m.others, s.self())
	}
	r.Match = m.reply(s, len(m.others))
	s.joinedTurnBased(m.key, r.Match)
	return nil, true, nil
}

// leave returns the call that takes the session off a stream.
func leave(key string) *call {
	return &call{kind: session.KindUntrack, writes: true, again: true,
		fields: &session.UntrackRequest{Key: key}}
}

// matchLeave leaves a match.
type matchLeave struct {
	basicMessage
	api.MatchLeave
	key string
}

func (m *matchLeave) begin(*Socket) (_ *call, f *failure) {
	if m.key, f = matchOf(m.ID); f == errNoMatch {
		return &call{kind: wire.KindPing}, nil // leaving an unknown match succeeds as a no-op
	}
	return leave(m.key), f
}

func (m *matchLeave) answered(s *Socket, _ *pack.Cursor, _ *reply) ([]*call, bool, error) {
	s.streams.remove(m.key)
	return nil, true, nil
}

// askHandler returns the call that joins an authoritative match.
func (m *matchJoin) askHandler() *call {
	m.entered = true // no need to wait for a push that confirms the join
	return &call{kind: authoritative.KindJoin,
		fields: &authoritative.JoinRequest{ID: grid.ID([]byte(m.key[1:])), Metadata: m.Metadata}}
}

// accepted builds the reply after the match handler has accepted the join.
func (m *matchJoin) accepted(s *Socket, in *pack.Cursor, r *reply) error {
	joined, err := authoritative.Join.Decode(in)
	if err != nil {
		return err
	}
	for _, p := range joined.Players {
		m.others = append(m.others,
			newPresence(p.User, p.Session, grid.Names{Username: p.Username}))
	}
	r.Match = m.reply(s, len(m.others))
	r.Match.Authoritative, r.Match.Label = true, &joined.Label
	return nil
}

// failed maps a join error to Nakama's, keeping the match handler's reason.
func (m *matchJoin) failed(f *failure) *failure {
	switch {
	case match.SortOfKey(m.key) == match.Relayed:
		return m.matchEntry.failed(f)
	case f.of == fault.NotFound:
		return errNoMatch
	case f.of == fault.PermissionDenied:
		return &failure{Code: codeRejected, Message: f.Message}
	}
	return f
}
