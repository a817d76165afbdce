package jsonform

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"
)

// preferredNames gives some fields a second, clearer JSON name. The original name, derived from the
// Go field, is part of the released API and remains as a deprecated alias.
// docs/reference/compatibility.md lists the pairs.
var preferredNames = map[string]string{
	"chat.Message.Note":                     "group_event",
	"friend.ChangeRequest.For":              "user",
	"friend.ChangeRequest.Note":             "metadata_only",
	"friend.ListRequest.Among":              "users",
	"friend.OfFriendsReply.All":             "entries",
	"group.CreateRequest.Most":              "max_members",
	"group.Group.Most":                      "max_members",
	"group.PlacesReply.Places":              "memberships",
	"group.RankRequest.Up":                  "promote",
	"group.UpdateRequest.Most":              "max_members",
	"leaderboard.AroundRequest.ExtraBehind": "extra_after",
	"leaderboard.Record.Stamp":              "score_time",
	"matchmaker.Stats.Last":                 "completions",
	"presence.Member.Was":                   "previous_status",
}

// PreferredName returns the JSON name of a field of the struct t.
func PreferredName(t reflect.Type, field reflect.StructField) string {
	return cmp.Or(preferredNames[t.String()+"."+field.Name], nameOf(field))
}

// checkAliases returns an error if a request gives a field different values under its preferred and
// deprecated names. It takes the request in two forms: the decoded struct and the JSON object.
// Values are compared after decoding, so that differences such as a UUID's letter case do not
// matter.
func (f *Form) checkAliases(decoded reflect.Value, request object) *FieldError {
	for _, m := range f.Members {
		if m.AliasOf == "" || request[m.Name] == nil || request[m.AliasOf] == nil {
			continue
		}
		valueOf := func(name string) any {
			v := reflect.New(decoded.FieldByIndex(m.Index).Type()).Elem()
			_ = m.Read(v, request[name]) // the caller has already validated this value
			return v.Interface()
		}
		if !reflect.DeepEqual(valueOf(m.Name), valueOf(m.AliasOf)) {
			return &FieldError{"." + m.AliasOf, fmt.Sprintf(
				"conflicts with its deprecated alias %q: send only %q", m.Name, m.AliasOf)}
		}
	}
	return nil
}

// WithPreferredNames replaces each deprecated field name in a description with the preferred name.
func (f *Form) WithPreferredNames(text string) string {
	for _, m := range f.Members {
		if m.AliasOf != "" {
			text = strings.ReplaceAll(text, "`"+m.Name+"`", "`"+m.AliasOf+"`")
		}
	}
	return text
}
