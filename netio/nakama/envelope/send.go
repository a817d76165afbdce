package envelope

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
)

// messageSend sends a message to a channel that the session has joined.
type messageSend struct {
	api.MessageSend
	key string
	unstored
}

var errNotJoined = badInput("Must join channel before sending messages")

func (m *messageSend) begin(s *Socket) (_ *call, f *failure) {
	m.key, f = keyOf(m.Channel)
	at, is := s.streams.find(m.key)
	switch {
	case f != nil:
		return nil, f
	case !grid.IsObject([]byte(m.Content)):
		return nil, errContent
	case !is:
		return nil, errNotJoined
	case at.brief:
		return m.relay(s, chat.SignalRequest{Key: m.key, Content: m.Content}), nil
	}
	return &call{kind: chat.KindSend, writes: true,
		fields: &chat.SendRequest{Key: m.key, Content: m.Content}}, nil
}

func (m *messageSend) answered(s *Socket, in *pack.Cursor, r *reply) ([]*call, bool, error) {
	if m.signal != nil {
		r.Ack = m.relayed(s)
		return nil, true, nil
	}
	is, err := chat.DecodeSendReply(in)
	r.Ack = api.NewChannelMessageAck(m.key, is.Seq, is.Time, s.Username)
	return nil, true, err
}

// failed returns errNotJoined if the session was removed from the channel.
func (m *messageSend) failed(f *failure) *failure {
	if f.of == fault.PermissionDenied && !f.isMute() || f.of == fault.FailedPrecondition {
		return errNotJoined
	}
	return f
}

// change holds the fields shared by chat message updates and removals.
type change struct {
	api.MessageRef

	key string
	seq uint64
	unstored
}

// find converts the Nakama channel id to a stream key, and the message id to a sequence number. If
// Throng did not issue the id, find returns the call that looks for an imported message.
func (m *change) find() (lookUp *call, f *failure) {
	id, err := grid.ParseID(m.ID)
	if err != nil {
		return nil, errMessageID
	}
	if m.key, f = keyOf(m.Channel); f != nil {
		return nil, f
	}
	if m.seq = alias.Message(m.key, m.ID); m.seq != 0 {
		return nil, nil
	}
	return &call{kind: chat.KindFind, fields: &chat.FindRequest{Key: m.key, ImportedID: id}}, nil
}

// found handles the result of looking for an imported message. It continues with the call that next
// returns, or fails the request with the given error if the message does not exist.
func (m *change) found(
	in *pack.Cursor, r *reply, next func() *call, missing *failure,
) ([]*call, bool, error) {
	found, err := chat.Find.Decode(in)
	if m.seq = found.Seq; err != nil || m.seq == 0 {
		r.Error = missing
		return nil, true, err
	}
	return []*call{next()}, false, nil
}

// read returns the shard call that fetches the chat message. The acknowledgement needs the
// message's creation time.
func (m *change) read() *call {
	return &call{kind: chat.KindHistory,
		fields: &chat.HistoryRequest{Key: m.key, From: m.seq, Limit: 1}}
}

// acknowledge builds the client's acknowledgement from the fetched chat message. It returns nil if
// the message no longer exists.
func (m *change) acknowledge(in *pack.Cursor) (*api.ChannelMessage, error) {
	h, err := chat.DecodeHistoryReply(in)
	if err != nil || len(h.Messages) == 0 || h.Messages[0].Seq != m.seq {
		return nil, err
	}
	ack := api.NewChannelMessage(m.key, &h.Messages[0])
	ack.Sender, ack.Content = "", ""
	return ack, nil
}

// hideCause replaces f with the given "not found" error, to hide whether the message exists or who
// owns it. Mutes and errors with retry information pass through.
func hideCause(f, missing *failure) *failure {
	if f.Context != nil || f.isMute() {
		return f
	}
	return missing
}

var (
	errMessageID = badInput("Invalid message identifier")
	errNoUpdate  = badInput("Could not find message to update in channel history")
	errNoRemove  = badInput("Could not find message to remove in channel history")
)

// messageUpdate edits one of the user's messages.
type messageUpdate struct {
	change
	api.MessageEdit
	changed bool
}

