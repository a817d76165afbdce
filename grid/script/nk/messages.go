package nk

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
)

// fieldRules lists where Nakama's script runtime differs from its REST API.
var fieldRules = map[reflect.Type]map[string]fieldRule{
	reflect.TypeFor[nakama.User](): {"id": {rename: "user_id"},
		"apple_id": {optional: true}, "facebook_id": {optional: true}, "steam_id": {optional: true},
		"facebook_instant_game_id": {optional: true}, "gamecenter_id": {optional: true},
		"google_id": {optional: true}},
	reflect.TypeFor[nakama.Account](): {
		"email": {optional: true}, "devices": {optional: true}, "custom_id": {optional: true},
		"verify_time": {optional: true}, "providers": {optional: true}},
	reflect.TypeFor[nakama.Group](): {"id": {format: emptyIfZeroID},
		"creator_id": {format: emptyIfZeroID}},
	reflect.TypeFor[nakama.StorageObjectAck](): {
		"create_time": {omit: true}, "update_time": {omit: true}},
	reflect.TypeFor[nakama.LeaderboardRecord](): {"display_name": {omit: true},
		"username": {nullable: true}, "expiry_time": {nullable: true}},
	reflect.TypeFor[nakama.ValidatedPurchase]():     purchaseRules,
	reflect.TypeFor[nakama.ValidatedSubscription](): purchaseRules,
	reflect.TypeFor[nakama.Match](): {"label": {nullable: true},
		"tick_rate":    {optional: true, luaOnly: true},
		"handler_name": {optional: true, luaOnly: true}},
	reflect.TypeFor[nakama.Tournament](): {
		"authoritative": {luaOnly: true}, "end_time": {nullable: true},
		"next_reset": {optional: true}, "prev_reset": {optional: true},
		"sort_order": {format: func(v reflect.Value) any { return sortOrderValue(v.Int()) }},
		"operator":   {format: func(v reflect.Value) any { return operatorNames[v.Int()-1] }}},
}

func emptyIfZeroID(v reflect.Value) any {
	return strings.TrimPrefix(v.String(), "00000000-0000-0000-0000-000000000000")
}

// sortOrderValue returns a sort order's number, which Lua gets as a string.
func sortOrderValue(n int64) any { return ByLanguage{fmt.Sprint(n), n} }

var operatorNames = [...]string{leaderboard.Best: "best", leaderboard.Set: "set",
	leaderboard.Incr: "increment", leaderboard.Decr: "decrement"}

// These functions convert objects to the form that scripts receive.
var (
	StorageObject = via(nakama.NewStorageObject)
	Tournament    = via(nakama.NewTournament)

	groupRecord          = via(nakama.NewGroup)
	userGroupRecord      = via(nakama.NewUserGroup)
	matchRecord          = via(nakama.NewMatch)
	partyFields          = via(nakama.NewParty)
	notificationFields   = via(nakama.NewNotification)
	userRecord           = converter[nakama.User]()
	accountFields        = converter[nakama.Account]()
	friendRecord         = converter[nakama.Friend]()
	friendOfFriendRecord = converter[nakama.FriendOfFriend]()
	groupUserRecord      = converter[nakama.GroupUser]()
	ackRecord            = converter[nakama.StorageObjectAck]()
	scoreFields          = converter[nakama.LeaderboardRecord]()
	messageFields        = converter[nakama.ChannelMessage]()
)

// set replaces the value of an existing field.
func (r Record) set(name string, v any) Record {
	r[slices.IndexFunc(r, func(f Field) bool { return f.Name == name })].Value = v
	return r
}

// camelCase converts the record's field names to camelCase. A few script functions return such
// names even in Lua.
func (r Record) camelCase() Record {
	for i := range r {
		r[i].Name = nakama.CamelCase(r[i].Name)
	}
	return r
}

func ackList(objects []storage.Object, acks []storage.Ack) (out []any) {
	for i := range acks {
		out = append(out, ackRecord(new(nakama.NewStorageObjectAck(&objects[i], &acks[i]))))
	}
	return out
}

// partyRecord converts a party for scripts. It adds the fields match_id and maxSize, which are the
// names that Nakama's Lua runtime uses for party_id and max_size.
func (c Call) partyRecord(e *directory.Entry) Record {
	if c.JavaScript {
		return partyFields(e)
	}
	return append(partyFields(e), Field{"match_id", nakama.PartyID(e.ID)}, Field{"maxSize", e.Size})
}

func listedNotification(n *notification.Notification) Record {
	return notificationFields(n).camelCase()
}

func (c Call) notificationRecord(n *notification.Kept) Record {
	r := append(notificationFields(&n.Notification), Field{"user_id", alias.IDText(n.User)}).
		set("content", JSON(n.Content)).set("sender_id", nilIfZero(alias.IDText(n.Sender)))
	if c.JavaScript {
		r = append(r, Field{"sender", alias.IDText(n.Sender)})
	}
	return r
}

func messageRecord(key string, m *chat.Message) Record {
	return messageFields(nakama.NewListedMessage(key, m)).camelCase()
}

var ackFields = []string{
	"channel_id", "code", "create_time", "message_id", "persistent", "update_time", "username"}

func messageAck(key string, m *chat.Message, persistent bool) Record {
	r := messageFields(nakama.NewChannelMessage(key, m)).set("persistent", persistent)
	r = slices.DeleteFunc(r, func(f Field) bool { return !slices.Contains(ackFields, f.Name) })
	return r.camelCase()
}

// Leaderboard converts a leaderboard's definition to the table that scripts receive. The REST API
// has no equivalent.
func Leaderboard(b *backend.Board) Record {
	order := int64(1)
	if b.Sort == leaderboard.Ascending {
		order = 0
	}
	var previous any
	if b.End != 0 {
		previous = b.PreviousReset()
	}
	return Record{{"authoritative", b.Authoritative},
		{"create_time", nilIfZero(b.Created)}, {"id", b.Name},
		{"metadata", JSON(alias.Object(cmp.Or(b.Metadata, "{}")))},
		{"next_reset", nilIfZero(b.End)}, {"operator", operatorNames[b.Operator]},
		{"prev_reset", previous}, {"sort_order", sortOrderValue(order)}}
}

// MatchmakerEntries converts a matchmaker ticket to the tables that scripts receive, one per player
// on the ticket.
func MatchmakerEntries(e *matchmaker.Entrant) (out []any) {
	properties, _ := matchmaker.Properties(e.Properties) // validated when the ticket was added
	var partyID any
	if e.Party != (grid.ID{}) {
		partyID = nakama.PartyID(e.Party)
	}
	for _, m := range e.Members {
		player := Record{{"node", match.Node},
			{"session_id", alias.IDText(alias.OfSession(m.Session))},
			{"user_id", alias.IDText(m.User)}, {"username", m.Username}}
		out = append(out, Record{{"party_id", partyID}, {"presence", player},
			{"properties", NewDictionary(properties)}, {"ticket", e.Ticket.String()}})
	}
	return out
}
