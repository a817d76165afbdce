package envelope

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/match"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/wire"
)

// push is the envelope for a server-initiated message.
type push struct {
	StatusPresences *statusPresences    `json:"status_presence_event,omitempty" pb:"27"`
	StreamPresences *streamPresences    `json:"stream_presence_event,omitempty" pb:"31"`
	StreamData      *streamData         `json:"stream_data,omitempty" pb:"30"`
	Presences       *channelPresences   `json:"channel_presence_event,omitempty" pb:"10"`
	Message         *api.ChannelMessage `json:"channel_message,omitempty" pb:"5"`
	Notifications   *notifications      `json:"notifications,omitempty" pb:"23"`
	MatchPresences  *matchPresences     `json:"match_presence_event,omitempty" pb:"18"`
	MatchData       *matchData          `json:"match_data,omitempty" pb:"14"`
	RPC             *api.RPC            `json:"rpc,omitempty" pb:"24"` // only from scripts

	Party          *api.PartyState    `json:"party,omitempty" pb:"34"`
	PartyLeader    *partyLed          `json:"party_leader,omitempty" pb:"39"`
	PartyClose     *api.PartyRef      `json:"party_close,omitempty" pb:"42"`
	PartyRequests  *api.PartyRequests `json:"party_join_request,omitempty" pb:"44"`
	PartyData      *partySent         `json:"party_data,omitempty" pb:"48"`
	PartyPresences *partyPresences    `json:"party_presence_event,omitempty" pb:"50"`
	PartyUpdate    *partyUpdated      `json:"party_update,omitempty" pb:"51"`

	Matched     *ticketMatched   `json:"matchmaker_matched,omitempty" pb:"20"`
	PartyTicket *api.PartyTicket `json:"party_matchmaker_ticket,omitempty" pb:"47"`
}

type channelPresences struct {
	Channel string                `json:"channel_id" pb:"1"`
	Joins   []api.ChannelPresence `json:"joins,omitempty" pb:"2"`
	Leaves  []api.ChannelPresence `json:"leaves,omitempty" pb:"3"`
	api.ChannelTarget
}

type statusPresences struct {
	Joins  []api.StatusPresence `json:"joins,omitempty" pb:"2"`
	Leaves []api.StatusPresence `json:"leaves,omitempty" pb:"3"`
}

type streamPresences struct {
	Stream stream                `json:"stream" pb:"1"`
	Joins  []api.ChannelPresence `json:"joins,omitempty" pb:"2"`
	Leaves []api.ChannelPresence `json:"leaves,omitempty" pb:"3"`
}

type streamData struct {
	Stream   stream        `json:"stream" pb:"1"`
	Sender   *api.Presence `json:"sender,omitempty" pb:"2"` // nil if a backend sent the data
	Data     string        `json:"data" pb:"3"`
	Reliable bool          `json:"reliable" pb:"4"`
}

type stream struct {
	Mode       uint8  `json:"mode" pb:"1"`
	Subject    string `json:"subject,omitempty" pb:"2"`
	Subcontext string `json:"subcontext,omitempty" pb:"3"`
	Label      string `json:"label,omitempty" pb:"4"`
}

// AppendPush implements conns.Protocol.
func (p Format) AppendPush(text []byte, f wire.Frame) []byte {
	if p == JSON && f.Kind == presence.KindChanged {
		if with, done := appendChanged(text, f.Body); done {
			return with
		}
	}
	return p.appendStructs(text, f)
}

// appendStructs appends a push by building and encoding the envelope's structs.
func (p Format) appendStructs(text []byte, f wire.Frame) []byte {
	in := pack.NewCursor(f.Body)
	switch f.Kind {
	case presence.KindChanged:
		e, err := presence.DecodeChangedEvent(&in)
		switch {
		case err != nil:
		case grid.StreamKind(e.Key[0]) == grid.StreamStatus:
			return p.append(text, &push{StatusPresences: statusOf(&e)})
		case len(e.Joined)+len(e.Left) == 0:
		case isChannel(e.Key):
			return p.append(text, &push{Presences: &channelPresences{
				alias.OfChannel(e.Key), members(e.Joined), members(e.Left),
				api.NewChannelTarget(e.Key)}})
		case grid.StreamKind(e.Key[0]) == grid.StreamMatch:
			return p.append(text, &push{MatchPresences: &matchPresences{
				match.Name(grid.ID([]byte(e.Key[1:]))), presences(e.Joined), presences(e.Left)}})
		case grid.StreamKind(e.Key[0]) == grid.StreamParty:
			return p.append(text, &push{PartyPresences: &partyPresences{
				ID:    api.PartyID(grid.ID([]byte(e.Key[1:]))),
				Joins: presences(e.Joined), Leaves: presences(e.Left)}})
		default:
			return p.append(text, &push{StreamPresences: streamPresencesOf(&e)})
		}
	case chat.KindMessage, chat.KindChanged:
		e, err := chat.DecodeMessageEvent(&in)
		if isNew := f.Kind == chat.KindMessage; err == nil && !(isNew && e.Message.Removed) {
			m := api.NewChannelMessage(e.Key, &e.Message)
			// When the gateway refetches a message whose push was lost, the message may already
			// have been edited. The client never saw the original, so report the message as sent
			// instead of updated.
			if isNew && m.Code == alias.CodeUpdated {
				m.Code = alias.CodeSent
			}
			return p.append(text, &push{Message: m})
		}
	case notification.KindNotified:
		if all, err := notification.DecodeEvent(&in); err == nil {
			return p.append(text, &push{Notifications: notified(all)})
		}
	case match.KindData:
		switch e, err := match.DecodeDataEvent(&in); {
		case err != nil:
		case e.Kind == grid.StreamParty:
			return p.append(text, &push{PartyData: partyDataOf(&e)})
		default:
			e.Data = namedAsJSON(&e)
			return p.appendData(text, &e)
		}
	case match.KindDropped:
		if e, err := match.DecodeDroppedEvent(&in); err == nil {
			return p.append(text, &reply{Error: droppedInputs(&e)})
		}
	case turn.KindChanged:
		return p.appendView(text, f.Body)
	case chat.KindSignaled:
		e, err := chat.DecodeSignalEvent(&in)
		switch {
		case err != nil:
		case e.Time != 0:
			return p.append(text, &push{Message: briefOf(&e)})
		default:
			d := &streamData{Stream: streamOf(e.Key), Data: e.Content, Reliable: true}
			if e.Sender != wire.ServersUser() {
				sender := newPresence(e.Sender, e.Session, e.Names)
				d.Sender = &sender
			}
			return p.append(text, &push{StreamData: d})
		}
	case chat.KindEnvelope:
		if e, err := chat.DecodeEnvelopeEvent(&in); err == nil {
			return p.appendComposed(text, e.Envelope)
		}
	}
	return p.appendParty(text, f)
}

