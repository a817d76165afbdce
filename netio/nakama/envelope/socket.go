package envelope

import (
	"errors"

	"github.com/thronggrid/throng/grid"
	hooks "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	cidBytesMax = 128
	// waitingMax limits the number of unanswered requests on a socket. The event loop separately
	// limits the buffered bytes.
	waitingMax = 1024
	// heldMax limits the shard calls that a socket queues behind a slow write.
	heldMax = 256
)

var (
	errMalformed = errors.New("received malformed payload")
	errTooMany   = errors.New("too many messages are unanswered: wait for replies")
	errHeld      = &failure{Message: "Too many messages wait behind a slow one: send it again.",
		Context: map[string]string{"retry_ms": "1000"}}
)

// Socket is the conns.Translator for one Nakama connection.
type Socket struct {
	conns.Framing
	Username string
	Format   Format
	User     grid.ID
	Shown    bool // the user appears online as soon as the socket opens
	// Match returns the id of the match that a token is for.
	Match    func(token string) (grid.ID, error)
	Token    func(match grid.ID) (string, error) // issues a match token
	Hooks    *hooks.Client                       // message hooks; may be nil
	Language string                              // passed to scripts; empty means English

	session grid.SessionID
	streams joinedStreams
	last    uint32              // the latest request id
	checked uint32              // the value of last when Overdue last checked for lost pushes
	at      int64               // time of the last check for lost pushes, in Unix ns
	written uint64              // sequence number of the latest write
	waiting map[uint32]*request // unanswered requests, by id
	next    []byte              // follow-up request frames that wait to be served
	held    []heldCall          // calls queued behind a slow write, oldest first
	joins   []pendingJoin       // unanswered joins, oldest first
	said    int64               // timestamp of the last unstored message
	hooking *hooking            // nil unless a hook is running

	lastMatch int64 // time of the last matchmaker result
}

// heldCall is a call that waits because too many writes are outstanding, or because an earlier call
// is waiting.
type heldCall struct {
	id uint32
	*call
}

var _ conns.Translator = (*Socket)(nil)

// request is the state of an unanswered message.
type request struct {
	cid     string
	message message  // nil if the client's message was rejected
	refusal *failure // the reason for rejection
	number  uint64   // sequence number of the request's pending write, or 0
	begun   bool     // a call or the before-hook has succeeded
}

// message is a client request, served by one or more shard calls.
type message interface {
	// begin validates the message and returns its first call.
	begin(s *Socket) (*call, *failure)
	// answered handles a call's reply. It either fills in r and sets done, or returns further
	// calls. If it does neither, the message keeps waiting for another reply or a push.
	answered(s *Socket, in *pack.Cursor, r *reply) (next []*call, done bool, err error)
	// failed converts a call's error to the error sent to the client.
	failed(f *failure) *failure
}

// basicMessage provides default methods for the message types that embed it: the client gets an
// empty reply after the first shard call, and errors are passed on unchanged.
type basicMessage struct{}

func (basicMessage) answered(*Socket, *pack.Cursor, *reply) ([]*call, bool, error) {
	return nil, true, nil
}

func (basicMessage) failed(f *failure) *failure { return f }

// call is a request to the shards.
type call struct {
	kind   grid.Kind
	fields grid.Request // nil if the request has no fields
	writes bool
	again  bool // the write is idempotent and needs no sequence number
}

// Protocol implements conns.Translator.
func (s *Socket) Protocol() conns.Protocol { return s.Format }

// OpeningStatus returns the socket's session.OpenRequest.Status.
func (s *Socket) OpeningStatus() session.Status {
	if s.Shown {
		return session.Shown
	}
	return session.Hidden
}

// appendInTurn appends a call's frame, or queues the call.
//
// A write's sequence number must be less than grid.RequestsMax ahead of the oldest unanswered
// write. SDKs do not know this limit, and can reach it while one shard has no leader. A write
// beyond the limit is queued, and so are the calls after it. Pings and match data are never queued,
// because SDKs would time out.
func (s *Socket) appendInTurn(frames []byte, id uint32, c *call) []byte {
	if c.mayWait() && (len(s.held) > 0 || !s.mayNumber(c)) {
		s.held = append(s.held, heldCall{id, c})
		return frames
	}
	return s.append(frames, id, s.waiting[id], c)
}

func (c *call) mayWait() bool { return c.kind != wire.KindPing && c.kind != match.KindSend }

