package main

// A field's sdk tag marks it as required, as JSON or as a 64-bit number. These tables have the
// rarer hints. A key is the name of a struct, a dot, and the name of its field.

// random is the default of an id that makes a request safe to resend.
const random = "random"

// defaults lists the values of omitted fields, where the server rejects the zero value or it would
// surprise. A field with a default is not required.
var defaults = map[string]string{
	"leaderboard.PageRequest.rank":    "1",
	"leaderboard.PageRequest.limit":   "10",
	"leaderboard.AroundRequest.limit": "10",
	"presence.ListRequest.limit":      "100",
	"chat.HistoryRequest.limit":       "100",
	"storage.written.read":            "owner",
	"storage.written.write":           "owner",
	"group.CreateRequest.id":          random,
	"hosted.CreateRequest.nonce":      random,
	"party.SettingsRequest.size":      "4",
	"custom.Request.id":               random,
	"matchmaker.Ticket.min":           "2",
	"matchmaker.Ticket.max":           "2",
	"matchmaker.PartyRequest.min":     "2",
	"matchmaker.PartyRequest.max":     "2",
}

// types lists the fields that the SDKs present in a friendlier form than the wire has. Each form is
// an entry of scalars, and a method of the SDKs' readers or writers.
var types = map[string]string{
	"wallet.GetReply.amounts":            "amounts",
	"chat.Message.content":               "content",
	"session.TrackRequest.status":        "status",
	"custom.Request.properties":          "pairs",
	"authoritative.JoinRequest.metadata": "map",
}

// unordered lists the operations that have an effect, but need not wait for earlier ones.
var unordered = []string{"function.call", "chat.signal", "match.send", "match.play",
	"event.publish"}

// typeNames lists the structs and enums whose derived names would be unclear or taken. An enum is
// identified by its words.
var typeNames = map[string]string{
	"party.Party":                            "PartyState",
	"custom.Request":                         "EventRequest",
	"none,owner,all":                         "Permission",
	"descending,ascending":                   "SortOrder",
	"best,set,incr,decr":                     "ScoreOperator",
	"friend,sent,received,blocked":           "FriendState",
	"superadmin,admin,member":                "GroupRank",
	"superadmin,admin,member,request,banned": "GroupState",
	"ended,removed,declined":                 "PartyEnding",
}

// scalar describes a type that is neither a struct, a list nor an enum.
type scalar struct {
	ts, tsZero string
	cs, csZero string
	// parts is set if one value on the wire becomes several properties.
	parts []part
}

type part struct{ name, ts, cs, tsZero, description string }

const zeroID = `"00000000-0000-0000-0000-000000000000"`

var scalars = map[string]scalar{
	"bool":    {"boolean", "false", "bool", "false", nil},
	"number":  {"number", "0", "long", "0", nil},
	"int64":   {"Int64", "0", "long", "0", nil},
	"string":  {"string", `""`, "string", `""`, nil},
	"json":    {"Json", `""`, "string", `""`, nil},
	"empty":   {"object", "{}", "object", "null", nil},
	"bytes":   {"Uint8Array", "new Uint8Array()", "byte[]", "Array.Empty<byte>()", nil},
	"id":      {"string", zeroID, "Guid", "Guid.Empty", nil},
	"party":   {"string", zeroID, "Guid", "Guid.Empty", nil},
	"session": {"string", `""`, "ulong", "0", nil},
	"stream":  {"StreamId", "", "StreamId", "default", nil},
	"amounts": {"Record<string, Int64>", "{}", "IReadOnlyDictionary<string, long>", "null!", nil},
	"map":     {"Record<string, string>", "{}", "IReadOnlyDictionary<string, string>", "null", nil},
	"pairs":   {"Record<string, string>", "{}", "IReadOnlyDictionary<string, string>", "null", nil},
	"names": {parts: []part{
		{"username", "string", "string", `""`, "the unique name; empty for a backend"},
		{"display_name", "string", "string", `""`, "optional and not unique"}}},
	"content": {parts: []part{
		{"content", "string", "string", `""`, "empty for a removed message and for a note"},
		{"removed", "boolean", "bool", "false", ""},
		{"note", "Note | null", "Note?", "null", "in a group, what happened to the sender"}}},
	"status": {parts: []part{
		{"status", "string", "string", `""`, "game-defined text that the other members see"},
		{"hidden", "boolean", "bool", "false", "receive pushes without appearing as a member"}}},
}

// gdScalars has the GDScript type of each scalar, and its zero value.
var gdScalars = map[string]struct{ kind, zero string }{
	"bool":    {"bool", "false"},
	"number":  {"int", "0"},
	"int64":   {"int", "0"},
	"string":  {"String", `""`},
	"json":    {"Variant", `""`},
	"bytes":   {"PackedByteArray", "PackedByteArray()"},
	"id":      {"String", `""`},
	"party":   {"String", `""`},
	"session": {"String", `""`},
	"stream":  {"String", `""`},
	"amounts": {"Dictionary[String, int]", "{}"},
	"map":     {"Dictionary", "{}"},
	"pairs":   {"Dictionary", "{}"},
}

// These tables rename what GDScript or Godot's base classes have taken.
var (
	gdFields = map[string]string{"match": "match_id", "in": "is_in", "min": "minimum",
		"max": "maximum"}
	gdMethods = map[string]string{"get": "fetch", "call": "invoke", "signal": "send_signal"}
	gdClasses = map[string]string{"Notification": "PlayerNotification", "Session": "SessionInfo"}
	// Since "match" and "notification" are taken, all countable features are plural.
	gdFeatures = map[string]string{"board": "boards", "tournament": "tournaments",
		"session": "sessions", "account": "accounts", "profile": "profiles", "wallet": "wallets",
		"notification": "notifications", "friend": "friends", "group": "groups",
		"match": "matches", "party": "parties", "function": "functions", "event": "events",
		"turn": "turns", "report": "reports"}
)
