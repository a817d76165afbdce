package envelope

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

var (
	errChannel = badInput("Invalid channel identifier")
	errContent = badInput("Message content must be a valid JSON object")
)

// roomNamed validates a room name and returns its stream key.
func roomNamed(name string) (key string, f *failure) {
	key, err := alias.Room(name)
	if err != nil {
		return "", badTarget(err.Error())
	}
	return key, nil
}

func badTarget(why string) *failure { return badInput(why + ": Invalid channel target") }

func groupKey(id grid.ID) string { return string(grid.AppendKey(nil, grid.StreamGroup, id[:])) }

// keyOf converts a Nakama channel id to a stream key.
func keyOf(channel string) (key string, f *failure) {
	key, is := alias.Channel(channel)
	if !is {
		return "", errChannel
	}
	return key, nil
}

// isChannel reports whether key names a chat channel.
func isChannel[T string | []byte](key T) bool {
	switch grid.StreamKind(key[0]) {
	case grid.StreamRoom, grid.StreamGroup, grid.StreamDirect:
		return true
	}
	return false
}

// PresencesMax limits the presences listed in the reply to a join.
const PresencesMax = 1000

// The types of channels.
const (
	typeRoom   = 1 // 0 also means room
	typeDirect = 2
	typeGroup  = 3
)

// channelJoin is the channel_join message. Its reply lists the channel's presences.
type channelJoin struct {
	api.ChannelJoin
	entry
}

func (m *channelJoin) begin(s *Socket) (_ *call, f *failure) {
	if m.key, f = m.target(s); f != nil {
		return nil, f
	}
	return m.enter(s, m.status(), m.Hidden), nil
}

// keeps reports whether the session's messages are persistent.
func (m *channelJoin) keeps() bool { return m.Persistence == nil || *m.Persistence }

// status returns the status of the session's presence in the channel.
func (m *channelJoin) status() string {
	if m.keeps() {
		return ""
	}
	return presence.NotKept
}

// target returns the stream key of the requested channel.
func (m *channelJoin) target(s *Socket) (key string, f *failure) {
	switch m.Type {
	case 0, typeRoom:
		return roomNamed(m.Target)
	case typeDirect:
		other, err := readID(m.Target)
		if err != nil {
			return "", badTarget("Invalid user ID in direct message join")
		}
		return grid.DirectKey(s.User, other), nil
	case typeGroup:
		group, err := readID(m.Target)
		if err != nil {
			return "", badTarget("Invalid group ID in group channel join")
		}
		return groupKey(group), nil
	}
	return "", badInput("Invalid channel type")
}

func (m *channelJoin) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	next, done, err := m.take(in)
	if !done {
		return next, false, err
	}
	m.joined(s, joined{brief: !m.keeps()})
	others := slices.DeleteFunc(m.there,
		func(p presence.Member) bool { return !m.again && p.Session == s.session })
	self := presence.Member{Session: s.session, User: s.User, Status: m.status(),
		Username: s.Username}
	if s.writesDirectly() {
		r.direct = func(b []byte) ([]byte, error) {
			return appendChannel(b, m.key, others, &self), nil
		}
		return nil, true, nil
	}
	r.Channel = &api.Channel{ID: alias.OfChannel(m.key), Presences: members(others),
		Self: memberOf(&self), ChannelTarget: api.NewChannelTarget(m.key)}
	return nil, true, nil
}

// channelLeave leaves a channel.
type channelLeave struct {
	basicMessage
	api.ChannelLeave
	key string
}

func (m *channelLeave) begin(*Socket) (_ *call, f *failure) {
	if m.key, f = keyOf(m.Channel); f != nil {
		return nil, f
	}
	return leave(m.key), nil
}

func (m *channelLeave) answered(s *Socket, _ *pack.Cursor, _ *reply) ([]*call, bool, error) {
	s.streams.remove(m.key)
	return nil, true, nil
}
