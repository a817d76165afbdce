package route

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/wallet"
)

type sample struct {
	Page
	Name    string           `json:"name" audit:"target"`
	User    ID               `json:"user,omitzero" audit:"target"`
	Score   int64            `json:"score,string,omitempty" audit:"detail"`
	Open    *bool            `json:"open,omitempty"`
	Amounts map[string]Int64 `json:"amounts,omitempty"`
}

func echo(method string) Typed[sample, sample] {
	return New(Spec{Pattern: method + " /x", Scope: BoardsWrite, Changes: true},
		func(_ *Call, q *sample) (sample, error) { return *q, nil })
}

// trail is a Recorder that keeps its entries in memory.
type trail struct {
	entries []string
	class   audit.Class // of the latest entry
	broken  error
}

func (l *trail) Begin(_ context.Context, class audit.Class, e audit.Entry) error {
	l.End(class, e)
	return l.broken
}

func (l *trail) End(class audit.Class, e audit.Entry) {
	l.class = class
	l.entries = append(l.entries, e.Result+" "+e.Target+" "+e.Details)
}

func serve(l *trail, role Role, method, query, body string) (any, error) {
	c := &Call{Recorder: l, Actor: Actor{Kind: ByPassword, Scopes: role.Scopes()},
		Request: &http.Request{URL: &url.URL{RawQuery: query}, Body: io.NopCloser(strings.NewReader(body))}}
	reply, err := echo(method).Serve(c)
	c.Finish(err)
	return reply, err
}

func TestRequestsArriveExactly(t *testing.T) {
	for _, name := range []string{"null", "12", `../"a"&b=%`, "<é>\x00"} {
		for _, method := range []string{"GET", "POST"} {
			q := sample{Page{7, "c"}, name, ID{1}, math.MaxInt64, new(false), map[string]Int64{"gold": 1<<53 + 1}}
			path, body, _ := echo(method).Encode(&q)
			got, err := serve(&trail{}, Admin, method, strings.TrimPrefix(path, "/x?"), string(body))
			if !reflect.DeepEqual(got, q) {
				t.Errorf("%s %s: got %v, %v", path, body, got, err)
			}
		}
	}
}

func TestReadsCannotEvictChanges(t *testing.T) {
	l := &trail{}
	c := &Call{Recorder: l, Actor: Actor{Kind: ByPassword, Scopes: Viewer.Scopes()}, Request: &http.Request{}}
	c.Finish(c.AllowRequest(&grid.Op{Name: "wallet.get", Scope: "wallets.read"}, &wallet.GetRequest{}))
	if l.class == audit.Changes || l.class == audit.Backend {
		t.Errorf("a read is recorded in class %d", l.class)
	}
}

func TestInvalidRequests(t *testing.T) {
	for request, want := range map[string]string{
		`GET `:                        "name is required",
		`GET name=a&name=b`:           "once",
		`GET name=a&nam=b`:            "unknown parameter",
		`GET name=a&limit=101`:        "limit must be",
		`GET name=a&user=1`:           "value for user",
		`POST {"name": "a"} {}`:       "not valid JSON",
		`POST {"name": 1}`:            "name cannot be a JSON number",
		`POST {"name": "a", "b": 1}`:  "unknown field",
		`POST {"score": 5}`:           "score: a 64-bit number must be a JSON string",
		`POST {"score": "x"}`:         `score cannot be "x"`,
		`POST {"amounts": {"a": ""}}`: "64-bit",
	} {
		method, text, _ := strings.Cut(request, " ")
		_, err := serve(&trail{}, Admin, method, text, text)
		if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", request, err, want)
		}
	}
}

func TestEntryPrecedesChange(t *testing.T) {
	for _, c := range []struct {
		role   Role
		broken error
		want   string
	}{
		{Support, nil, "true [unknown a score=1 ok a score=1]"},
		{Support, io.EOF, "false [unknown a score=1 failed a score=1]"},
		{Viewer, nil, "false [refused a score=1]"},
	} {
		l := &trail{broken: c.broken}
		reply, _ := serve(l, c.role, "POST", "", `{"name": "a", "score": "1", "open": true}`)
		if got := fmt.Sprint(reply != nil, l.entries); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestTextCannotPoseAsDetails(t *testing.T) {
	c, spaces := &Call{}, strings.Repeat(" ", detailRunesMax)
	c.Detail("name", new("a player=bob"))
	c.Detail("reason", spaces+"cut")
	if want := `name="a player=bob" reason="` + spaces + `"`; c.entry.Details != want {
		t.Errorf("got %s, want %s", c.entry.Details, want)
	}
}

func TestNilsBecomeEmpty(t *testing.T) {
	type item struct{ Tags []string }
	shared := []item{{}}
	reply := struct {
		item
		Items []item
		Map   map[string]int
	}{Items: shared}
	replaceNils(reflect.ValueOf(&reply).Elem())
	if got := textOf(reply); got != `{"Tags":[],"Items":[{"Tags":[]}],"Map":{}}` || shared[0].Tags != nil {
		t.Errorf("got %s from %#v", got, shared)
	}
}

func TestCSVHasNoFormulas(t *testing.T) {
	w := httptest.NewRecorder()
	table := (&Call{Writer: w}).CSV("a.csv")
	table.Row("=1+1", " @a", "\t-a", "a;+b", "a\n=b", `a,"b"`, "a=b", "-5", "9007199254740993")
	table.Flush()
	want := []string{"'=1+1", " '@a", "\t'-a", "a;'+b", "a\n'=b", `a,"b"`, "a=b", "-5", "'9007199254740993"}
	if got, err := csv.NewReader(w.Body).Read(); !slices.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}
}

func FuzzRequest(f *testing.F) {
	f.Add(`{"name": "a", "score": "1"}`)
	f.Add(`name=a&open=true`)
	f.Add("\x91\x92\xa1a\xc4\x01b")
	f.Fuzz(func(t *testing.T, text string) {
		of := reflect.StructField{Type: reflect.TypeFor[wallet.UpdateRequest]()}
		new(Call).describeArray(pack.NewCursor([]byte(text)), 3, of, 0)
		for _, method := range []string{"GET", "POST"} {
			_, err := serve(&trail{}, Admin, method, text, text)
			if err != nil && fault.CodeOf(err) != fault.InvalidArgument {
				t.Error(err)
			}
		}
	})
}