// numericOpCode finds an op code that is a number, whereas the envelope's JSON has a string.
var numericOpCode = regexp.MustCompile(`("op_code":)(-?\d+)`)

func parseComposed(envelope string) (e push, err error) {
	snake := numericOpCode.ReplaceAll(snakeNames([]byte(envelope)), []byte(`$1"$2"`))
	err = json.Unmarshal(snake, &e)
	return e, err
}

// CheckComposed returns an error if a JSON envelope that a script built has an invalid value.
func CheckComposed(envelope string) error {
	_, err := parseComposed(envelope)
	return err
}

// appendComposed appends a JSON envelope that a script built, converted to format p. Messages of
// unknown types are dropped.
func (p Format) appendComposed(text []byte, envelope string) []byte {
	e, err := parseComposed(envelope)
	if err != nil || e == (push{}) {
		return text
	}
	return p.append(text, &e)
}

// streamOf converts a stream key to Nakama's stream format.
func streamOf[T string | []byte](key T) stream {
	s := alias.OfStream(key)
	return stream{s.Mode, alias.IDText(s.Subject), alias.IDText(s.Subcontext), s.Label}
}

// streamPresencesOf builds a stream_presence_event. Only scripts can set a presence's Persistence
// flag, so the flag is always false on a grid.StreamCustom stream.
func streamPresencesOf(e *presence.ChangedEvent) *streamPresences {
	out := &streamPresences{streamOf(e.Key), members(e.Joined), members(e.Left)}
	if out.Stream.Mode == uint8(grid.StreamCustom) {
		for _, all := range [][]api.ChannelPresence{out.Joins, out.Leaves} {
			for i := range all {
				all[i].Persistence = false
			}
		}
	}
	return out
}

func presences(members []presence.Member) (all []api.Presence) {
	for _, m := range members {
		all = append(all, newPresence(m.User, m.Session, m.Names))
	}
	return all
}

func members(all []presence.Member) (out []api.ChannelPresence) {
	for i := range all {
		out = append(out, memberOf(&all[i]))
	}
	return out
}

func memberOf(m *presence.Member) api.ChannelPresence {
	return api.ChannelPresence{Presence: newPresence(m.User, m.Session, m.Names),
		Persistence: cmp.Or(m.Status, m.Was) != presence.NotKept}
}

// statusOf builds a status_presence_event. A status change appears as a leave and a join.
func statusOf(e *presence.ChangedEvent) *statusPresences {
	left := slices.Concat(e.Left, e.Updated)
	for i := range left {
		left[i].Status = left[i].Was
	}
	return &statusPresences{statuses(slices.Concat(e.Joined, e.Updated)), statuses(left)}
}

func statuses(members []presence.Member) (all []api.StatusPresence) {
	for _, m := range members {
		all = append(all, statusPresence(&m))
	}
	return all
}

func statusPresence(m *presence.Member) api.StatusPresence {
	return api.StatusPresence{Presence: newPresence(m.User, m.Session, m.Names), Status: m.Status}
}

// newPresence returns a presence in Nakama's format. The session id becomes a UUID, as SDKs expect.
func newPresence(user grid.ID, session grid.SessionID, called grid.Names) api.Presence {
	return api.Presence{User: user.String(), Session: alias.OfSession(session).String(),
		Username: called.Username, DisplayName: called.DisplayName}
}

// self returns the presence of the socket's own session.
func (s *Socket) self() api.Presence {
	return newPresence(s.User, s.session, grid.Names{Username: s.Username})
}

type notifications struct {
	All []api.Notification `json:"notifications" pb:"1"`
}

// notified builds a notifications push. As in Nakama, the push lists the zero id as the sender of a
// backend's notifications.
func notified(all []notification.Notification) *notifications {
	out := &notifications{make([]api.Notification, len(all))}
	for i := range all {
		out.All[i] = api.NewNotification(&all[i])
		if all[i].Code > 0 {
			out.All[i].SenderID = all[i].Sender.String()
		}
	}
	return out
}
