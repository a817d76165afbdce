package backend

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/push"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// SendData sends data to the given sessions, or to a whole stream if the list is nil. It pushes
// directly, without an operation, because the sender is not a member and nothing is stored.
func (a *API) SendData(ctx context.Context, s Stream, data string, to []grid.SessionID) error {
	if err := a.node.Limits().CheckData(len(data)); err != nil {
		return err
	}
	by := chat.Speaker(grid.ID{}, grid.Names{})
	e := chat.SignalBy(&by, string(s.key), data, 0)
	return a.send(ctx, s, to, chat.KindSignaled, e.Append(nil))
}

// rawEnvelopes lists the envelope types that modules may send.
var rawEnvelopes = []string{"stream_data", "stream_presence_event", "status_presence_event",
	"channel_message", "channel_presence_event", "notifications", "match_data",
	"match_presence_event", "party_data", "party_presence_event", "rpc"}

// CheckEnvelope returns an error unless modules may send the named type of socket message.
func CheckEnvelope(name string) error {
	for _, e := range rawEnvelopes {
		if e == name || nakama.CamelCase(e) == name {
			return nil
		}
	}
	return invalid("not a valid envelope: use one of %s", strings.Join(rawEnvelopes, ", "))
}

// SendEnvelope is like SendData, for a complete socket message in JSON.
func (a *API) SendEnvelope(ctx context.Context, s Stream, text string, to []grid.SessionID) error {
	if err := a.node.Limits().CheckData(len(text)); err != nil {
		return err
	}
	if check := a.node.CheckEnvelope; check != nil {
		// Not an error, which would end a match: Nakama accepts a few more forms of some values.
		if err := check(text); err != nil {
			a.node.Log.Warn("a module's envelope cannot be sent to Nakama's sockets", "error", err)
		}
	}
	e := chat.EnvelopeEvent{Key: string(s.key), Envelope: text}
	return a.send(ctx, s, to, chat.KindEnvelope, e.Append(nil))
}

func (a *API) send(
	ctx context.Context, s Stream, to []grid.SessionID, kind grid.Kind, body []byte,
) (err error) {
	switch {
	case to != nil && len(to) == 0:
		// Nakama sends to the whole stream, which leaks data whose recipient has left.
		a.node.Log.Warn("a module sends stream data to an empty list of presences, which " +
			"reaches nobody: leave the list out to reach the whole stream")
	case to != nil:
		var all []grid.Address
		if all, err = a.addresses(ctx, to); err == nil {
			a.sender(ctx).To(all, kind, body)
		}
	case s.Mode == alias.ModeNotifications:
		_, err = a.sender(ctx).User(ctx, s.Subject, kind, body)
	default:
		a.toStream(ctx, s.key, kind, body)
	}
	return err
}

// sender also marks the request as having side effects, so that a later failure is not reported as
// safe to retry.
func (a *API) sender(ctx context.Context) push.Sender {
	budget.MarkChanged(ctx)
	return push.Sender{Calls: a.Calls, Gateways: a.node.Gateways}
}

func (a *API) toStream(ctx context.Context, key []byte, kind grid.Kind, body []byte) {
	if a.node.Gateways != nil {
		a.sender(ctx).Stream(key, kind, body)
	}
}

// addresses returns where the given sessions are connected.
func (a *API) addresses(
	ctx context.Context, sessions []grid.SessionID,
) (all []grid.Address, _ error) {
	slots := make(map[grid.Slot]bool)
	for _, s := range sessions {
		slots[s.Slot()] = true
	}
	for _, slot := range slices.Sorted(maps.Keys(slots)) {
		users, err := a.usersInSlot(ctx, slot)
		if err != nil {
			return nil, err
		}
		for _, u := range users {
			for _, at := range u.At {
				if slices.Contains(sessions, at.Session) {
					all = append(all, at)
				}
			}
		}
	}
	return all, nil
}
