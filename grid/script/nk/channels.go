package nk

import (
	"cmp"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

const sendFailure = "failed to send channel message"

// nk.channel_id_build(senderId: string | null | void, target: string, type: ChanType): string -
// Returns the ID of a room, direct chat or group chat.
// Differs: does not check that the player or group exists, or whether a player is blocked
func channelID(c Call) {
	sender, target, s := c.optionalID(1, "sender id"), c.CheckString(2), alias.Stream{}
	switch c.CheckInt(3) {
	case 1:
		key, err := alias.Room(target)
		if err != nil {
			c.ArgError(2, err.Error()+": Invalid channel target")
		}
		s = alias.OfStream(key)
	case 2:
		c.expect(sender != grid.ID{}, 1, "expects sender id in a direct message channel")
		s = alias.OfStream(grid.DirectKey(sender, c.id(2, "user ID")))
	case 3:
		group := c.id(2, "group ID")
		s = alias.OfStream(grid.AppendKey(nil, grid.StreamGroup, group[:]))
	default:
		c.ArgError(3, "invalid channel type: expects value 1-3")
	}
	c.ReturnString(s.String())
}

// channelKey returns the stream key for the channel ID in the first argument.
func (c Call) channelKey() string {
	key, ok := alias.Channel(c.CheckString(1))
	if !ok {
		c.checkArgument(1, "error converting channel identifier to stream",
			errors.New("invalid channel id"))
	}
	return key
}

func (c Call) messageContent(n int) string {
	content := cmp.Or(c.tableJSON(n), "{}")
	c.expect(grid.IsObject([]byte(content)), n, "expects message content to be a valid JSON object")
	return content
}

// speaker reads a chat message's sender from the script's arguments: the user ID from argument n
// and the username from argument n+1.
func (c Call) speaker(n int) grid.Caller {
	return chat.Speaker(c.optionalID(n, "sender id"), grid.Names{Username: c.OptString(n+1, "")})
}

// nk.channel_message_send(channelId: string, content?: Data, senderId?: string, username?: string,
// persist?: boolean): ChannelMessageSendAck - Sends a chat message, and by default stores it.
// Differs in Lua: content is limited by `chat_content_bytes_max`; as on Nakama, a message is stored
// only if the fifth argument is true
// Differs in JavaScript: content is limited by `chat_content_bytes_max`; the result's `code` and
// `persistent` are plain values, not wrapper objects
func messageSend(c Call) {
	key, content, by := c.channelKey(), c.messageContent(2), c.speaker(3)
	persist := c.OptBool(5, c.JavaScript) // as on Nakama, Lua defaults to false
	ack, err := c.api.SendMessage(c.CallContext(), by, key, content, persist)
	c.check(sendFailure, err)
	c.Return(messageAck(key, &ack.Message, ack.Persistent))
}

// messageUpdate replaces a message's content, regardless of its sender.
// nk.channel_message_update(channelId: string, messageId: string, content?: Data,
// senderId?: string, username?: string, persist?: boolean): ChannelMessageSendAck - Edits a chat
// message.
// Differs: the last argument has no effect: the change is stored only if the original message was
// stored
func messageUpdate(c Call) { c.editMessage(c.messageContent(3), c.speaker(4)) }

// messageRemove removes a message's content, regardless of its sender.
// nk.channel_message_remove(channelId: string, messageId: string, senderId?: string,
// username?: string, persist?: boolean): ChannelMessageSendAck - Removes a chat message.
// Differs: the last argument has no effect: the change is stored only if the original message was
// stored
func messageRemove(c Call) { c.editMessage("", c.speaker(3)) }

func (c Call) editMessage(content string, by grid.Caller) {
	key := c.channelKey()
	id, err := grid.ParseID(c.CheckString(2))
	c.expect(err == nil, 2, "Invalid message identifier")
	ack, err := c.api.EditMessage(c.CallContext(), by, key, id, content)
	c.check(sendFailure, err)
	c.Return(messageAck(key, &ack.Message, ack.Persistent))
}

// nk.channel_messages_list(channelId: string, limit?: number, forward?: boolean,
// cursor?: string): Required<ChannelMessageList> - Lists a channel's history, by default oldest
// first.
func messagesList(c Call) {
	r := alias.HistoryRequest{Channel: c.CheckString(1), Key: c.channelKey(),
		Limit:   c.intBetween(2, 100, 1, 100, "limit must be 1-100"),
		Forward: c.OptBool(3, true), Cursor: c.OptString(4, "")}
	page, err := c.api.Messages(c.CallContext(), r)
	c.check("failed to list channel messages", err)
	all := list(page.Messages, func(m *chat.Message) Record { return messageRecord(r.Key, m) })
	c.returnFields(Field{"messages", all},
		Field{"next_cursor", ByLanguage{nilIfZero(page.Next), page.Next}},
		Field{"prev_cursor", ByLanguage{nilIfZero(page.Prev), page.Prev}})
}
