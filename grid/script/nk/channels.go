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
	if persist := c.OptBool(5, c.JavaScript); !persist { // as on Nakama, Lua defaults to false
		c.sendUnstored(chat.SignalBy(&by, key, content, 0))
		return
	}
	r := mustAs(c, by, sendFailure, chat.Send, &chat.SendRequest{Key: key, Content: content})
	c.Return(messageAck(key, &chat.Message{Names: by.Names, Seq: r.Seq, Time: r.Time}, true))
}

// sendUnstored sends a non-persistent chat message, or an edit of such a message, and returns the
// acknowledgement to the script.
func (c Call) sendUnstored(e *chat.SignalEvent) {
	c.check(sendFailure,
		c.limits().CheckOr(grid.ContentBytesBound, len(e.Content), chat.ContentBytesMax))
	e.Time = c.Now().UnixMicro()
	c.toStream([]byte(e.Key), chat.KindSignaled, e.Append(nil))
	c.Return(messageAck(e.Key, alias.Brief(e), false))
}

// messageSeq returns the sequence number for the message ID in the second argument. If the message
// was imported from Nakama, it also returns that ID.
func (c Call) messageSeq(key string) (seq uint64, imported grid.ID) {
	name := c.CheckString(2)
	id, err := grid.ParseID(name)
	c.expect(err == nil, 2, "Invalid message identifier")
	if seq = alias.Message(key, name); seq != 0 {
		return seq, grid.ID{}
	}
	seq = must(c, sendFailure, chat.Find, &chat.FindRequest{Key: key, ImportedID: id}).Seq
	if seq == 0 {
		c.RaiseError("%s: channel message not found", sendFailure)
	}
	return seq, id
}

// messageUpdate replaces a message's content, regardless of its sender.
// nk.channel_message_update(channelId: string, messageId: string, content?: Data,
// senderId?: string, username?: string, persist?: boolean): ChannelMessageSendAck - Edits a chat
// message.
// Differs: the last argument has no effect: the change is stored only if the original message was
// stored
func messageUpdate(c Call) {
	key := c.channelKey()
	seq, imported := c.messageSeq(key)
	r := chat.UpdateRequest{Key: key, Seq: seq, Content: c.messageContent(3), ImportedID: imported}
	by := c.speaker(4)
	e := chat.SignalBy(&by, key, r.Content, 0)
	if e.Edits = alias.BriefTime(by.User, r.Seq); e.Edits != 0 {
		c.sendUnstored(e)
		return
	}
	mustAs(c, by, sendFailure, chat.Update, &r)
	c.returnEdited(key, r.Seq)
}

// messageRemove removes a message's content, regardless of its sender.
// nk.channel_message_remove(channelId: string, messageId: string, senderId?: string,
// username?: string, persist?: boolean): ChannelMessageSendAck - Removes a chat message.
// Differs: the last argument has no effect: the change is stored only if the original message was
// stored
func messageRemove(c Call) {
	key := c.channelKey()
	seq, imported := c.messageSeq(key)
	r, by := chat.RemoveRequest{Key: key, Seq: seq, ImportedID: imported}, c.speaker(3)
	e := chat.SignalBy(&by, key, "{}", 0)
	if e.Edits, e.Removes = alias.BriefTime(by.User, r.Seq), true; e.Edits != 0 {
		c.sendUnstored(e)
		return
	}
	mustAs(c, by, sendFailure, chat.Remove, &r)
	c.returnEdited(key, r.Seq)
}

// returnEdited gives the script the acknowledgement for a stored chat message that was just updated
// or removed.
func (c Call) returnEdited(key string, seq uint64) {
	r := chat.HistoryRequest{Key: key, From: seq, Limit: 1}
	all := must(c, sendFailure, chat.History, &r).Messages
	if len(all) == 0 || all[0].Seq != seq {
		all = []chat.Message{{Seq: seq}} // the message is no longer in the channel's history
	}
	c.Return(messageAck(key, &all[0], true))
}

// nk.channel_messages_list(channelId: string, limit?: number, forward?: boolean,
// cursor?: string): Required<ChannelMessageList> - Lists a channel's history, by default oldest
// first.
func messagesList(c Call) {
	r := alias.HistoryRequest{Channel: c.CheckString(1), Key: c.channelKey(),
		Limit:   c.intBetween(2, 100, 1, 100, "limit must be 1-100"),
		Forward: c.OptBool(3, true), Cursor: c.OptString(4, "")}
	r.Ask = func(q *chat.HistoryRequest) (chat.HistoryReply, error) {
		return try(c, chat.History, q)
	}
	page, err := r.Read()
	c.check("failed to list channel messages", err)
	all := list(page.Messages, func(m *chat.Message) Record { return messageRecord(r.Key, m) })
	c.returnFields(Field{"messages", all},
		Field{"next_cursor", ByLanguage{nilIfZero(page.Next), page.Next}},
		Field{"prev_cursor", ByLanguage{nilIfZero(page.Prev), page.Prev}})
}