func (m *messageUpdate) begin(s *Socket) (*call, *failure) {
	if !grid.IsObject([]byte(m.Content)) {
		return nil, errContent
	}
	if lookUp, f := m.find(); m.seq == 0 {
		return lookUp, f
	}
	if at := alias.BriefTime(s.User, m.seq); at != 0 {
		if _, in := s.streams.find(m.key); !in {
			return nil, badInput("Must join channel before updating messages")
		}
		return m.relay(s, chat.SignalRequest{Key: m.key, Content: m.Content, Edits: at}), nil
	}
	return m.update(), nil
}

func (m *messageUpdate) update() *call {
	return &call{kind: chat.KindUpdate, writes: true,
		fields: &chat.UpdateRequest{Key: m.key, Seq: m.seq, Content: m.Content}}
}

func (m *messageUpdate) answered(
	s *Socket, in *pack.Cursor, r *reply,
) (next []*call, done bool, err error) {
	if m.signal != nil {
		r.Ack = m.relayed(s)
		return nil, true, nil
	}
	if m.seq == 0 {
		return m.found(in, r, m.update, errNoUpdate)
	}
	if !m.changed {
		m.changed = true
		return []*call{m.read()}, false, nil
	}
	if r.Ack, err = m.acknowledge(in); r.Ack == nil {
		r.Ack = api.NewChannelMessageAck(m.key, m.seq, 0, s.Username)
	}
	return nil, true, err
}

func (m *messageUpdate) failed(f *failure) *failure { return hideCause(f, errNoUpdate) }

// messageRemove removes one of the user's chat messages. It reads the message first to check that
// it still exists. SDKs expect "not found" for a second removal, but the slot would treat that as a
// retry and report success.
type messageRemove struct {
	change
	ack *api.ChannelMessage
}

func (m *messageRemove) begin(s *Socket) (*call, *failure) {
	if lookUp, f := m.find(); m.seq == 0 {
		return lookUp, f
	}
	if at := alias.BriefTime(s.User, m.seq); at != 0 {
		if _, in := s.streams.find(m.key); !in {
			return nil, badInput("Must join channel before removing messages")
		}
		r := chat.SignalRequest{Key: m.key, Content: "{}", Edits: at, Removes: true}
		return m.relay(s, r), nil
	}
	return m.read(), nil
}

func (m *messageRemove) answered(
	s *Socket, in *pack.Cursor, r *reply,
) (next []*call, done bool, err error) {
	if m.signal != nil {
		r.Ack = m.relayed(s)
		return nil, true, nil
	}
	if m.seq == 0 {
		return m.found(in, r, m.read, errNoRemove)
	}
	if m.ack != nil {
		m.ack.Code, r.Ack = alias.CodeRemoved, m.ack
		return nil, true, nil
	}
	if m.ack, err = m.acknowledge(in); m.ack == nil || m.ack.Code == alias.CodeRemoved {
		r.Error = errNoRemove
		return nil, true, err
	}
	return []*call{{kind: chat.KindRemove, writes: true,
		fields: &chat.RemoveRequest{Key: m.key, Seq: m.seq}}}, false, nil
}

func (m *messageRemove) failed(f *failure) *failure { return hideCause(f, errNoRemove) }

// unstored sends, updates or removes a non-persistent chat message. All three actions are relayed
// as chat signals.
type unstored struct {
	signal *chat.SignalRequest // nil if the message is stored
}

// relay returns the call that sends a signal. It gives the signal a timestamp that is unique on
// this socket.
func (m *unstored) relay(s *Socket, r chat.SignalRequest) *call {
	s.said = max(s.said+1, time.Now().UnixMicro())
	r.Time, m.signal = s.said, &r
	return &call{kind: chat.KindSignal, fields: m.signal}
}

// relayed returns the client's acknowledgement for a non-persistent chat message that has been
// sent.
func (m *unstored) relayed(s *Socket) *api.ChannelMessage {
	r := m.signal
	ack := briefOf(&chat.SignalEvent{Key: r.Key, Sender: s.User, Content: "{}", Time: r.Time,
		Edits: r.Edits, Removes: r.Removes})
	ack.Sender, ack.Content, ack.Username = "", "", s.Username
	return ack
}

// briefOf converts a signal to a non-persistent channel message.
func briefOf(e *chat.SignalEvent) *api.ChannelMessage {
	s := api.NewChannelMessage(e.Key, alias.Brief(e))
	s.Persistent = false
	return s
}
