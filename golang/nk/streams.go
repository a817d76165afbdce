package nk

import (
	"github.com/heroiclabs/nakama-common/rtapi"
	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

func streamOf(mode uint8, subject, subcontext, label string) backend.Stream {
	return ok(backend.NewStream(alias.Stream{Mode: mode, Label: label,
		Subject:    optionalID(subject, "the stream's subject"),
		Subcontext: optionalID(subcontext, "the stream's subcontext")}))
}

func sessionOf(id string) grid.SessionID {
	return alias.Session(parseID(alias.SessionText(id), "expects valid session id"))
}

func seatOf(userID, sessionID string) backend.Seat {
	user := parseID(userID, "expects valid user id")
	return backend.Seat{User: user, Session: sessionOf(sessionID)}
}

func toPresence(p *backend.Presence) *Presence {
	out := NewPresence(p.User, p.Session, p.Username)
	out.Status, out.Hidden, out.Persistence = p.Status, p.Hidden, p.Persistent
	out.Reason = runtime.PresenceReasonJoin
	return out
}

func (c *call) streamUserList(
	mode uint8, subject, sub, label string, hidden, visible bool,
) []runtime.Presence {
	all := []runtime.Presence{}
	check(c.api.Presences(c.ctx, streamOf(mode, subject, sub, label), hidden, visible,
		func(p *backend.Presence) { all = append(all, toPresence(p)) }))
	return all
}

func (c *call) streamUserGet(
	mode uint8, subject, sub, label, user, id string,
) runtime.PresenceMeta {
	p := ok(c.api.Presence(c.ctx, streamOf(mode, subject, sub, label), seatOf(user, id)))
	if p == nil {
		return nil
	}
	return toPresence(p)
}

func (c *call) streamUserJoin(
	mode uint8, subject, sub, label, user, id string, hidden, persistence bool, status string,
) (isNew bool) {
	was := ok(c.api.IsMember(c.ctx, streamOf(mode, subject, sub, label), seatOf(user, id)))
	if !was {
		c.streamUserUpdate(mode, subject, sub, label, user, id, hidden, persistence, status)
	}
	return !was
}

func (c *call) streamUserUpdate(
	mode uint8, subject, sub, label, user, id string, hidden, persistence bool, status string,
) {
	check(c.api.Track(c.ctx, streamOf(mode, subject, sub, label), backend.Presence{
		Seat: seatOf(user, id), Hidden: hidden, Persistent: persistence, Status: status}))
}

func (c *call) streamUserLeave(mode uint8, subject, sub, label, user, id string) {
	check(c.api.Untrack(c.ctx, streamOf(mode, subject, sub, label), seatOf(user, id)))
}

func (c *call) streamUserKick(mode uint8, subject, sub, label string, p runtime.Presence) {
	c.streamUserLeave(mode, subject, sub, label, p.GetUserId(), p.GetSessionId())
}

func (c *call) streamCount(mode uint8, subject, sub, label string) int {
	return ok(c.api.CountPresences(c.ctx, streamOf(mode, subject, sub, label)))
}

func (c *call) streamClose(mode uint8, subject, sub, label string) {
	check(c.api.CloseStream(c.ctx, streamOf(mode, subject, sub, label)))
}

// audienceOf returns nil only for nil, which means everyone.
func audienceOf(to []runtime.Presence) []grid.SessionID {
	if to == nil {
		return nil
	}
	return each(to, func(p *runtime.Presence) grid.SessionID {
		expect(*p != nil, "expects each presence to be non-nil")
		return sessionOf((*p).GetSessionId())
	})
}

func (c *call) streamSend(
	mode uint8, subject, sub, label, data string, to []runtime.Presence, _ bool,
) {
	check(c.api.SendData(c.ctx, streamOf(mode, subject, sub, label), data, audienceOf(to)))
}

func (c *call) streamSendRaw(
	mode uint8, subject, sub, label string, e *rtapi.Envelope, to []runtime.Presence, _ bool,
) {
	expect(e.GetMessage() != nil, "expects a valid message")
	m := e.ProtoReflect()
	check(backend.CheckEnvelope(string(m.WhichOneof(m.Descriptor().Oneofs().Get(0)).Name())))
	text := ok(JSON(&rtapi.Envelope{Message: e.Message}))
	s := streamOf(mode, subject, sub, label)
	check(c.api.SendEnvelope(c.ctx, s, string(text), audienceOf(to)))
}

// JSON encodes a message as Nakama's API does.
func JSON(m proto.Message) ([]byte, error) {
	return protojson.MarshalOptions{UseProtoNames: true, UseEnumNumbers: true}.Marshal(m)
}

func (c *call) sessionDisconnect(id string, _ []runtime.PresenceReason) {
	check(c.api.Disconnect(c.ctx, parseID(alias.SessionText(id), "expects valid session id")))
}

func (c *call) statusFollow(id string, users []string) {
	check(c.api.Follow(c.ctx, sessionOf(id), idsOf(users, "each user"), true))
}

func (c *call) statusUnfollow(id string, users []string) {
	check(c.api.Follow(c.ctx, sessionOf(id), idsOf(users, "each user"), false))
}
