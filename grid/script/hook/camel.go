package hook

import (
	"context"
	"maps"
	"reflect"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama"
)

// JavaScript hooks receive messages as protobuf JSON with camelCase names, including unset fields.
// Lua hooks receive snake_case names, and unset fields are left out.

// omitted is a default value (shape.zero) that means "leave this field out of the JavaScript
// object".
type omitted struct{}

// alternative marks one of several fields of which a message has only one (a protobuf oneof).
func alternative(s shape) shape {
	s.zero = omitted{}
	return s
}

// unread marks a request field that the server ignores. JavaScript hooks see its zero value, and
// Lua hooks do not see the field.
func unread(s shape) shape { return shape{zero: s.zero} }

// camelCase returns a message in JavaScript's form. A message that has no fields becomes null.
func (m members) camelCase(message any) any {
	if len(m) == 0 {
		return nil
	}
	return m.shape().camelCase(message)
}

func (s shape) camelCase(v any) any {
	if v == nil {
		return s.zero
	}
	if s.fields == nil { // a scalar, or a map whose keys the game chose and must not be renamed
		return v
	}
	if all, is := v.([]any); is {
		out := make([]any, len(all))
		for i := range all {
			out[i] = s.camelCase(all[i])
		}
		return out
	}
	out := make(tree, len(s.fields))
	for name, field := range s.fields {
		if value := field.camelCase(as[tree](v)[name]); value != (omitted{}) {
			out[nakama.CamelCase(name)] = value
		}
	}
	return out
}

// userPresence is the shape of every kind of presence. Hooks do not see display names.
var userPresence = members{"user_id": text, "session_id": text, "username": text,
	"persistence": unread(flag), "status": unread(someText)}.shape()

// requestOverrides lists, by request name, the fields of Nakama's requests that cannot be derived
// from the structs in package nakama.
var requestOverrides = map[string]members{
	"Event":         {"external": unread(flag), "timestamp": {check: text.check}},
	"ChannelJoin":   {"hidden": someBool},
	"MatchJoin":     {"match_id": alternative(text), "token": alternative(text)},
	"MatchDataSend": {"presences": listOf(userPresence)},
	"Rpc":           {"http_key": unread(text)},
}

// requestMembers returns the fields of the named request.
func requestMembers(name string, fields []nakama.Field) members {
	m := membersOf(fields)
	maps.Copy(m, requestOverrides[name])
	return m
}

// replyOverrides lists, by reply struct, the fields that hooks see differently from the struct's
// definition, or that the struct does not have.
var replyOverrides = map[reflect.Type]members{
	reflect.TypeFor[nakama.Account](): {"verify_time": someText, "disable_time": someText},
	reflect.TypeFor[nakama.Device]():  {"vars": vars},
	reflect.TypeFor[nakama.Party]():   {"hidden": flag},
	reflect.TypeFor[nakama.LeaderboardRecord](): {
		"username": someText, "display_name": alternative(text)},
}

// replyMembers returns the fields of a reply struct.
func replyMembers(t reflect.Type) members {
	m := members{}
	for _, f := range nakama.FieldsOf(t) {
		m[f.Name] = replyShape(f)
	}
	maps.Copy(m, replyOverrides[t])
	return m
}

// replyEnvelope returns the fields of the envelopes that answer realtime requests.
func replyEnvelope() members {
	m := replyMembers(reflect.TypeFor[nakama.SocketReply]())
	for name, s := range m {
		m[name] = alternative(s)
	}
	m["cid"] = text
	delete(m["channel_message_ack"].fields, "sender_id") // only a pushed message has these two
	delete(m["channel_message_ack"].fields, "content")
	return m
}

func replyShape(f nakama.Field) shape {
	switch reflect.Zero(f.Type).Interface().(type) {
	case nakama.Presence, nakama.ChannelPresence, nakama.StatusPresence:
		return userPresence
	}
	switch t := f.Type; {
	case t.Kind() == reflect.Slice:
		f.Type = t.Elem()
		return listOf(replyShape(f))
	case t.Kind() == reflect.Pointer:
		f.Type = t.Elem()
		return shape{fields: replyShape(f).fields}
	case t.Kind() == reflect.Struct && t != reflect.TypeFor[time.Time]():
		return replyMembers(t).shape()
	case strings.Contains(f.Tag.Get("json"), ",string"):
		return long
	case t.Kind() == reflect.Int64, t.Kind() == reflect.Float64:
		return number
	}
	return shapeOf(f)
}

// inCamelCase wraps the JavaScript hooks in s so that they receive camelCase field names. The
// request that a before hook returns is not converted back, because validation accepts both
// spellings.
func (r *request) inCamelCase(s Script) Script {
	if before := s.Before; s.CamelCaseBefore {
		s.Before = func(ctx context.Context, c *grid.Caller, request any) (any, error) {
			returned, err := before(ctx, c, r.members.camelCase(request))
			if len(r.members) == 0 { // the hook received null, so returning null rejects nothing
				returned = request
			}
			return returned, err
		}
	}
	if after := s.After; s.CamelCaseAfter {
		var fields members
		if r.reply != nil {
			fields = replyMembers(r.reply)
		} else if r.name != "MatchDataSend" { // MatchDataSend has no reply
			fields = replyEnvelope()
		}
		if r.name == "ReadStorageObjects" { // shares its reply struct with ListStorageObjects
			delete(fields, "cursor")
		}
		s.After = func(ctx context.Context, c *grid.Caller, reply, request any) error {
			return after(ctx, c, fields.camelCase(reply), r.members.camelCase(request))
		}
	}
	return s
}
