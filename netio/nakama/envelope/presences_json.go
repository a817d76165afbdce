package envelope

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// Each player who joins or leaves causes dozens of presences to be sent. For JSON clients they are
// written straight from the frames, without building the envelope's structs. The output is the same
// as encoding/json's, which TestDirectJSON checks.

// appendComma appends a comma, unless an object or array has just begun.
func appendComma(b []byte) []byte {
	if last := b[len(b)-1]; last == '{' || last == '[' || last == ':' {
		return b
	}
	return append(b, ',')
}

// appendField appends an object's member, unless its value is empty. The name includes the quotes
// and the colon.
func appendField(b []byte, name, value string) []byte {
	if value == "" {
		return b
	}
	return jsonscan.AppendMarshaled(append(appendComma(b), name...), value)
}

// appendWho appends the fields of a who to an object that it leaves open.
func appendWho(b []byte, m *presence.Member) []byte {
	b = appendID(append(appendComma(b), `{"user_id":"`...), m.User)
	b = appendID(append(b, `","session_id":"`...), alias.OfSession(m.Session))
	b = jsonscan.AppendMarshaled(append(b, `","username":`...), m.Username)
	return appendField(b, `"display_name":`, m.DisplayName)
}

// appendStatus appends a statusPresence.
func appendStatus(b []byte, m *presence.Member, status string) []byte {
	return append(jsonscan.AppendMarshaled(append(appendWho(b, m), `,"status":`...), status), '}')
}

// appendMember appends a member of a channel.
func appendMember(b []byte, m *presence.Member) []byte {
	if b = appendWho(b, m); cmp.Or(m.Status, m.Was) != presence.NotKept {
		b = append(b, `,"persistence":true`...)
	}
	return append(b, '}')
}

// appendTarget appends the fields of a channel's api.ChannelTarget.
func appendTarget(b []byte, key string) []byte {
	t := api.NewChannelTarget(key)
	b = appendField(appendField(b, `"room_name":`, t.RoomName), `"group_id":`, t.GroupID)
	return appendField(appendField(b, `"user_id_one":`, t.UserOne), `"user_id_two":`, t.UserTwo)
}

// endList closes the array of a member that was appended to b[:start], or removes the member if the
// array is empty.
func endList(b []byte, start int) []byte {
	if b[len(b)-1] == '[' {
		return b[:start]
	}
	return append(b, ']')
}

// appendChanged appends the push for a presence.ChangedEvent on a status stream or in a channel. It
// returns false for other streams, and for a channel's event that has no joins or leaves.
func appendChanged(text, body []byte) (b []byte, done bool) {
	var room grid.KeyBuffer
	in := pack.NewCursor(body)
	in.Fields(8)
	key, err := grid.ReadStream(&in, room[:0])
	if err != nil {
		return text, false
	}
	in.Uint()
	var lists [3]pack.Cursor // the joined, left and updated members
	for i := range lists {
		lists[i] = pack.NewCursor(in.Raw())
	}
	isStatus := grid.StreamKind(key[0]) == grid.StreamStatus
	switch {
	case isStatus:
		b = append(text, `{"status_presence_event":{`...)
	case isChannel(key):
		b = append(text, `{"channel_presence_event":{`...)
		b = appendField(b, `"channel_id":`, alias.OfChannel(key))
	default:
		return text, false
	}
	empty := len(b)
	for i, name := range [...]string{`"joins":[`, `"leaves":[`} {
		start, list, updated := len(b), lists[i], lists[2]
		b = append(appendComma(b), name...)
		for range list.Array() {
			if m, _ := presence.ViewMember(&list, 3-i); isStatus {
				b = appendStatus(b, &m, [...]string{m.Status, m.Was}[i])
			} else {
				b = appendMember(b, &m)
			}
		}
		for n := updated.Array(); isStatus && n > 0; n-- { // a change is a leave and a join
			m, _ := presence.ViewMember(&updated, 3)
			b = appendStatus(b, &m, [...]string{m.Status, m.Was}[i])
		}
		if b = endList(b, start); list.Err() != nil || updated.Err() != nil {
			return text, false
		}
	}
	if !isStatus {
		if len(b) == empty {
			return text, false
		}
		b = appendTarget(b, string(key))
	}
	return append(b, "}}"...), true
}

// writesDirectly reports whether a reply may use reply.direct. A hook needs the reply's structs.
func (s *Socket) writesDirectly() bool { return s.Format == JSON && s.hooking == nil }

// appendStatuses appends the status member of a reply, given the reply to follow.KindFollow.
func appendStatuses(b []byte, in *pack.Cursor) ([]byte, error) {
	b = append(b, `"status":{"presences":[`...)
	for range in.Array() {
		more := in.Fields(2) // a presence.ListReply, up to its members
		in.Uint()
		for range in.Array() {
			m, _ := presence.ViewMember(in, 3)
			b = appendStatus(b, &m, m.Status)
		}
		_ = in.End(more)
	}
	return append(b, "]}"...), in.Err()
}

// appendChannel appends the channel member of the reply to a join.
func appendChannel(b []byte, key string, others []presence.Member, self *presence.Member) []byte {
	b = appendField(append(b, `"channel":{`...), `"id":`, alias.OfChannel(key))
	start := len(b)
	b = append(b, `,"presences":[`...)
	for i := range others {
		b = appendMember(b, &others[i])
	}
	b = appendMember(append(endList(b, start), `,"self":`...), self)
	return append(appendTarget(b, key), '}')
}
