package game

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for chat channels.
var (
	ListChannels = route.New(route.Spec{Name: "channel.list", Pattern: "GET /admin/channels",
		Doc: "List chat channels", Scope: route.SocialRead}, listChannels)
	GetChannel = route.New(route.Spec{Name: "channel.get", Pattern: "GET /admin/channels/get",
		Doc: "Show a chat channel", Scope: route.SocialRead}, getChannel)

	channelRoutes = route.List(ListChannels, GetChannel)
)

// ChannelRequest names a chat channel as "room:NAME", "group:ID" or "direct:ID:ID".
type ChannelRequest struct {
	Channel string `json:"channel" audit:"target"`
}

// key returns the channel's stream key, if the caller may read the channel.
func (q *ChannelRequest) key(c *route.Call) (string, error) {
	key, ok := jsonform.ParseStream(q.Channel)
	if !ok {
		return "", invalid("channel must be room:NAME, group:ID or direct:ID:ID")
	}
	return key, checkPrivate(c, grid.StreamKind(key[0]))
}

// checkPrivate returns an error if the caller may not read the channels of a kind.
func checkPrivate(c *route.Call, kind grid.StreamKind) error {
	if kind == grid.StreamRoom {
		return nil
	}
	return c.Require(route.PrivateRead)
}

// ChatChannel describes a chat channel.
type ChatChannel struct {
	Channel string       `json:"channel"`
	Title   string       `json:"title"`            // the name of the room, group or players
	Latest  *ChatMessage `json:"latest,omitempty"` // its number is the count of all messages
}

// channelTitle returns the name of a room, a group or the players of a direct chat. It falls back
// to ids if a name cannot be found.
func channelTitle(c *route.Call, key string) string {
	switch ids := []byte(key[1:]); grid.StreamKind(key[0]) {
	case grid.StreamGroup:
		if g, err := getGroup(c, &GroupRequest{route.ID(ids)}); err == nil {
			return g.Name
		}
	case grid.StreamDirect:
		a, b := grid.ID(ids), grid.ID(ids[len(grid.ID{}):])
		names, _ := usernames(c, []grid.ID{a, b})
		return cmp.Or(names[a], a.String()) + " and " + cmp.Or(names[b], b.String())
	}
	return grid.ChannelName(key)
}

func readChannel(c *route.Call, key string) (ChatChannel, error) {
	page, err := route.Do(c, chat.History, &chat.HistoryRequest{Key: key, Limit: 1, Backward: true})
	x := ChatChannel{Channel: grid.StreamText([]byte(key)), Title: channelTitle(c, key)}
	if len(page.Messages) > 0 {
		x.Latest = new(chatMessage(key, &page.Messages[0]))
	}
	return x, err
}

func getChannel(c *route.Call, q *ChannelRequest) (ChatChannel, error) {
	key, err := q.key(c)
	if err != nil {
		return ChatChannel{}, err
	}
	return readChannel(c, key)
}

// ChannelsRequest asks for the channels that have messages, in order of their names or ids.
type ChannelsRequest struct {
	Kind   string `json:"kind"`             // such as "room", "group" or "direct"
	Prefix string `json:"prefix,omitempty"` // the beginning of a room's name
	route.Page
}

// ChannelList is a page of channels.
type ChannelList struct {
	Channels []ChatChannel `json:"channels"`
	Cursor   string        `json:"cursor,omitempty"`
}

func listChannels(c *route.Call, q *ChannelsRequest) (list ChannelList, _ error) {
	kind, known := grid.StreamKindOf(q.Kind)
	if !known {
		return list, invalid("unknown kind %.32q: use room, group or direct", q.Kind)
	} else if err := checkPrivate(c, kind); err != nil {
		return list, err
	} else if len(q.Prefix) > grid.StreamNameBytesMax {
		return list, nil // no channel has such a long name
	}
	prefix := string(grid.AppendKey(nil, kind, q.Prefix))
	keys, cursor, err := keyPage(q.Page, prefix, func(r walk.KeyRange) ([]string, error) {
		return history.Channels(c, c.Records, c.Calls, r)
	})
	if err != nil {
		return list, err
	}
	all, err := fetchEach(keys, func(k string) (ChatChannel, error) { return readChannel(c, k) })
	return ChannelList{all, cursor}, err
}
