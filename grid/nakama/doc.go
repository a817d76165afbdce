// Package nakama defines Nakama's API once, independent of transport and script language.
//
// Methods is the table of API calls. Each has a request struct, a reply struct and a handler that
// calls the grid's operations. REST and gRPC (netio/nakama) and hooks (grid/script/hook) are
// derived from the table. Each of Nakama's objects has one struct and one conversion from the
// grid's type, such as Group and NewGroup. Conversions do no I/O.
//
// # Request structs
//
// A field is named by its json tag. It is a string, bool, int or int64, a pointer to one of these
// if the handler must distinguish zero from absent, a []string, a map[string]string, JSON, Object,
// an Enum, a struct or a slice of structs. Maps and structs must be in the body. Use int64 only for
// Nakama's 64-bit fields, which hooks receive as strings. These tags have a special meaning:
//
//   - json:"-" hides a field from clients and scripts.
//   - query:"blank" treats an empty query parameter as absent.
//   - query:"only" keeps a field in the query, although the body has all others.
//   - hook:"only" marks a body field that hooks receive but that is not decoded for the handler.
//   - text:"credential" marks a string in the body that proves an identity or a purchase. It must
//     not contain U+FFFD.
//
// # Reply structs
//
// Replies follow encoding/json's rules. A field has a json tag and is a string, bool, int, int64,
// float64, time.Time, map[string]string, JSON, Enum or struct, or a pointer to or slice of these.
// Tag an int64 with ",string", because Nakama sends 64-bit integers as strings, and use
// ",omitempty" or ",omitzero" where Nakama omits a zero value. After hooks receive the same values
// as clients. Script functions return integers as numbers, times as Unix seconds and JSON decoded.
//
// # Protobuf tags
//
// For gRPC, every field of a request or reply has a pb tag. Package netio/nakama/protobuf describes
// the encoding, and the server refuses to start if a tag is missing or invalid.
//
//   - pb:"3" gives the field's number in the protobuf message.
//   - pb:"3,value" selects a wrapper such as BoolValue. A pointer to a scalar needs it.
//   - pb:"-" omits the field from gRPC. A slice of numbers or bools needs it.
//   - pb:"limit=2,cursor=4" on an embedded struct renumbers that struct's fields.
//
// # Differences from Nakama
//
//   - Accounts, profiles and wallets are shared with the binary protocol. Without record tables,
//     UpdateAccount can change only the username and the display name.
//   - A player is online while visible on their own status stream.
//   - Profile fields that are too long, and all invalid cursors, are rejected with InvalidArgument.
//   - Scores may be negative. A score submitted over the binary protocol wins ties and counts as
//     written once (see package leaderboard).
//   - A request names at most friend.UsersMax friends, group.UsersMax group members or
//     storage.ChangedObjectsMax objects.
//   - In single-session mode, a login also closes the player's existing sockets.
//
// # Concurrency and errors
//
// A Service and the Methods are safe for concurrent use. A Call belongs to one goroutine. Errors
// are *fault.Error values with Nakama's codes and messages.
package nakama