func (s *Socket) mayNumber(c *call) bool {
	return !c.writes || c.again || s.written+1-s.lowest() < grid.RequestsMax
}

// release sends the queued calls that the limit on outstanding writes now allows.
func (s *Socket) release() {
	for ; len(s.held) > 0 && s.mayNumber(s.held[0].call); s.held = s.held[1:] {
		if h := s.held[0]; s.waiting[h.id] != nil {
			s.next = s.append(s.next, h.id, s.waiting[h.id], h.call)
		}
	}
	if len(s.held) == 0 {
		s.held = nil
	}
}

// append appends the request frame for shard call c. It gives a write the next sequence number,
// unless the write is idempotent.
func (s *Socket) append(frames []byte, id uint32, q *request, c *call) []byte {
	start := len(frames)
	frames = wire.Begin(frames, c.kind, 0, id)
	n := 0
	if c.fields != nil {
		n = c.fields.Fields()
	}
	if c.writes {
		frames = pack.AppendArray(frames, n+2)
		if c.again {
			frames = pack.AppendUint(pack.AppendUint(frames, 0), 0)
		} else {
			s.written++
			q.number = s.written
			frames = pack.AppendUint(pack.AppendUint(frames, q.number), s.lowest())
		}
	} else {
		frames = pack.AppendArray(frames, n)
	}
	if c.fields != nil {
		frames = c.fields.Append(frames)
	}
	return wire.End(frames, start)
}

// lowest returns the sequence number of the oldest unanswered write.
func (s *Socket) lowest() uint64 {
	low := s.written
	for _, q := range s.waiting {
		if q.number > 0 {
			low = min(low, q.number)
		}
	}
	return low
}

// AppendRequest converts a client message to a request frame. It implements conns.Translator. An
// invalid message becomes a placeholder frame that the server rejects, so that invalid messages
// also count towards metrics and rate limits.
func (s *Socket) AppendRequest(frames, text []byte) ([]byte, error) {
	if s.Format == JSON && s.hooking == nil && s.hookOf("match_data_send") == nil {
		var data dataSend
		if scanData(text, &data) && !isTurnBased(data.ID) {
			if with, is := data.append(frames); is {
				return with, nil
			}
		}
	}
	e, err := s.Format.open(text)
	if err != nil || len(e.cid) > cidBytesMax {
		return nil, errMalformed
	}
	if e.pong {
		return frames, nil
	}
	if len(s.waiting) >= waitingMax {
		return nil, errTooMany
	}
	// A ping does not wait for an earlier message's script hook, because SDKs time out on a late
	// pong. Handling a ping also calls Overdue, which resumes joins whose confirmation was lost.
	if s.hooking == nil || e.name == "ping" && s.hookOf(e.name) == nil {
		return s.appendOpened(frames, &e), nil
	}
	if s.hooking.wait(text) {
		return frames, conns.ErrKept
	}
	q := &request{cid: e.cid, refusal: errHeld}
	return s.appendFirst(frames, s.await(q), q), nil
}

// appendOpened decodes an envelope's message and appends its first request frame.
func (s *Socket) appendOpened(frames []byte, e *opened) []byte {
	m, refusal := s.Format.read(e)
	if hook := s.hookOf(e.name); hook != nil && refusal == nil {
		return s.appendHooked(frames, e.name, &request{cid: e.cid, message: m}, hook)
	}
	m = asMove(m)
	if data, is := m.(*dataMessage); is {
		if frames, refusal = data.append(frames); refusal == nil {
			return frames
		}
	}
	q := &request{cid: e.cid, message: m, refusal: refusal}
	return s.appendFirst(frames, s.await(q), q)
}

// await registers a pending request and returns its id.
func (s *Socket) await(q *request) uint32 {
	if s.waiting == nil {
		s.waiting = make(map[uint32]*request)
	}
	s.last++
	s.waiting[s.last] = q
	return s.last
}

// appendFirst appends the frame for a request's first shard call. For a rejected request it appends
// a placeholder frame, whose reply triggers the error to the client.
func (s *Socket) appendFirst(frames []byte, id uint32, q *request) []byte {
	var c *call
	if q.refusal == nil {
		c, q.refusal = q.message.begin(s)
	}
	if q.refusal == nil && c.mayWait() && len(s.held) >= heldMax {
		q.refusal = errHeld
	}
	if q.refusal == errDataMatch {
		q.cid = ""
	}
	if q.refusal != nil {
		q.message = nil
		return s.append(frames, id, q, &call{})
	}
	if m, is := q.message.(joiner); is {
		s.joins = append(s.joins, pendingJoin{request: id, key: m.streamKey()})
	}
	return s.appendInTurn(frames, id, c)
}

