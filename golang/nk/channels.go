package nk

import (
	"cmp"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/rtapi"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

func (c *call) channelIdBuild(senderID, target string, kind runtime.ChannelType) string {
	sender := optionalID(senderID, "sender")
	switch id, invalid := grid.ParseUUID(target); {
	case kind == 0 || kind == runtime.Room:
		if key, err := alias.Room(target); err == nil {
			return alias.OfChannel(key)
		}
	case kind != runtime.DirectMessage && kind != runtime.Group:
		check(runtime.ErrInvalidChannelType)
	case invalid != nil:
	case kind == runtime.Group:
		return alias.OfChannel(grid.AppendKey(nil, grid.StreamGroup, id[:]))
	case sender != grid.ID{}:
		return alias.OfChannel(grid.DirectKey(sender, id))
	}
	return ok("", runtime.ErrInvalidChannelTarget)
}

func channelKey(id string) string {
	key, valid := alias.Channel(id)
	if !valid {
		check(runtime.ErrChannelIDInvalid)
	}
	return key
}

func speaker(id, name string) grid.Caller {
	return chat.Speaker(optionalID(id, "sender"), grid.Names{Username: name})
}

func ackOf(key string, ack backend.Ack) *rtapi.ChannelMessageAck {
	m := nakama.NewChannelMessage(key, &ack.Message)
	m.Persistent = ack.Persistent
	return toAckEnvelope(&messageAck{m}).GetChannelMessageAck()
}

func (c *call) channelMessageSend(
	channel string, content map[string]any, sender, name string, persist bool,
) *rtapi.ChannelMessageAck {
	key, text := channelKey(channel), cmp.Or(objectOf(content), "{}")
	return ackOf(key, ok(c.api.SendMessage(c.ctx, speaker(sender, name), key, text, persist)))
}

func (c *call) editMessage(channel, id, content string, by grid.Caller) *rtapi.ChannelMessageAck {
	key, message := channelKey(channel), parseID(id, "Invalid message identifier")
	return ackOf(key, ok(c.api.EditMessage(c.ctx, by, key, message, content)))
}

func (c *call) channelMessageUpdate(
	channel, id string, content map[string]any, sender, name string, _ bool,
) *rtapi.ChannelMessageAck {
	return c.editMessage(channel, id, cmp.Or(objectOf(content), "{}"), speaker(sender, name))
}

func (c *call) channelMessageRemove(
	channel, id, sender, name string, _ bool,
) *rtapi.ChannelMessageAck {
	return c.editMessage(channel, id, "", speaker(sender, name))
}

func (c *call) channelMessagesList(
	channel string, limit int, forward bool, cursor string,
) (messages []*api.ChannelMessage, next, previous string) {
	key := channelKey(channel)
	page, err := c.api.Messages(c.ctx, alias.HistoryRequest{Channel: channel, Key: key,
		Limit: between("limit", limit, 1, 100), Forward: forward, Cursor: cursor})
	if cursor != "" && fault.CodeOf(err) == fault.InvalidArgument {
		err = runtime.ErrChannelCursorInvalid
	}
	return each(ok(page, err).Messages, func(m *chat.Message) *api.ChannelMessage {
		return toMessage(nakama.NewListedMessage(key, m))
	}), page.Next, page.Prev
}
