package client

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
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

// The kinds of stream event. Message events occur only in chat rooms.
const (
	// PresenceChanged lists sessions that joined, left or changed status. In a match or party, an
	// updated member may also have lost its connection or be back: see presence.Member.Away.
	PresenceChanged EventKind = iota + 1
	// MessageSent carries the room's next message. Messages arrive exactly once, in order.
	MessageSent
	// MessageChanged reports that an earlier message was updated or removed. The event may be lost.
	MessageChanged
	// MessagesGone marks a gap: the next messages are no longer stored on the server.
	MessagesGone
	// Signaled carries a message sent with Room.Signal. It may be lost.
	Signaled
	// NumbersReset means that the server was rolled back, for example by a restore from backup, and
	// lost messages. Sequence numbers above Event.After have been reused. The messages sent since
	// the rollback follow, if the server still has them.
	NumbersReset
	// DataReceived carries data sent to a match. The event may be lost.
	DataReceived
	// PartyUpdated means that the party's settings changed.
	PartyUpdated
	// LeaderChanged names the party's new leader.
	LeaderChanged
	// JoinAsked notifies the party leader of a join request. See Party.Accept.
	JoinAsked
	// TurnChanged carries the player's current view of a turn-based match. Turns may be skipped.
	TurnChanged
	// TicketAdded means that the leader entered the party into matchmaking. See Client.Matched.
	TicketAdded
	// SharedChanged means that Match.Shared has changed since the last such event.
	SharedChanged
	// DataDropped means that an authoritative match had no room for some of this player's messages.
	DataDropped
	// Seated means that a member has called Party.Play, so that all members have seats for 15
	// seconds. Take yours with Client.Play.
	Seated
)

// Event is something that happened on a stream. Only the fields for its Kind are set.
type Event struct {
	Kind     EventKind
	Presence presence.ChangedEvent     // for PresenceChanged
	Message  chat.Message              // for MessageSent and MessageChanged
	Signal   chat.SignalEvent          // for Signaled
	Data     match.DataEvent           // for DataReceived
	Gone     uint64                    // for MessagesGone and DataDropped: the number of messages
	After    uint64                    // for NumbersReset: the last unaffected message
	Settings party.Settings            // for PartyUpdated
	Member   party.Member              // for LeaderChanged and JoinAsked
	View     turn.View                 // for TurnChanged
	Ticket   grid.ID                   // for TicketAdded
	Seats    authoritative.SeatedEvent // for Seated
}

// fetchPause is the delay before refetching a history page that made no progress.
const fetchPause = 20 * time.Millisecond

// Next waits for the stream's next event. After the stream is left or the client stops, it returns
// the remaining queued events and then an error.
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

// poll is the non-blocking step of Next. At most one of its results is set: the next event, the
// sequence number from which to fetch chat history, or the error that ended the stream. If none is
// set, the caller should wait.
func (s *Stream) poll() (e Event, from uint64, err error) {
	c := s.client
	c.mu.Lock()
	defer c.mu.Unlock()
	for len(s.queue) > 0 {
		e = s.queue[0]
		s.queue = s.queue[:copy(s.queue, s.queue[1:])]
		if !s.isFrame(&e.Data) && !s.isAnswer(&e.Data) { // both can precede the reply to the join
			return e, 0, nil
		}
	}
	if s.shared != nil && s.shared.changed {
		s.shared.changed = false
		return Event{Kind: SharedChanged}, 0, nil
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

// read fetches the history page that starts at the given sequence number and passes it to the chat
// reader.
func (s *Stream) read(ctx context.Context, from uint64) error {
	r := chat.HistoryRequest{Key: s.key, From: from, Limit: chat.HistoryMessagesMax}
	page, err := s.client.history(ctx, r, nil)
	if err != nil {
		s.readFailed()
		return err
	}
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	for _, m := range s.follow.reader.Page(from, &page) {
		s.enqueue(Event{Kind: MessageChanged, Message: m})
	}
	return nil
}

func (s *Stream) readFailed() {
	s.client.mu.Lock()
	defer s.client.mu.Unlock()
	s.follow.reader.Lost()
}

// enqueue queues an event, or drops it if the queue is full. The caller holds mu.
func (s *Stream) enqueue(e Event) {
	if len(s.queue) >= QueueMax {
		s.dropped++
		return
	}
	s.queue = append(s.queue, e)
	s.signal()
}

// onPush handles a pushed frame. Undecodable frames are assumed to come from a newer server and are
// ignored. The caller holds mu.
func (c *Client) onPush(f wire.Frame) {
	in := pack.NewCursor(f.Body)
	switch f.Kind {
	case wire.KindMissed:
		c.pushesLost()
	case wire.KindPing:
		c.mu.ping = true
		c.wake()
	case wire.KindMove:
		c.onMove(&in)
	case notification.KindNotified:
		c.onNotified(&in)
	case turn.KindChanged:
		c.onView(f.Body)
	case matchmaker.KindMatched:
		c.onMatched(&in)
	default:
		in.Array()
		key, _ := grid.ReadStream(&in, nil) // no stream has an invalid key
		if kept := c.mu.restored[string(key)]; kept != nil && f.Kind == match.KindData {
			kept.onPush(f)
		} else if s := c.mu.streams[string(key)]; s != nil && !s.waits {
			s.onPush(f)
		} else if f.Kind == presence.KindEntered {
			c.leaveIfStray(string(key))
		}
	}
}

// onPush handles a frame that the server pushed for this stream. The caller holds Client.mu.
func (s *Stream) onPush(f wire.Frame) {
	in := pack.NewCursor(f.Body)
	switch f.Kind {
	case presence.KindEntered:
		if e, err := presence.DecodeEnteredEvent(&in); err == nil {
			s.markJoined()
			s.onEntered(&e)
		}
	case session.KindRefused:
		if r, err := session.DecodeRefused(&in); err == nil {
			s.onRefused(r)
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
	case match.KindDropped:
		if e, err := match.DecodeDroppedEvent(&in); err == nil {
			s.enqueue(Event{Kind: DataDropped, Gone: uint64(e.Count)})
		}
	case chat.KindAt:
		if e, err := chat.DecodeAtEvent(&in); err == nil {
			s.onAt(&e)
		}
	case chat.KindMessage, chat.KindChanged:
		if e, err := chat.DecodeMessageEvent(&in); err == nil && s.follow != nil {
			s.onMessage(f.Kind, e.Message)
		}
	default:
		s.onParty(f)
	}
}

// onEntered handles a join confirmation. Only later messages and changes will be pushed. The caller
// holds mu.
func (s *Stream) onEntered(e *presence.EnteredEvent) {
	if !e.HasLast || e.Since != 0 {
		s.pushesLost()
		return
	}
	if s.follow != nil && s.follow.reader != nil {
		s.follow.reader.Missed()
		s.signal()
	}
	s.requestView()
}

// onAt passes the room's latest message number and revision to its reader. The caller holds mu.
func (s *Stream) onAt(e *chat.AtEvent) {
	if s.follow != nil && s.follow.reader != nil {
		s.follow.reader.At(e.Last)
		s.follow.reader.ChangedAt(e.Change)
		s.signal()
	}
}

// onMessage passes a pushed message to the chat reader. The caller holds mu.
func (s *Stream) onMessage(kind grid.Kind, m chat.Message) {
	r := s.follow.reader
	switch {
	case r == nil: // Join has not yet determined the first message to deliver
	case kind == chat.KindMessage:
		r.Push(m)
		s.signal()
	case r.Changed(m):
		s.enqueue(Event{Kind: MessageChanged, Message: m})
	default:
		s.signal()
	}
}
