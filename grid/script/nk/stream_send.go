package nk

import (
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

// streamSend sends data to a stream's members. It pushes directly, without an operation, because
// the sender is not a member and nothing is stored.
// nk.stream_send(stream: Stream, data: string, presences?: Presence[], reliable?: boolean): void -
// Sends data to a stream, or to the listed presences.
// Differs: always reliable
func streamSend(c Call) {
	key, data := string(c.streamKey(1)), c.streamData(c.CheckString(2))
	by := chat.Speaker(grid.ID{}, grid.Names{})
	c.send(chat.KindSignaled, chat.SignalBy(&by, key, data, 0).Append(nil))
}

// rawEnvelopes lists the envelope types that stream_send_raw accepts.
var rawEnvelopes = []string{"stream_data", "stream_presence_event", "status_presence_event",
	"channel_message", "channel_presence_event", "notifications", "match_data",
	"match_presence_event", "party_data", "party_presence_event", "rpc"}

// nk.stream_send_raw(stream: Stream, envelope: Data, presences?: Presence[],
// reliable?: boolean): void - Sends a complete socket message to a stream.
// Differs: always reliable; the envelope must be `rpc`, `notifications`, `channel_message`, or the
// data or a presence event of a stream, channel, match or party
func streamSendRaw(c Call) {
	key, envelope := string(c.streamKey(1)), c.table(2)
	name, _ := envelope.Table.Next(Value{})
	second, _ := envelope.Table.Next(name)
	isNamed := func(e string) bool { return e == name.Text() || nakama.CamelCase(e) == name.Text() }
	if second.Kind != KindNil || !slices.ContainsFunc(rawEnvelopes, isNamed) {
		c.ArgError(2, "not a valid envelope: use one of "+strings.Join(rawEnvelopes, ", "))
	}
	e := chat.EnvelopeEvent{Key: key, Envelope: c.streamData(c.encode(envelope))}
	c.send(chat.KindEnvelope, e.Append(nil))
}

// streamData returns data after checking it against the size limit of match messages.
func (c Call) streamData(data string) string {
	c.check("", c.limits().CheckData(len(data)))
	return data
}

// send pushes an event to the presences listed in argument 3. If none are listed, it pushes to the
// whole stream in argument 1.
func (c Call) send(kind grid.Kind, body []byte) {
	to := readList(c, 3, c.optionalTable(3), "presences", func(f fields) grid.SessionID {
		return f.session("presence session id must be a valid identifier")
	})
	switch s := c.stream(1); {
	case len(to) > 0:
		c.sender().To(c.addresses(to), kind, body)
	case s.Mode == alias.ModeNotifications:
		_, err := c.sender().User(c.CallContext(), s.Subject, kind, body)
		c.check("", err)
	default:
		c.toStream(c.streamKey(1), kind, body)
	}
}

// sender returns a push.Sender for the script. It also marks the request as having side effects, so
// that a later failure is not reported as safe to retry.
func (c Call) sender() push.Sender {
	budget.MarkChanged(c.CallContext())
	return push.Sender{Calls: c.backend.Calls, Gateways: c.Gateways}
}

func (c Call) toStream(key []byte, kind grid.Kind, body []byte) {
	if c.Gateways != nil {
		c.sender().Stream(key, kind, body)
	}
}

// addresses returns where the given sessions are connected.
func (c Call) addresses(sessions []grid.SessionID) (all []grid.Address) {
	slots := make(map[grid.Slot]bool)
	for _, s := range sessions {
		slots[s.Slot()] = true
	}
	for _, slot := range slices.Sorted(maps.Keys(slots)) {
		for _, u := range c.usersInSlot("", slot) {
			for _, at := range u.At {
				if slices.Contains(sessions, at.Session) {
					all = append(all, at)
				}
			}
		}
	}
	return all
}
