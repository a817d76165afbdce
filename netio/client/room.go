package client

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
)

// Room is a chat room that the session has joined. Next returns its messages exactly once and in
// order, even across lost connections and sessions. It also returns signals and presence changes.
type Room struct{ *Stream }

// JoinOptions configures Client.Join. The zero value delivers only new messages.
type JoinOptions struct {
	Status string // the session's presence status
	// FromStart also delivers earlier messages, starting after the sequence number After. If After
	// is 0, it delivers the whole history.
	FromStart bool
	After     uint64
	// AfterTime is the Time of the message whose sequence number is After, or 0 if unknown. Store
	// it together with After. A server restored from backup reuses sequence numbers. With
	// AfterTime, Next detects the reuse and returns NumbersReset instead of skipping messages.
	AfterTime int64
}

// follow is the read position in a room, guarded by Client.mu.
type follow struct {
	reader *chat.Reader // nil until the starting position is known
	gone   *Event       // the message to return after a MessagesGone event
}

func (f *follow) pushesLost() {
	if f.reader != nil {
		f.reader.Lost()
	}
}

// next returns the room's next message event, if one is ready.
func (f *follow) next() (Event, bool) {
	if f == nil || f.reader == nil {
		return Event{}, false
	}
	if f.gone != nil {
		e := *f.gone
		f.gone = nil
		return e, true
	}
	if after, ok := f.reader.Reset(); ok {
		return Event{Kind: NumbersReset, After: after}, true
	}
	m, gone, ok := f.reader.Next()
	if !ok {
		return Event{}, false
	}
	e := Event{Kind: MessageSent, Message: m}
	if gone > 0 {
		f.gone = &e
		return Event{Kind: MessagesGone, Gone: gone}, true
	}
	return e, true
}

// fetch returns the sequence number from which chat history must be fetched, or 0 if none is
// needed.
func (f *follow) fetch() uint64 {
	if f == nil || f.reader == nil {
		return 0
	}
	from, _ := f.reader.Fetch()
	return from
}

func roomKey(room string) string { return string(grid.AppendKey(nil, grid.StreamRoom, room)) }

// Join joins a chat room and waits until the session is present.
func (c *Client) Join(ctx context.Context, room string, o JoinOptions) (*Room, error) {
	return c.join(ctx, roomKey(room), o)
}

// JoinDirect joins the direct-message room shared with user. It fails if either player has blocked
// the other. A later block makes Next fail.
func (c *Client) JoinDirect(ctx context.Context, user grid.ID, o JoinOptions) (*Room, error) {
	return c.join(ctx, grid.DirectKey(c.user, user), o)
}

// JoinGroupRoom joins the chat room of one of the player's groups. Membership changes arrive as
// messages with Note set.
func (c *Client) JoinGroupRoom(ctx context.Context, group grid.ID, o JoinOptions) (*Room, error) {
	return c.join(ctx, string(grid.AppendKey(nil, grid.StreamGroup, group[:])), o)
}

func (c *Client) join(ctx context.Context, key string, o JoinOptions) (*Room, error) {
	f := &follow{}
	s, err := c.track(ctx, &Stream{key: key, status: o.Status, follow: f})
	if err != nil {
		return nil, err
	}
	var info chat.InfoReply
	if !o.FromStart {
		info, err = do(ctx, c, &chat.Info, &chat.InfoRequest{Key: s.key})
		if err != nil {
			c.abandonStream(s, err)
			return nil, err
		}
		o.After, o.AfterTime = info.Last, 0
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	f.reader = chat.NewReader(o.After)
	f.reader.StartAt(info.Change)
	f.reader.Sent(o.AfterTime)
	f.reader.Connected(c.mu.setBackAt)
	s.signal()
	return &Room{s}, nil
}

// Room returns the named chat room without joining it. If the client has not joined the room, the
// Room delivers no events, and a player may call only History, Presences and Count. A backend may
// also call Send, Update, Remove and Signal.
func (c *Client) Room(name string) *Room {
	key := roomKey(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.mu.streams[key]; s != nil && s.on {
		return &Room{s}
	}
	return &Room{&Stream{client: c, key: key, entered: make(chan struct{}), err: errOutside}}
}

var errOutside = fault.New(fault.FailedPrecondition, "this client has not joined the room: "+
	"use the Room that Client.Join returns")

// Send stores a message and delivers it to every member of the room.
func (r *Room) Send(ctx context.Context, content string) (chat.SendReply, error) {
	return r.client.Say(ctx, chat.SendRequest{Key: r.key, Content: content})
}

// Update replaces a message's content. Players may edit their own messages while these are among
// the room's newest.
func (r *Room) Update(ctx context.Context, seq uint64, content string) (chat.ChangeReply, error) {
	q := chat.UpdateRequest{Key: r.key, Seq: seq, Content: content}
	return do(ctx, r.client, &chat.Update, &q)
}

// Remove permanently deletes a message's content. Players may remove their own messages while these
// are among the room's newest.
func (r *Room) Remove(ctx context.Context, seq uint64) (chat.ChangeReply, error) {
	q := chat.RemoveRequest{Key: r.key, Seq: seq}
	return do(ctx, r.client, &chat.Remove, &q)
}

// FindMessage returns the number of a message that was imported from Nakama, given its original id.
func (c *Client) FindMessage(ctx context.Context, r chat.FindRequest) (chat.FindReply, error) {
	return do(ctx, c, &chat.Find, &r)
}

// Signal sends an unstored message to everyone currently in the room. Delivery is at most once: if
// the connection ends before the reply, the error is UNAVAILABLE with Unknown set.
func (r *Room) Signal(ctx context.Context, content string) error {
	q := chat.SignalRequest{Key: r.key, Content: content}
	k := r.client.begin(&chat.Signal.Op, q.Fields())
	k.body = q.Append(k.body)
	_, err := finish(ctx, r.client, k, chat.Signal.Decode)
	return err
}

// History returns up to limit messages (at most chat.HistoryMessagesMax), starting at the given
// sequence number. Pass 0 to start at the oldest message, or at the newest if backward is set.
func (r *Room) History(
	ctx context.Context, from uint64, limit int, backward bool, o ...ReadOption,
) (chat.HistoryReply, error) {
	q := chat.HistoryRequest{Key: r.key, From: from, Limit: limit, Backward: backward}
	return r.client.history(ctx, q, o)
}

// Say sends a chat message without a Room value. A player's session must be in the room; a
// backend's need not be.
func (c *Client) Say(ctx context.Context, q chat.SendRequest) (chat.SendReply, error) {
	k := c.begin(&chat.Send.Op, q.Fields())
	k.body = q.Append(k.body)
	return finish(ctx, c, k, chat.Send.Decode)
}

func (c *Client) history(
	ctx context.Context, q chat.HistoryRequest, o []ReadOption,
) (chat.HistoryReply, error) {
	k := c.begin(&chat.History.Op, q.Fields(), o...)
	k.body = q.Append(k.body)
	return finish(ctx, c, k, chat.History.Decode)
}
