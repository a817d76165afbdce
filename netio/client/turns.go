package client

import (
	"context"
	"crypto/rand"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/turn"
)

// CreateTurnMatch starts a turn-based match and returns its id. It requires the server key. If
// r.Key is zero, a random key is used.
func (c *Client) CreateTurnMatch(ctx context.Context, r turn.CreateRequest) (grid.ID, error) {
	if r.Key == (grid.ID{}) {
		_, _ = rand.Read(r.Key[:]) // never fails
	}
	reply, err := do(ctx, c, &turn.Create, &r)
	return reply.Match, err
}

// PlayTurn makes a move and returns the player's new view. It is safe to retry.
func (c *Client) PlayTurn(ctx context.Context, r turn.PlayRequest) (turn.View, error) {
	return do(ctx, c, &turn.Play, &r)
}

// LeaveTurnMatch removes a match from the player's list. If the match is still running, the player
// resigns.
func (c *Client) LeaveTurnMatch(ctx context.Context, r turn.Request) error {
	return exec(ctx, c, &turn.Leave, &r)
}

// TurnMatch returns a player's view of a turn-based match.
func (c *Client) TurnMatch(ctx context.Context, r turn.Request) (turn.View, error) {
	return do(ctx, c, &turn.Get, &r)
}

// TurnMatches returns a page of a player's turn-based matches, the newest first.
func (c *Client) TurnMatches(ctx context.Context, r turn.ListRequest) (turn.ListReply, error) {
	return do(ctx, c, &turn.List, &r)
}

// WatchTurnMatch subscribes to one of the player's turn-based matches. Next returns the current
// view and then later turns as TurnChanged events. Leaving the stream does not resign the match.
func (c *Client) WatchTurnMatch(ctx context.Context, id grid.ID) (*Stream, error) {
	if match.SortOf(id) != match.TurnBased {
		return nil, turn.ErrNone
	}
	return c.track(ctx, &Stream{key: string(match.Key(id))})
}

// requestView asks the server for the player's current view if s is a turn-based match. The caller
// holds mu.
func (s *Stream) requestView() {
	if match.SortOfKey(s.key) != match.TurnBased {
		return
	}
	k := s.client.request(&turn.Get.Op, &turn.Request{Match: grid.ID([]byte(s.key[1:]))})
	k.hook = func(err error) {
		if err == nil {
			s.client.onView(k.reply)
		}
	}
	s.client.enqueue(k)
	s.client.wake()
}

// onView queues a turn-based match's view as an event if it shows a newer turn. The caller holds
// mu.
func (c *Client) onView(body []byte) {
	v, err := turn.DecodeView(new(pack.NewCursor(body)))
	if s := c.mu.streams[string(match.Key(v.Match))]; err == nil && s != nil && v.Turn > s.turn {
		s.turn = v.Turn
		s.enqueue(Event{Kind: TurnChanged, View: v})
	}
}
