package envelope

import (
	"bytes"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// enterer is a client message that joins streams. The server confirms or rejects each join with a
// push.
type enterer interface {
	message
	// awaits returns the keys of the streams whose join is not confirmed yet.
	awaits() []string
	// arrived records that the stream was joined, and returns the shard calls to make next.
	arrived(key string) []*call
}

// entered handles the push that confirms or rejects a stream join. It resumes the oldest client
// message that is waiting to join that stream.
func (s *Socket) entered(text []byte, kind grid.Kind, in *pack.Cursor) []byte {
	if kind == presence.KindEntered {
		if e, err := presence.DecodeEnteredEvent(in); err == nil {
			return s.confirmed(text, string(e.Key))
		}
		return text
	}
	e, err := session.DecodeRefused(in)
	if err != nil {
		return text
	}
	s.streams.remove(e.Key)
	id, m := s.enters(e.Key)
	if m == nil {
		return text
	}
	return s.reply(text, id, &reply{CID: s.waiting[id].cid, Error: &failure{Message: e.Message}})
}

// confirmed continues a join, and answers it if the stream's members have been pushed.
func (s *Socket) confirmed(text []byte, key string) []byte {
	id, m := s.enters(key)
	if m == nil {
		return text
	}
	next := m.arrived(key)
	if l, is := m.(lister); is && len(next) > 0 && *l.firstPage() != nil {
		q := s.waiting[id]
		return s.advance(text, id, q, new(pack.NewCursor(*l.firstPage())), &reply{CID: q.cid})
	}
	s.ask(id, next)
	return text
}

// lister is an enterer that lists one stream's members.
type lister interface{ firstPage() *[]byte }

func (e *entry) firstPage() *[]byte { return &e.pushed }

// keepFirstPage handles presence.KindFirstPage.
func (s *Socket) keepFirstPage(in *pack.Cursor) {
	in.Array()
	_, m := s.enters(string(in.Bytes()))
	if l, is := m.(lister); is {
		*l.firstPage() = bytes.Clone(in.Rest())
	}
}

// enters returns the oldest message that is waiting to join a stream, or nil.
func (s *Socket) enters(key string) (id uint32, first enterer) {
	for i, q := range s.waiting {
		m, is := q.message.(enterer)
		if is && (first == nil || i < id) && slices.Contains(m.awaits(), key) {
			id, first = i, m
		}
	}
	return id, first
}

// patience is how long to wait, at least, before a join confirmation is considered lost.
const patience = 5 * time.Second

// Overdue resumes the client messages that were already waiting for a join confirmation at the
// previous check, assuming that the confirmation was lost. It implements conns.Translator.
func (s *Socket) Overdue() {
	now := time.Now().UnixNano()
	if time.Duration(now-s.at).Abs() < patience {
		return
	}
	s.at = now
	for id, q := range s.waiting {
		if m, is := q.message.(enterer); is && id <= s.checked {
			for _, key := range slices.Clone(m.awaits()) {
				s.ask(id, m.arrived(key))
			}
		}
	}
	s.checked = s.last
}

// entry tracks a client message that first joins a stream and then lists the stream's presences.
type entry struct {
	basicMessage
	key     string
	again   bool   // the session had already joined
	asked   bool   // the session's slot has accepted the join
	entered bool   // the stream's slot has confirmed the join
	pushed  []byte // the first presence.ListReply, if it came with the confirmation
	there   []presence.Member
}

// enter returns the call that joins the stream.
func (e *entry) enter(s *Socket, status string, hidden bool) *call {
	_, e.again = s.streams.find(e.key)
	r := &session.TrackRequest{Key: e.key, Status: status, Hidden: hidden}
	if grid.StreamKind(e.key[0]).Closed() {
		return &call{kind: session.KindEnter, fields: r}
	}
	return &call{kind: session.KindTrack, writes: true, again: true, fields: r}
}

// list returns the call for the next page of presences, or nil until the join is confirmed.
func (e *entry) list(after grid.SessionID) []*call {
	if !e.asked || !e.entered {
		return nil
	}
	return []*call{{kind: presence.KindList,
		fields: &presence.ListRequest{Key: []byte(e.key), After: after}}}
}

// take handles the reply to the join or to a request for a page of presences. It returns the next
// shard call, and reports whether the presence list is complete.
func (e *entry) take(in *pack.Cursor) (next []*call, done bool, err error) {
	if !e.asked {
		if e.asked = true; !e.entered || e.pushed == nil {
			return e.list(0), false, nil
		}
		in = new(pack.NewCursor(e.pushed))
	}
	page, err := presence.DecodeListReply(in)
	if err != nil {
		return nil, false, err
	}
	if e.there == nil {
		e.there = page.Members
	} else {
		e.there = append(e.there, page.Members...)
	}
	if page.Next != 0 && len(e.there) < PresencesMax {
		return e.list(page.Next), false, nil
	}
	return nil, true, nil
}

// joined adds the stream, with its join options, to the socket's joined streams.
func (e *entry) joined(s *Socket, how joined) {
	how.key = e.key
	s.streams.put(how)
}

func (e *entry) awaits() []string {
	if e.entered {
		return nil
	}
	return []string{e.key}
}

func (e *entry) arrived(string) []*call {
	e.entered = true
	return e.list(0)
}
