package nakama

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	sessions "github.com/thronggrid/throng/grid/session"
)

// session opens a session of a player, as a socket does.
func (l *league) session(name string) grid.Caller {
	l.Helper()
	c := grid.Caller{User: grid.UserID("custom", "custom-"+name),
		Origin: l.shards.Origin(), Conn: 1}
	open := &sessions.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}
	in := pack.NewCursor(l.shards.Command(l, grid.SlotOf(c.User[:]), sessions.KindOpen, open))
	opened, err := sessions.DecodeOpenReply(&in)
	if err != nil {
		l.Fatal(err)
	}
	c.Session = opened.Session
	return c
}

// TestListsToJoin checks that party and match lists equal the responses recorded from Nakama.
func TestListsToJoin(t *testing.T) {
	l := newLeague(t)
	ann := l.session("ann")
	for i, s := range []party.Settings{
		{Open: true, Size: 4, Label: `{"map":"cave"}`}, {Label: `{"map":"hill"}`},
		{Open: true, Hidden: true}, {Size: 2},
	} {
		r := &party.SettingsRequest{Party: grid.ID{15: byte(i)}, Settings: s}
		if _, err := call.Do(t.Context(), l.calls, ann, party.Create, r); err != nil {
			t.Fatal(err)
		}
	}
	one := func(i int) string { return fmt.Sprintf("00000000-0000-0000-0000-00000000000%d", i) }
	cave := object{"party_id": one(0) + ".nakama1", "open": true, "max_size": 4, "label": `{"map":"cave"}`}
	hill := object{"party_id": one(1) + ".nakama1", "label": `{"map":"hill"}`}
	plain := object{"party_id": one(3) + ".nakama1", "max_size": 2, "label": "{}"}
	parties := func(all ...any) object { return object{"parties": all} }
	l.as("bob", "GET /v2/party", "")(200, parties(cave, hill, plain))
	l.as("bob", "GET /v2/party?limit=10&query=%2Blabel.map:cave", "")(200, parties(cave))
	l.as("bob", "GET /v2/party?open=false", "")(200, parties(hill, plain))
	l.as("bob", "GET /v2/party?query=%2Blabel.map:sea", "")(200, object{})
	l.as("bob", "GET /v2/party?query=%2Blabel.map:cave+AND+(x)", "")(200, parties(cave)) // text, as on Nakama
	first := l.ask("GET /v2/party?limit=2", "", "Authorization", "Bearer "+l.tokens["bob"])
	l.as("bob", "GET /v2/party?cursor="+textOf(t, first, "cursor"), "")(200, parties(plain))

	enter := &sessions.TrackRequest{Key: string(grid.AppendKey(nil, grid.StreamMatch, make([]byte, 16)))}
	if _, err := call.Do(t.Context(), l.calls, ann, sessions.Enter, enter); err != nil {
		t.Fatal(err)
	}
	matches := object{"matches": []any{object{"match_id": one(0) + ".", "size": 1}}}
	for query, want := range map[string]object{
		"": matches, "limit=100&authoritative=false": matches, "min_size=1&max_size=1": matches, "min_size=2": {},
		"max_size=0": {}, "authoritative=true": {}, "label=x": {}, "query=*": {},
	} {
		l.as("bob", "GET /v2/match?"+query, "")(200, want)
	}
	const limits, flag = "Invalid limit - limit must be between 1 and 100.", "strconv.ParseBool: parsing"
	for line, why := range map[string]string{
		"match?limit=0":                     limits,
		"party?limit=101":                   limits,
		"match?authoritative=false&label=x": "Label filtering is not supported for non-authoritative matches.",
		"match?min_size=3&max_size=2": "Maximum size must be greater than or equal to minimum size " +
			"when both are specified.",
		"match?min_size=-1":         "Minimum size must be 0 or above.",
		"match?max_size=-1":         "Maximum size must be 0 or above.",
		"party?cursor=!":            "Cursor is invalid.",
		"party?cursor=AAAA":         "Cursor is invalid.",
		"party?query=label.map:%22": "the query is wrong at character 11: the quotes are not closed",
		"party?open=perhaps":        `parsing field "open": ` + flag + ` "perhaps": invalid syntax`,
		"match?authoritative=maybe": `parsing field "authoritative": ` + flag + ` "maybe": invalid syntax`,
	} {
		l.as("bob", "GET /v2/"+line, "")(400, failed(3, why))
	}
}
