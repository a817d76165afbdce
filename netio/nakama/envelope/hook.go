package envelope

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/thronggrid/throng/grid"
	hooks "github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// behindBytesMax limits the total size of the messages queued behind a running hook.
const behindBytesMax = 256 << 10

// hooking tracks the message whose hooks are running and the messages queued behind it. Queued
// messages stay undecoded, because their meaning may depend on earlier messages.
type hooking struct {
	id       uint32 // id of the request whose hooks are running, or 0
	name     string
	envelope []byte // the message as JSON, which is passed to the hooks
	hasAfter bool   // there is an after-hook, and it has not begun
	reply    []byte // the response as JSON, once the message has succeeded
	silent   bool   // the client expects no reply

	behind [][]byte
	bytes  int // total size of the queued messages
}

// hookOf returns the hook for the named message, or nil.
func (s *Socket) hookOf(name string) *hooks.Hook {
	if s.Hooks == nil {
		return nil
	}
	return s.Hooks.HookNamed(name)
}

// wait queues a message behind the running hook. It returns false if the queue is full.
func (h *hooking) wait(text []byte) bool {
	if len(h.behind) >= waitingMax/2 || h.bytes+len(text) > behindBytesMax {
		return false
	}
	h.behind, h.bytes = append(h.behind, bytes.Clone(text)), h.bytes+len(text)
	return true
}

var _ conns.Pinger = (*Socket)(nil)

// HasRoom reports whether the socket can queue more client messages. It leaves a wide margin below
// the limits at which messages are rejected. It implements conns.Pinger.
func (s *Socket) HasRoom() bool {
	n, size := len(s.waiting), 0
	if h := s.hooking; h != nil {
		n, size = n+len(h.behind), h.bytes
	}
	return n < heldMax && size < behindBytesMax/2
}

// IsPing reports whether f stands for a ping that the client sent. The socket also generates ping
// frames as placeholders for other messages; those must not be answered out of order. IsPing
// implements conns.Pinger.
func (s *Socket) IsPing(f wire.Frame) (is bool) {
	if q := s.waiting[f.ID]; q != nil && f.Kind == wire.KindPing {
		_, is = q.message.(*ping)
	}
	return is
}

// catchUp processes the client messages that were queued while a hook ran. It stops at the next
// message that has a hook of its own.
func (s *Socket) catchUp() {
	h := s.hooking
	for h != nil && h.id == 0 {
		if len(h.behind) == 0 {
			s.hooking = nil
			return
		}
		text := h.behind[0]
		h.behind, h.bytes = h.behind[1:], h.bytes-len(text)
		e, _ := s.Format.open(text) // already validated on arrival
		s.next = s.appendOpened(s.next, &e)
	}
}

// appendHooked starts processing a message that has a hook.
func (s *Socket) appendHooked(frames []byte, name string, q *request, hook *hooks.Hook) []byte {
	if s.hooking == nil {
		s.hooking = new(hooking)
	}
	h := s.hooking
	*h = hooking{id: s.await(q), name: name, hasAfter: hook.After != nil,
		behind: h.behind, bytes: h.bytes}
	h.envelope, _ = json.Marshal(map[string]any{"cid": q.cid, name: q.message}) // cannot fail
	// Skip the before-hook call if there is no such hook. The exception is an overloaded
	// after-hook: the call is then needed to reject the message.
	if hook.Before == nil && hook.Admit(&grid.Caller{User: s.User}) == nil {
		return s.serveHooked(frames, q)
	}
	return h.appendCall(frames, nil)
}

// appendCall appends the frame that runs the before-hook or, if reply is set, the after-hook.
func (h *hooking) appendCall(frames, reply []byte) []byte {
	start := len(frames)
	frames = pack.AppendArray(wire.Begin(frames, conns.KindHook, 0, h.id), 4)
	frames = pack.AppendBytes(pack.AppendString(frames, h.name), h.envelope)
	if reply == nil {
		frames = pack.AppendNil(frames)
	} else {
		frames = pack.AppendBytes(frames, reply)
	}
	return wire.End(pack.AppendUint(frames, uint64(messages[h.name].priority)), start)
}

// hookAnswered continues a client message after its script hook has finished. After a before-hook,
// it serves or rejects the message. After an after-hook, it unblocks the queued messages.
func (s *Socket) hookAnswered(text []byte, f wire.Frame) []byte {
	h := s.hooking
	if h.reply != nil {
		h.id = 0
		return text
	}
	q := s.waiting[h.id]
	if f.Flags&wire.Error != 0 {
		e := failureOf(f.Body)
		if errors.Is(e.cause, grid.ErrRefused) {
			e.Code = codeUnrecognised
		}
		return s.reply(text, h.id, &reply{CID: q.cid, Error: e})
	}
	in := pack.NewCursor(f.Body)
	in.Array()
	h.envelope = bytes.Clone(in.Bytes())
	e, _ := JSON.open(h.envelope) // on error, JSON.read reports a missing message
	q.message, q.refusal = JSON.read(&e)
	q.begun = true
	s.next = s.serveHooked(s.next, q)
	return text
}

// serveHooked appends the first request frame for a message, after the before-hook has modified it.
// It always appends a frame.
func (s *Socket) serveHooked(frames []byte, q *request) []byte {
	h, id := s.hooking, s.hooking.id
	if !h.hasAfter {
		h.id = 0
	}
	q.message = asMove(q.message)
	data, is := q.message.(*dataMessage)
	if !is {
		return s.appendFirst(frames, id, q)
	}
	sent, refusal := data.append(nil)
	if q.refusal = refusal; refusal != nil {
		return s.appendFirst(frames, id, q)
	}
	start := len(frames)
	switch {
	case len(sent) == 0: // invalid match id
		h.id, frames = 0, wire.End(append(wire.Begin(frames, wire.KindPing, 0, id),
			wire.EmptyArray), start)
	case h.hasAfter: // the after-hook needs a reply
		f, _, _ := wire.Next(sent, len(sent))
		h.silent = true
		return wire.End(append(wire.Begin(frames, match.KindSend, 0, id), f.Body...), start)
	default:
		frames = append(frames, sent...)
	}
	s.forget(id)
	return frames
}

// replied is called with the reply r to the request with the given id. It schedules the request's
// after-hook, if any, and reports whether to send r to the client.
func (s *Socket) replied(id uint32, r *reply) (tell bool) {
	h := s.hooking
	if h == nil || h.id != id {
		return true
	}
	if r.Error != nil {
		h.id = 0
		return !h.silent || r.Error.losesData()
	}
	h.reply = appendJSON(nil, r)
	s.next = h.appendCall(s.next, h.reply)
	return !h.silent
}

// AfterHookBegun implements conns.Translator.
func (s *Socket) AfterHookBegun() { s.hooking.hasAfter = false }

// AfterHook implements conns.Translator.
func (s *Socket) AfterHook() (conns.AfterHook, bool) {
	h := s.hooking
	if h == nil || h.id == 0 || !h.hasAfter {
		return conns.AfterHook{}, false
	}
	return conns.AfterHook{ID: h.id, Name: h.name, Request: h.envelope, Reply: h.reply}, true
}

// Lang returns the language that the client requested, which is passed to scripts.
func (s *Socket) Lang() string { return s.Language }
