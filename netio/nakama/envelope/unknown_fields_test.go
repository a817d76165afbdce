package envelope

import (
	"bytes"
	"maps"
	"reflect"
	"slices"
	"testing"

	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/wire"
)

// TestKnown checks that each message has the same fields as in Nakama.
func TestKnown(t *testing.T) {
	theirs := realtime(t)
	for name, fields := range known {
		want := theirs.Fields("Envelope", name)
		slices.Sort(want)
		if got := slices.Sorted(maps.Keys(fields)); !slices.Equal(got, want) {
			t.Errorf("%s has the fields %q, want %q", name, got, want)
		}
	}
}

// TestUnknownField: a misspelt field rejects the message. camelCase and escaped names are accepted.
func TestUnknownField(t *testing.T) {
	for text, field := range map[string]string{
		`{"party_create":{"opne":true,"max_size":4}}`:                  `opne`,
		`{"match_create":{"":{"name":"x"}}}`:                           ``,
		`{"status_update":{"Status":"x"}}`:                             `Status`,
		`{"match_data_send":{"match_id":"x","opcode":1}}`:              `opcode`,
		`{"channel_join":{"type":1,"t\u0061rget":"hall"}}`:             "-",
		`{"status_follow":{"userIds":[]}}`:                             "-",
		`{"party_accept":{"party_id":"","presence":{"avatar":"new"}}}`: "-",
	} {
		var s Socket
		f := ask(t, &s, text)
		want := ""
		if field != "-" {
			want = `has no field \"` + field + `\"`
		}
		f.Flags = wire.Reply
		if got := s.AppendFrame(nil, f); want != "" && !bytes.Contains(got, []byte(want)) ||
			want == "" && bytes.Contains(got, []byte("no field")) {
			t.Errorf("%s is answered with %s, want %q", text, got, want)
		}
	}
}

// TestHooksSeeEveryField checks that each message has the fields that hooks derive from grid/nakama. A before hook
// would drop any other field.
func TestHooksSeeEveryField(t *testing.T) {
	declared := make(map[string]map[string]bool)
	for name, m := range api.Messages {
		fields := make(map[string]bool)
		for _, f := range api.FieldsOf(reflect.TypeOf(m)) {
			fields[f.Name] = true
		}
		declared[string(appendSnake(nil, []byte(name))[1:])] = fields
	}
	if !reflect.DeepEqual(declared, known) {
		t.Errorf("grid/nakama declares\n%v\nbut the socket accepts\n%v", declared, known)
	}
}
