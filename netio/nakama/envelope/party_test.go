package envelope

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// vector loads a frame from the binary protocol's golden test vectors.
func vector(t *testing.T, name string) wire.Frame {
	t.Helper()
	text, err := os.ReadFile("../../wire/testdata/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	var v struct{ Hex string }
	if err := json.Unmarshal(text, &v); err != nil {
		t.Fatal(err)
	}
	b, err := hex.DecodeString(v.Hex)
	if err != nil {
		t.Fatal(err)
	}
	f, _, err := wire.Next(b, wire.FrameBytesMax)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// TestPartyPushes: party pushes have the format that SDKs expect.
func TestPartyPushes(t *testing.T) {
	const id = `"party_id":"9a000000-0000-0000-0000-000000000001.nakama1"`
	for name, want := range map[string]string{
		"party_led": `{"party_leader":{` + id + `,"presence":{"user_id":"$","username":""}}}`,
		"party_asked": `{"party_join_request":{` + id +
			`,"presences":[{"user_id":"$","username":"Bob","display_name":"Bøb"}]}}`,
		"party_updated":       `{"party_update":{` + id + `,"label":"größe","open":true}}`,
		"party_ended":         `{"party_close":{` + id + `}}`,
		"party_ended_removed": `{"party_close":{` + id + `}}`,
	} {
		got := string(JSON.AppendPush(nil, vector(t, name)))
		// Mask the ids, which depend on how the vectors were generated.
		if from := strings.Index(got, `"user_id":"`); from > 0 {
			to := strings.Index(got, `","username"`)
			got = got[:from] + `"user_id":"$` + got[to:]
		}
		if got != want {
			t.Errorf("%s\ngot  %s\nwant %s", name, got, want)
		}
	}
	declined := vector(t, "party_ended")
	declined.Body[len(declined.Body)-1] = byte(party.Declined)
	if got := JSON.AppendPush(nil, declined); len(got) > 0 {
		t.Errorf("who is declined reads %s, which SDKs take for the end of a party", got)
	}
}

// entered returns the push that confirms that the session has joined a party's stream.
func entered(id grid.ID) wire.Frame {
	b := grid.AppendStream(pack.AppendArray(nil, 2), party.Key(id))
	return wire.Frame{Kind: presence.KindEntered, Body: pack.AppendUint(b, 1)}
}

// TestPartyJoin checks that a join is answered only once the session is on the party's stream, so that the client can
// then send data. A request to join a closed party, or a repeated join, is answered immediately.
func TestPartyJoin(t *testing.T) {
	id := grid.ID{15: 1}
	const join = `{"cid":"1","party_join":{"party_id":"00000000-0000-0000-0000-000000000001.x"}}`
	in := func(is bool) []byte { return pack.AppendBool(pack.AppendArray(nil, 1), is) }
	var s Socket
	answer := func(is bool) string {
		f := ask(t, &s, join)
		f.Flags, f.Body = wire.Reply, in(is)
		return string(s.AppendFrame(nil, f))
	}
	const done = `{"cid":"1"}`
	if got := answer(false); got != done {
		t.Errorf("who has to ask is answered %q", got)
	}
	again := ask(t, &s, join)
	again.Flags, again.Body = wire.Reply, pack.AppendBool(pack.AppendBool(pack.AppendArray(nil, 2), false), true)
	const duplicate = `{"cid":"1","error":{"code":3,"message":"Error joining party: party join request duplicate"}}`
	if got := string(s.AppendFrame(nil, again)); got != duplicate {
		t.Errorf("who has asked before is answered %q", got)
	}
	if got := answer(true); got != "" {
		t.Errorf("who is not there yet is answered %q", got)
	}
	if got := s.AppendFrame(nil, entered(id)); len(got) > 0 {
		t.Errorf("the push is %s", got)
	}
	next, _, err := wire.Next(s.AppendNext(nil), wire.FrameBytesMax)
	next.Flags = wire.Reply
	if got := s.AppendFrame(nil, next); err != nil || string(got) != done {
		t.Errorf("who is there is answered %q, %v", got, err)
	}
	s.streams.put(joined{key: party.Key(id)})
	if got := answer(true); got != done {
		t.Errorf("who was there is answered %q", got)
	}
}

// TestPartyErrors: party errors use Nakama's wording.
func TestPartyErrors(t *testing.T) {
	const id = `"party_id":"00000000-0000-0000-0000-000000000001.x"`
	const target = id + `,"presence":{"user_id":"","session_id":"00000000-0000-0000-0000-000000000002"}`
	for _, x := range []struct {
		text string
		code fault.Code
		want string
	}{
		{`"party_join":{` + id + `}`, fault.ResourceExhausted, "Error joining party: party full"},
		{`"party_accept":{` + target + `}`, fault.FailedPrecondition,
			"Error accepting party join request: party join request not found"},
		{`"party_promote":{` + target + `}`, fault.FailedPrecondition,
			"Error promoting new party leader: party member not found"},
		{`"party_close":{` + id + `}`, fault.NotFound, "Error closing party: party not found"},
		{`"party_data_send":{` + id + `,"op_code":"1"}`, fault.PermissionDenied,
			"Error sending party data: party member not found"},
		{`"party_create":{"max_size":257}`, fault.Unimplemented, "Invalid party max size, must be 1-256"},
		{`"party_join":{"party_id":"abc"}`, fault.Unimplemented, "Invalid party ID"},
		{`"party_remove":{` + id + `}`, fault.Unimplemented, "Invalid presence"},
		{`"party_promote":{` + id + `,"presence":{"session_id":"1b0c0e32-5a5e-4a4e-9c43-0a0a0a0a0a0a"}}`,
			fault.FailedPrecondition, "Error promoting new party leader: party member not found"},
	} {
		var s Socket
		got := s.AppendFrame(nil, refused(ask(t, &s, `{`+x.text+`}`), fault.New(x.code, "no")))
		if want := `{"error":{"code":3,"message":"` + x.want + `"}}`; string(got) != want {
			t.Errorf("%s\ngot  %s\nwant %s", x.text, got, want)
		}
	}
}
