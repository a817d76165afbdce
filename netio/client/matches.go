package client

import (
	"bytes"
	"context"
	"crypto/rand"
	"maps"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// Match is a match that the session has joined. Next returns other players' data and presence
// changes. If the session is lost, its replacement rejoins the match.
type Match struct {
	*Stream
	id   grid.ID
	code string
}

// ID returns the id by which others join the match.
func (m *Match) ID() grid.ID { return m.id }

// CreateMatch creates a relayed match and waits until the session has joined it.
func (c *Client) CreateMatch(ctx context.Context) (*Match, error) {
	var id grid.ID
	rand.Read(id[:]) // never fails
	return c.JoinMatch(ctx, match.NewID(match.Relayed, id))
}

// JoinMatch joins a match and waits until the session is present. A relayed match need not be
// created first: any id works, except the ids that the server assigns itself. Use Count to check
// whether other players are there.
func (c *Client) JoinMatch(ctx context.Context, id grid.ID) (*Match, error) {
	return c.JoinMatchWith(ctx, id, nil)
}

// JoinMatchWith is like JoinMatch but passes metadata to an authoritative match's handler. If the
// handler rejects the join, the error is PERMISSION_DENIED with the handler's reason.
func (c *Client) JoinMatchWith(
	ctx context.Context, id grid.ID, metadata map[string]string,
) (*Match, error) {
	return c.joinMatch(ctx, authoritative.JoinRequest{ID: id, Metadata: metadata})
}

func (c *Client) joinMatch(ctx context.Context, r authoritative.JoinRequest) (*Match, error) {
	s := &Stream{key: string(match.Key(r.ID))}
	if match.SortOf(r.ID) == match.Authoritative {
		r.Metadata = maps.Clone(r.Metadata)
		r.Paced = true
		s.enter = func() *call { return c.request(&authoritative.Join.Op, &r) }
	}
	if _, err := c.track(ctx, s); err != nil {
		return nil, err
	}
	return &Match{Stream: s, id: r.ID}, nil
}

// StartMatch starts an authoritative match and returns its id. It requires the server key.
func (c *Client) StartMatch(ctx context.Context, r authoritative.CreateRequest) (grid.ID, error) {
	reply, err := do(ctx, c, &authoritative.Create, &r)
	return reply.ID, err
}

// SignalMatch passes data to an authoritative match's handler and returns its reply. It requires
// the server key. Like StartMatch and Match.Send, it is not retried after a lost connection.
func (c *Client) SignalMatch(ctx context.Context, id grid.ID, data string) (string, error) {
	r := authoritative.SignalRequest{ID: id, Data: data}
	reply, err := do(ctx, c, &authoritative.Signal, &r)
	return reply.Data, err
}

// GetMatch returns the directory entry of an authoritative match.
func (c *Client) GetMatch(ctx context.Context, id grid.ID) (directory.Entry, error) {
	return do(ctx, c, &authoritative.Get, &authoritative.GetRequest{ID: id})
}

// Send sends data with a game-defined op code to the given sessions, or to all other players if
// none are given. A nil slice counts as none given, so use SendTo for a computed list. It returns
// once the data is written to the recipients on this node. In an authoritative match, all data goes
// to the handler. Delivery is at most once: if the connection ends before the reply, the error is
// UNAVAILABLE with Unknown set.
func (m *Match) Send(ctx context.Context, code int64, data []byte, to ...grid.SessionID) error {
	if err := m.checkPlayer("send"); err != nil {
		return err
	}
	if to != nil {
		return m.SendTo(ctx, to, code, data)
	}
	return exec(ctx, m.client, &match.Send,
		&match.SendRequest{Key: m.key, OpCode: code, Data: data})
}

// SendTo is like Send, but an empty or nil list reaches nobody.
func (m *Match) SendTo(ctx context.Context, to []grid.SessionID, code int64, data []byte) error {
	if err := m.checkPlayer("send"); err != nil {
		return err
	}
	if len(to) == 0 && match.SortOfKey(m.key) != match.Authoritative {
		return nil // in the protocol, an empty list means everyone
	}
	return exec(ctx, m.client, &match.Send,
		&match.SendRequest{Key: m.key, OpCode: code, Data: data, To: to})
}

// onData queues pushed match data as an event. The caller holds mu.
func (s *Stream) onData(in *pack.Cursor) {
	e, err := match.DecodeDataEvent(in)
	switch {
	case err != nil:
	case s.isAnswer(&e):
		s.calls.onAnswer(bytes.Clone(e.Data))
	case s.client.mu.stale && s.isMatch():
		s.dropped++
		s.calls.noteFrame(s.shared == nil) // the data may have been a frame
	case s.isFrame(&e):
		s.onFrame(&e)
	default:
		if e.OpCode == authoritative.OpResumed {
			s.resendCalls()
		}
		e.Data, e.Username = bytes.Clone(e.Data), strings.Clone(e.Username)
		s.enqueue(Event{Kind: DataReceived, Data: e})
	}
}

// Matches returns a page of running matches, sorted by id. An entry's size is its player count.
func (c *Client) Matches(ctx context.Context, s directory.Search) (directory.Page, error) {
	return do(ctx, c, &match.List, &s)
}
