package sessions

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/telemetry"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/presence/follow"
	"github.com/thronggrid/throng/netio/wire"
)

// addControl registers telemetry names for requests that are not operations, such as hello and
// ping.
func addControl(r *telemetry.Registry) {
	r.Add(wire.KindHello, "hello", telemetry.Hello)
	r.Add(wire.KindPing, "ping", telemetry.Other)
	r.Add(wire.KindToken, "token", telemetry.Other)
	r.Add(follow.KindClientFollow, "presence.follow", telemetry.Other)
	r.Add(follow.KindClientUnfollow, "presence.unfollow", telemetry.Other)
	r.Add(follow.KindFollow, "status.follow", telemetry.Other)
	r.Add(follow.KindUnfollow, "status.unfollow", telemetry.Other)
}

// NewRequest returns the telemetry record for a frame, stamped with the event's cached time to
// avoid a clock read. The record is valid until the next NewRequest or RequestOf call.
func (l *Loop) NewRequest(k *Client, f *wire.Frame) *telemetry.Request {
	ref := grid.Ref{Conn: k.Number(), Came: l.Nanos(), ID: f.ID, Kind: f.Kind,
		Slot: telemetry.NoSlot}
	return l.RequestOf(&ref)
}

// RequestOf returns the telemetry record for ref. It is valid until the next NewRequest or
// RequestOf call.
func (l *Loop) RequestOf(ref *grid.Ref) *telemetry.Request {
	class := l.server.options.Calls.Telemetry.ClassOf(ref.Kind)
	l.served = telemetry.Request{Ref: *ref, Class: class}
	return &l.served
}

// Replied records a reply for metrics.
func (l *Loop) Replied(q *telemetry.Request, c fault.Code) {
	l.Recorder.Answered(q, c)
	l.answers = append(l.answers, *q)
}

// noteAnswers records the latency of the replies that the current event is about to write.
func (l *Loop) noteAnswers() {
	if len(l.answers) > 0 {
		l.Recorder.Written(l.answers, l.server.options.Calls.Now(), l)
		if l.answers = l.answers[:0]; cap(l.answers) > answersKept {
			l.answers = nil
		}
	}
}

// Sender implements telemetry.Senders.
func (l *Loop) Sender(q *telemetry.Request) telemetry.Sender {
	s := telemetry.Sender{
		Trace: wire.RequestTrace(traceOf(l.server.options.Origin, q.Conn), q.ID)}
	if k := sessionOf(l.Get(q.Conn)); k != nil {
		s.User, s.Session = k.User, k.Session
	}
	return s
}

// Fail answers a request with an error.
func (l *Loop) Fail(k *Client, q *telemetry.Request, err error) {
	f := manual.PinError(fault.Of(l.server.options.Calls.NoteError(err)))
	// Errors thrown by scripts are logged elsewhere, with the script's name.
	if f.Code == fault.Internal && !f.Thrown {
		l.server.options.Logger.Error("a request failed inside the server",
			"kind", q.Kind, "error", err)
	}
	l.Recorder.Failures.Add(1)
	l.Replied(q, f.Code)
	k.End(f.Append(k.Head(q.Kind, wire.Reply|wire.Error, q.ID)))
}
