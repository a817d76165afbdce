// Package push sends messages to players from anywhere on a node, such as an HTTP handler or a
// feature. Code inside Apply uses grid.Effects instead.
//
// Messages may be lost when a connection or node fails. Nothing may depend on their delivery: a
// client that misses one can read the state instead. All functions are safe for concurrent use.
package push

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// Sender pushes events to clients.
type Sender struct {
	Calls    grid.Calls
	Gateways grid.Gateways // if nil, events are dropped
}

// User sends an event, one msgpack array, to a user's sessions on all nodes. It returns the number
// of sessions.
func (s Sender) User(
	ctx context.Context, user grid.ID, kind grid.Kind, body []byte,
) (sessions int, err error) {
	if s.Gateways == nil {
		return 0, nil
	}
	reply, err := s.Calls.Query(ctx, grid.SlotOf(user[:]), session.KindAddresses,
		call.AppendUserQuery(nil, call.UserQuery{User: user}))
	if err != nil {
		return 0, fmt.Errorf("find the connections of user %v: %w", user, err)
	}
	in := pack.NewCursor(reply)
	all, err := session.DecodeAddresses(&in)
	if err != nil {
		return 0, fmt.Errorf("decode the connections of user %v: %w", user, err)
	}
	s.To(all, kind, body)
	return len(all), nil
}

// Tell is like User, but does not wait for another node that leads the user's slot. A node's events
// for one user stay in order while that leader does not change.
func (s Sender) Tell(ctx context.Context, user grid.ID, kind grid.Kind, body []byte) {
	g, ok := s.Gateways.(interface {
		PushUser(grid.ID, grid.Kind, []byte) bool
	})
	if !ok || !g.PushUser(user, kind, body) {
		_, _ = s.User(ctx, user, kind, body) // pushes may be lost
	}
}

// To sends an event, one msgpack array, to connections.
func (s Sender) To(all []grid.Address, kind grid.Kind, body []byte) {
	if s.Gateways == nil || len(all) == 0 {
		return
	}
	e := grid.Effects{Bytes: body, Pushes: make([]grid.Push, len(all))}
	for i, to := range all {
		e.Pushes[i] = grid.Push{Kind: kind, To: to, Body: grid.Span{To: uint32(len(body))}}
	}
	s.Gateways.Forward(&e)
}

// broadcaster is a grid.Gateways that reaches this node and the others in one step. A session that
// is moving between two of them then gets the event once.
type broadcaster interface {
	Broadcast(key []byte, kind grid.Kind, body []byte)
}

// Stream sends an event, one msgpack array, to all sessions on the stream with the given key.
func (s Sender) Stream(key []byte, kind grid.Kind, body []byte) {
	if all, is := s.Gateways.(broadcaster); is {
		all.Broadcast(key, kind, body)
		return
	}
	var here grid.Effects
	slot := grid.SlotOf(key)
	here.PushNodes(&grid.Turn{Slot: slot}, nil, key, kind, append(here.Begin(), body...))
	s.Gateways.Forward(&here)
	s.Gateways.Relay(slot, key, kind, body, true)
	s.Gateways.Flush()
}
