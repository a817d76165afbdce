package client

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/wire"
)

// EventKind is the kind of an Event.
type EventKind uint8

// The events of streams. Messages come only in rooms.
const (
	// PresenceChanged lists sessions that joined, left, or have another status.
	PresenceChanged EventKind = iota + 1
	// MessageSent is the next message of the room: each once, in order.
	MessageSent
	// MessageChanged is the update or removal of a message which was delivered.
	// It may be lost.
	MessageChanged
	// MessagesGone stands for messages that would have come next, and that the server has
	// no more.
	MessagesGone
	// Signaled is a signal. It may be lost.
	Signaled
	// NumbersReset means that the server was set back to an earlier state, by a restore from a
	// backup say, and lost messages: the numbers above Event.After are now those of other
	// ones. Messages that were sent since then follow, as far as the server still has them.
	NumbersReset
	// DataReceived is data that somebody in a match has sent. It may be lost.
	DataReceived
	// PartyUpdated means that a party has other settings.
	PartyUpdated
	// LeaderChanged says who leads a party now.
	LeaderChanged
	// JoinAsked says to the leader of a party who asks to join it: see Party.Accept.
	JoinAsked
	// TurnChanged is what the player is shown of a turn-based match now. Turns may be left out.
	TurnChanged
	// TicketAdded says that the leader of a party has it wait for a match: see Client.Matched.
	TicketAdded
)

// Event is something that happened on a stream. What is not of its kind is zero.
type Event struct {
	Kind     EventKind
	Presence presence.ChangedEvent // of PresenceChanged
	Message  chat.Message          // of MessageSent and MessageChanged
	Signal   chat.SignalEvent      // of Signaled
	Data     match.DataEvent       // of DataReceived
	Gone     uint64                // how many messages, of MessagesGone
	After    uint64                // of NumbersReset: up to here all is as it was
	Settings party.Settings        // of PartyUpdated
	Member   party.Member          // of LeaderChanged and JoinAsked
	View     turn.View             // of TurnChanged
	Ticket   grid.ID               // of TicketAdded
}

// fetchPause is how long to wait when a page of messages was of no use.
const fetchPause = 20 * time.Millisecond

// Next waits for the next event of the stream. Once the stream was left, or the
// client has ended, it returns why, after the events that had come until then.
func (s *Stream) Next(ctx context.Context) (Event, error) {
	var read uint64
	for {
		e, from, err := s.poll()
		switch {
		case err != nil || e.Kind != 0:
			return e, err
		case from > 0:
			if from == read {
				if err := sleep(ctx, fetchPause, nil); err != nil {
					s.readFailed()
					return Event{}, fault.New(contextCode(err), "no event before the context ended")
				}
			}
			if err := s.read(ctx, from); err != nil {
				return Event{}, err
			}
			read = from
			continue
		}
		select {
		case <-s.more:
		case <-ctx.Done():
			return Event{}, fault.New(contextCode(ctx.Err()), "no event before the context ended")
		}
	}
}

// poll returns an event that is there; else from where messages are to be read, if
// any are; else why there will be none.
func (s *Stream) poll() (e Event, from uint64, err error) {
	c := s.client
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(s.queue) > 0 {
		e = s.queue[0]
		s.queue = s.queue[:copy(s.queue, s.queue[1:])]
		return e, 0, nil
	}
	if e, ok := s.follow.next(); ok {
		return e, 0, nil
	}
	switch {
	case s.err != nil:
		return Event{}, 0, s.err
	case c.mu.err != nil:
		return Event{}, 0, c.mu.err
	}
	return Event{}, s.follow.fetch(), nil
}

// read reads messages from a number on for the reader.
func (s *Stream) read(ctx context.Context, from uint64) error {
	r := chat.HistoryRequest{Key: s.key, From: from, Limit: chat.HistoryMessagesMax}
	page, err := s.client.history(ctx, r, nil)
	if err != nil {
		s.readFailed()
		return err
	}
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.follow.reader.Page(from, &page)
	return nil
}

func (s *Stream) readFailed() {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.follow.reader.Lost()
}

// enqueue queues an event, under mu.
func (s *Stream) enqueue(e Event) {
	if len(s.queue) >= QueueMax {
		s.dropped++
		return
	}
	s.queue = append(s.queue, e)
	s.signal()
}

// onPush handles a frame that the server pushed, under mu. What cannot be
// decoded comes from a later version and is ignored.
func (c *Client) onPush(f wire.Frame) {
	switch f.Kind {
	case wire.KindMissed:
		c.pushesLost()
		return
	case wire.KindPing:
		c.mu.ping = true
		c.wake()
		return
	}
	in := pack.NewCursor(f.Body)
	if f.Kind == notification.KindNotified {
		c.onNotified(&in)
		return
	}
	if f.Kind == turn.KindChanged {
		c.onView(f.Body)
		return
	}
	if f.Kind == matchmaker.KindMatched {
		c.onMatched(&in)
		return
	}
	if f.Kind == session.KindRefused {
		if r, err := session.DecodeRefused(&in); err == nil && c.mu.streams[r.Key] != nil {
			c.removeStreamLocked(c.mu.streams[r.Key], fault.New(r.Code, "%s", r.Message))
		}
		return
	}
	s := c.streamOf(f.Body)
	if s == nil {
		return
	}
	switch f.Kind {
	case presence.KindEntered:
		if e, err := presence.DecodeEnteredEvent(&in); err == nil {
			s.on = true
			s.resolve()
			s.onEntered(&e)
		}
	case presence.KindChanged:
		if e, err := presence.DecodeChangedEvent(&in); err == nil {
			s.enqueue(Event{Kind: PresenceChanged, Presence: e})
		}
	case chat.KindSignaled:
		if e, err := chat.DecodeSignalEvent(&in); err == nil {
			s.enqueue(Event{Kind: Signaled, Signal: e})
		}
	case match.KindData:
		s.onData(&in)
	case chat.KindAt:
		if e, err := chat.DecodeAtEvent(&in); err == nil {
			s.onLast(e.Last)
		}
	case chat.KindMessage, chat.KindChanged:
		if e, err := chat.DecodeMessageEvent(&in); err == nil && s.follow != nil {
			s.onMessage(f.Kind, e.Message)
		}
	default:
		s.onParty(f)
	}
}

// onEntered gives the reader the message from which on they are pushed, under mu.
func (s *Stream) onEntered(e *presence.EnteredEvent) {
	if e.HasLast {
		s.onLast(e.Last)
		s.askView()
	} else {
		s.pushesLost()
	}
}

// onLast gives the reader the number of the last message, under mu.
func (s *Stream) onLast(last uint64) {
	if s.follow != nil && s.follow.reader != nil {
		s.follow.reader.At(last)
		s.signal()
	}
}

// onMessage hands a message to the reader, under mu.
func (s *Stream) onMessage(kind grid.Kind, m chat.Message) {
	r := s.follow.reader
	switch {
	case r == nil: // where to begin is not known yet
	case kind == chat.KindMessage:
		r.Push(m)
		s.signal()
	case r.Changed(m):
		s.enqueue(Event{Kind: MessageChanged, Message: m})
	default:
		s.signal()
	}
}