// AppendFrame appends the Nakama message, if any, for a reply or push frame. It implements
// conns.Translator.
func (s *Socket) AppendFrame(text []byte, f wire.Frame) []byte {
	in := pack.NewCursor(f.Body)
	if f.Flags&wire.Reply == 0 {
		switch f.Kind {
		case presence.KindEntered, session.KindRefused:
			return s.entered(text, f.Kind, &in)
		case presence.KindFirstPage:
			s.keepFirstPage(&in)
			return text
		case matchmaker.KindMatched:
			return s.matched(text, &in)
		case matchmaker.KindQueued:
			return s.queued(text, &in)
		case party.KindJoined:
			return s.joinedParty(text, &in)
		case party.KindEnded:
			if e, err := party.DecodeEndedEvent(&in); err == nil {
				s.streams.remove(party.Key(e.Party))
			}
		}
		return s.Format.AppendPush(text, f)
	}
	if f.Kind == conns.KindHook {
		return s.hookAnswered(text, f)
	}
	q, is := s.waiting[f.ID]
	if !is {
		if f.Kind == wire.KindHello && f.Flags&wire.Error == 0 {
			var w wire.Welcome // only the session id is needed; the SDK gets no welcome
			if w.Decode(&in) == nil {
				s.session = w.Session
			}
		}
		if f.Kind == match.KindSend && f.Flags&wire.Error != 0 {
			if e := failureOf(f.Body); e.losesData() {
				return s.Format.append(text, &reply{Error: e})
			}
		}
		return text
	}
	if m, is := q.message.(*turnCall); is {
		return s.turnAnswered(text, f, m)
	}
	q.number = 0
	r := reply{CID: q.cid, Error: q.refusal}
	if f.Flags&wire.Error != 0 {
		// A server error, such as a rate limit, takes precedence over the validation error in
		// q.refusal.
		if e := failureOf(f.Body); e.thrown {
			r.Error = e
		} else if q.message != nil {
			r.Error = q.message.failed(e)
		} else if e.Code != codeUnrecognised {
			r.Error = e
		}
	}
	if r.Error != nil {
		return s.reply(text, f.ID, &r)
	}
	return s.advance(text, f.ID, q, &in, &r)
}

// advance passes a shard's reply to the client message that is waiting for it. If that completes
// the message, advance appends the response for the client.
func (s *Socket) advance(text []byte, id uint32, q *request, in *pack.Cursor, r *reply) []byte {
	q.begun = true
	next, done, err := q.message.answered(s, in, r)
	s.ask(id, next)
	switch {
	case err != nil:
		r.Error = &failure{Message: err.Error()}
	case !done:
		return text
	}
	return s.reply(text, id, r)
}

// ask queues the follow-up calls for the request with the given id.
func (s *Socket) ask(id uint32, next []*call) {
	for _, c := range next {
		s.next = s.appendInTurn(s.next, id, c)
	}
}

func (s *Socket) reply(text []byte, id uint32, r *reply) []byte {
	s.forget(id)
	if !s.replied(id, r) {
		return text
	}
	if r.direct != nil {
		b, err := r.direct(appendComma(appendField(append(text, '{'), `"cid":`, r.CID)))
		if err == nil {
			return append(b, '}')
		}
		r.Error = &failure{Message: err.Error()}
	}
	return s.Format.append(text, r)
}

// forget removes a pending request.
func (s *Socket) forget(id uint32) {
	if delete(s.waiting, id); len(s.waiting) == 0 {
		s.waiting = nil
	}
}

// AppendNext appends the follow-up and queued requests that are now ready to be served. It
// implements conns.Translator.
func (s *Socket) AppendNext(frames []byte) []byte {
	s.release()
	s.catchUp()
	frames = append(frames, s.next...)
	s.next = nil
	return frames
}

// Begins implements conns.Translator.
func (s *Socket) Begins(id uint32) bool {
	q := s.waiting[id]
	return q != nil && !q.begun
}

// Busy implements conns.Translator.
func (s *Socket) Busy() bool { return len(s.waiting) > 0 || s.hooking != nil }

// SetUsername replaces the name from the player's token, which is out of date after a rename.
func (s *Socket) SetUsername(name string) { s.Username = name }
