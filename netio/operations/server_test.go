package operations

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// world is a test fixture with three players, each with a session. Ann leads a closed party, which the other two have
// asked to join.
type world struct {
	testing.TB
	*Server
	names *strings.Replacer
}

func newWorld(t testing.TB) *world {
	shards := slottest.New()
	calls := shards.Client()
	s, err := New(calls, nil)
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(s, err)
	id := grid.ID{15: 7}
	names := []string{"$id", `"` + id.String() + `"`, "@id", id.String()}
	for _, name := range []string{"ann", "bob", "eve"} {
		r := account.Registration{Provider: account.Custom, ID: "custom-" + name,
			Name: name}
		x, _, err := (&account.Client{Calls: calls}).Login(t.Context(), r, true)
		must(x, err)
		c := grid.Caller{User: x.User, Origin: shards.Origin(), Conn: 1}
		in := pack.NewCursor(shards.Command(t, grid.SlotOf(c.User[:]), session.KindOpen,
			&session.OpenRequest{User: c.User, Origin: c.Origin, Conn: c.Conn}))
		opened, err := session.DecodeOpenReply(&in)
		must(opened, err)
		if c.Session = opened.Session; name == "ann" {
			must(call.Do(t.Context(), calls, c, party.Create,
				&party.SettingsRequest{Party: id, Size: 4}))
		} else {
			must(call.Do(t.Context(), calls, c, party.Join, &party.Request{Party: id}))
		}
		names = append(names, "$"+name, `"`+x.User.String()+`"`, "@"+name, x.User.String(),
			"#"+name, `"`+alias.OfSession(c.Session).String()+`"`)
	}
	return &world{t, s, strings.NewReplacer(names...)}
}

// ask calls an operation and returns its JSON reply, or the code and message of its error.
func (w *world) ask(name, body, key string) string {
	reply, err := w.Call(w.Context(), name, []byte(w.names.Replace(body)), key)
	if err != nil {
		return fmt.Sprintf("%v: %s", fault.CodeOf(err), fault.Of(err).Message)
	}
	return string(reply)
}

// TestCalls runs the calls in testdata/calls.txt and checks their replies.
func TestCalls(t *testing.T) {
	w := newWorld(t)
	text, err := os.ReadFile("testdata/calls.txt")
	if err != nil {
		t.Fatal(err)
	}
	d := documentOf(w)
	for line := range strings.Lines(string(text)) {
		request, wanted, is := strings.Cut(strings.TrimSpace(line), " => ")
		if !is {
			continue
		}
		name, body, _ := strings.Cut(request, " ")
		name, key, _ := strings.Cut(name, "/")
		got := w.ask(name, body, key)
		if !strings.Contains(got, w.names.Replace(wanted)) {
			t.Errorf("%s\ngot  %s\nwant %s", request, got, w.names.Replace(wanted))
		} else if got[0] == '{' {
			conform(t, name, d.reply(name), treeOf(t, got))
			conform(t, name, d.request(name), treeOf(t, w.names.Replace(body)))
		}
	}
}

func TestPages(t *testing.T) {
	w := newWorld(t)
	w.ask("wallet.update", `{"changes":[{"user":$ann,"amounts":{"a":1}},{"user":$ann,"amounts":{"b":1}}]}`, "")
	cursor, pages := json.RawMessage(`""`), 0
	for ; string(cursor) != "null" && pages < 5; pages++ {
		var page struct{ Next json.RawMessage }
		got := w.ask("wallet.ledger", `{"user":$ann,"limit":1,"cursor":`+string(cursor)+`}`, "")
		if err := json.Unmarshal([]byte(got), &page); err != nil {
			t.Fatal(got)
		}
		cursor = page.Next
	}
	if pages != 2 {
		t.Errorf("%d pages of two entries", pages)
	}
}

func TestLongKeyAndBadBytes(t *testing.T) {
	w := newWorld(t)
	long := strings.Repeat("k", KeyBytesMax+1)
	if got := w.ask("board.create", `{"board":"b"}`, long); !strings.Contains(got, "256") {
		t.Error(got)
	}
	if got := w.ask("board.create", "{\"board\":\"\xff\"}", ""); !strings.Contains(got, "not UTF-8") {
		t.Error(got)
	}
}

// FuzzCall checks that no input causes an internal error and that replies are JSON.
func FuzzCall(f *testing.F) {
	f.Add("storage.write", []byte(`{"objects":[{"collection":"c","key":"k","value":"{}","read":"all"}]}`))
	f.Add("bundle.write", []byte(`{"writes":[{"wallet.update":{"changes":[{"amounts":{"a":1}}]}},null]}`))
	f.Add("presence.list", []byte(`{"stream":"direct:a:b","after":"x"}`))
	f.Add("board.create", []byte(`{"board":"b","keep_seconds":1e3,"sort":1}`))
	s := newWorld(f).Server
	f.Fuzz(func(t *testing.T, name string, body []byte) {
		reply, err := s.Call(t.Context(), name, bytes.Clone(body), "")
		if fault.CodeOf(err) == fault.Internal || err == nil && !json.Valid(reply) {
			t.Errorf("%s, %v", reply, err)
		}
	})
}
