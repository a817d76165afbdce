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

// Match is a match that the session plays. Next, of its Stream, gives the data that others send,
// and who comes and goes. A session that is lost is followed by another, which enters the match
// again.
type Match struct {
	*Stream
	id grid.ID
}

// ID returns the id by which others join the match.
func (m *Match) ID() grid.ID { return m.id }

// CreateMatch enters a new match, and returns once the session is there.
func (c *Client) CreateMatch(ctx context.Context) (*Match, error) {
	var id grid.ID
	rand.Read(id[:]) // never fails
	return c.JoinMatch(ctx, match.NewID(match.Relayed, id))
}

// JoinMatch enters the match with an id, and returns once the session is there. There is a relayed
// match for every other id than the server gives: Count says whether anybody else plays it.
func (c *Client) JoinMatch(ctx context.Context, id grid.ID) (*Match, error) {
	return c.JoinMatchWith(ctx, id, nil)
}

// JoinMatchWith is JoinMatch with metadata for the handler of an authoritative match. If that
// refuses, the error is PERMISSION_DENIED, with its reason.
func (c *Client) JoinMatchWith(
	ctx context.Context, id grid.ID, metadata map[string]string,
) (*Match, error) {
	s := &Stream{key: string(match.Key(id))}
	if match.SortOf(id) == match.Authoritative {
		r := &authoritative.JoinRequest{ID: id, Metadata: maps.Clone(metadata)}
		s.enter = func() *call { return c.request(&authoritative.Join.Op, r) }
	}
	if _, err := c.track(ctx, s); err != nil {
		return nil, err
	}
	return &Match{s, id}, nil
}

// StartMatch starts an authoritative match, and returns its id. Only a server may.
func (c *Client) StartMatch(ctx context.Context, r authoritative.CreateRequest) (grid.ID, error) {
	reply, err := do(ctx, c, &authoritative.Create, &r)
	return reply.ID, err
}

// SignalMatch hands a text to the handler of one, and returns its answer. Only a server may. Like
// StartMatch and Match.Send it is not sent again when the connection ends before the answer.
func (c *Client) SignalMatch(ctx context.Context, id grid.ID, data string) (string, error) {
	r := authoritative.SignalRequest{ID: id, Data: data}
	reply, err := do(ctx, c, &authoritative.Signal, &r)
	return reply.Data, err
}

// GetMatch returns what lists say of an authoritative match.
func (c *Client) GetMatch(ctx context.Context, id grid.ID) (directory.Entry, error) {
	return do(ctx, c, &authoritative.Get, &authoritative.GetRequest{ID: id})
}

// Send sends data to the sessions that are named, or without any to all others in the match. What
// it is the op code says, as the game has it. It returns when those on this node have been written
// to. In an authoritative match all goes to its handler. Data comes at most once: if the connection
// ends before the answer, the error is UNAVAILABLE and Unknown.
func (m *Match) Send(ctx context.Context, code int64, data []byte, to ...grid.SessionID) error {
	_, err := do(ctx, m.client, &match.Send,
		&match.SendRequest{Key: m.key, OpCode: code, Data: data, To: to})
	return err
}

// onData handles data that was pushed, under mu.
func (s *Stream) onData(in *pack.Cursor) {
	if e, err := match.DecodeDataEvent(in); err == nil {
		e.Data, e.Username = bytes.Clone(e.Data), strings.Clone(e.Username)
		s.enqueue(Event{Kind: DataReceived, Data: e})
	}
}
