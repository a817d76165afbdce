package nakama

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"reflect"
	"runtime"
	"strings"
	"testing"

	api "github.com/thronggrid/throng/grid/nakama"
)

const loginLine = "POST /v2/account/authenticate/custom"

// refuses sends a login with an invalid body. It expects status 400 with the given message, and memory use proportional
// to BodyBytesMax.
func refuses(t *testing.T, body, says string, headers ...string) {
	t.Helper()
	w := newWorld(t)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := w.ask(loginLine, body, append(headers, "Authorization", basic(apiKey))...)
	runtime.ReadMemStats(&after)
	message, _ := bodyOf(t, got)["message"].(string)
	if got.Code != http.StatusBadRequest || !strings.Contains(message, says) {
		t.Errorf("%d %s, want 400 that says %q", got.Code, got.Body, says)
	}
	if used := after.TotalAlloc - before.TotalAlloc; used > 64*BodyBytesMax {
		t.Errorf("%d bytes of memory for a body of %d", used, len(body))
	}
}

func TestLargeBody(t *testing.T) {
	refuses(t, `{"id":"`+strings.Repeat("x", 2*BodyBytesMax)+`"}`, "http: request body too large")
}

// TestEndlessBody checks that a body without Content-Length is read only up to the limit.
func TestEndlessBody(t *testing.T) {
	w := newWorld(t)
	r := httptest.NewRequest("POST", "/v2/account/authenticate/custom", endless{})
	r.Header.Set("Authorization", basic(apiKey))
	got := httptest.NewRecorder()
	w.ServeHTTP(got, r)
	want(t, got, http.StatusBadRequest, failed(3, "http: request body too large"))
}

type endless struct{}

func (endless) Read(b []byte) (int, error) { return len(b), nil }

// TestBombs checks that decompression bombs are rejected.
func TestBombs(t *testing.T) {
	zeros := strings.Repeat(" ", 32*BodyBytesMax)
	for way, encoding := range map[string]string{"gzip": "gzip", "zlib": "deflate", "flate": "deflate"} {
		t.Run(way, func(t *testing.T) {
			refuses(t, packed(t, way, zeros), "http: request body too large", "Content-Encoding", encoding)
		})
	}
}

func TestBrokenPacking(t *testing.T) {
	whole := packed(t, "gzip", `{"id":"custom-ann"}`)
	refuses(t, whole[:len(whole)/2], "cannot read the body", "Content-Encoding", "gzip")
	refuses(t, `{"id":"custom-ann"}`, "cannot read the body", "Content-Encoding", "deflate")
}

// TestHalfBody checks the error when the client closes a real connection in the middle of the body.
func TestHalfBody(t *testing.T) {
	server := httptest.NewServer(newWorld(t).Server)
	defer server.Close()
	c, err := net.Dial("tcp", server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	fmt.Fprintf(c, "POST /v2/account/authenticate/custom HTTP/1.1\r\nHost: game\r\nConnection: close\r\n"+
		"Authorization: %s\r\nContent-Length: 100\r\n\r\n{\"id\":", basic(apiKey))
	if err := c.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	answer, err := io.ReadAll(c)
	text := string(answer)
	if err != nil || !strings.HasPrefix(text, "HTTP/1.1 400 ") || !strings.Contains(text, "unexpected EOF") {
		t.Errorf("%q, %v", text, err)
	}
}

func TestHalfJSON(t *testing.T) {
	whole := `{"id":"custom-ann","vars":{"a":"b"},"more":[1]}`
	for i := 1; i < len(whole); i++ {
		refuses(t, whole[:i], "invalid request body")
	}
}

// Like Nakama, the server reads only the first JSON value of a body.
func TestTextAfterJSON(t *testing.T) {
	w := newWorld(t)
	for _, rest := range []string{"\x00", "\n\x00\x00", "\x00\xff\"}", `{"id":""}`, "]"} {
		if got := w.ask(loginLine, `{"id":"custom-}ann"}`+rest, "Authorization", basic(apiKey)); got.Code != 200 {
			t.Errorf("%q: %d %s", rest, got.Code, got.Body)
		}
		refuses(t, `{"id":5}`+rest, "cannot unmarshal number")
	}
	refuses(t, "\x00", "invalid request body")
}

func TestDeepJSON(t *testing.T) {
	deep := strings.Repeat("[", 100_000)
	refuses(t, `{"x":`+deep, "exceeded max depth")
	refuses(t, `{"vars":`+deep, "exceeded max depth")
	refuses(t, deep, "want a JSON object")
	refuses(t, strings.Repeat(`{"a":`, 50_000), "exceeded max depth")
}

// TestManyFields checks that unknown fields do not accumulate in memory.
func TestManyFields(t *testing.T) {
	refuses(t, "{"+strings.Repeat(`"a":1,`, 40_000)+`"id":""}`, "Custom ID is required.")
}

func TestWrongJSON(t *testing.T) {
	for body, says := range map[string]string{
		`null`: "want a JSON object", `[1]`: "want a JSON object", `"id"`: "want a JSON object",
		`{"id":5}`: "cannot unmarshal number", `{"id":"custom-ann","id":"custom-bob"}`: "duplicate field id",
		`{"vars":{"a":{}}}`: "invalid value for string field", `{id:"custom-ann"}`: "invalid character",
	} {
		refuses(t, body, says)
	}
}

// TestText checks that a login ID with invalid Unicode is rejected. Replacing the invalid characters with U+FFFD could
// make two different IDs equal.
func TestText(t *testing.T) {
	refuses(t, "{\"id\":\"custom-\xff\"}", "not valid UTF-8")
	refuses(t, `{"id":"custom-\ud800"}`, "not valid Unicode")
	refuses(t, `{"id":"custom-\ufffd"}`, "not valid Unicode")
	refuses(t, `{"id":"custom-ann","vars":{"\udc00":""}}`, "not valid Unicode")
	w := newWorld(t)
	got := w.ask(loginLine+"?username=%ff", `{"id":"custom-ann"}`, "Authorization", basic(apiKey))
	want(t, got, http.StatusBadRequest, failed(3, `parsing field "username": text is not valid UTF-8`))
	got = w.ask(loginLine+"?username=%zz", `{"id":"custom-ann"}`, "Authorization", basic(apiKey))
	want(t, got, http.StatusBadRequest, failed(3, "*"))
}

// TestLongVars checks that session variables too large for a token are rejected.
func TestLongVars(t *testing.T) {
	refuses(t, `{"id":"custom-ann","vars":{"a":"`+strings.Repeat("x", 5000)+`"}}`, "use less")
}

func TestNumbers(t *testing.T) {
	for text, want := range map[string]int64{
		`0`: 0, `-5`: -5, `"80"`: 80, `80.0`: 80, `8e1`: 80, `"9223372036854775807"`: 1<<63 - 1,
		`-9223372036854775808`: -1 << 63, `9007199254740993`: 1<<53 + 1,
	} {
		if n, err := decodeSample(`{"score":` + text + "}"); err != nil || n.Score != want {
			t.Errorf("%s: %+v, %v", text, n, err)
		}
	}
	for _, text := range []string{
		`80.5`, `9223372036854775808`, `"9223372036854775808"`, `1e19`, `1e999999999`, `"1e999999999"`,
		`9007199254740993.0`, `""`, `" 5"`, `"0x10"`, `"NaN"`, `"Inf"`, `true`, `[]`, `{}`, `"1_000"`,
	} {
		if n, err := decodeSample(`{"score":` + text + "}"); err == nil {
			t.Errorf("%s was read as %+v", text, n)
		}
	}
	l := newLeague(t)
	l.as("ann", "POST /v2/leaderboard/best", `{"score":"9223372036854775808"}`)(400, failed(3, "*"))
	l.as("ann", "POST /v2/leaderboard/best", `{"score":-9223372036854775808}`)(400, failed(11, "*"))
	l.as("ann", "GET /v2/leaderboard/best?limit=9223372036854775808", "")(400, failed(3, "*"))
}

// FuzzRequest checks that any input gets a JSON response and causes no internal error.
func FuzzRequest(f *testing.F) {
	l := newLeague(f)
	f.Add("create=true&username=ann", "", `{"id":"custom-ann","vars":{"a":"b"}}`)
	f.Add("limit=3&owner_ids="+id("ann")+"&ownerIds=x", "identity",
		`{"score":"5","subscore":1e2,"metadata":"{}","operator":1}`)
	f.Add("limit=&cursor=AAAA&expiry=-1", "gzip", packed(f, "gzip", `{"token":"a.b.c"}`))
	f.Add("a=%zz;b", "deflate", packed(f, "flate", `{"id":"\ud800"}`))
	f.Fuzz(func(t *testing.T, query, encoding, body string) {
		for _, x := range []struct{ method, path, authorization string }{
			{"POST", "/v2/account/authenticate/custom", basic(apiKey)},
			{"POST", "/v2/account/session/refresh", basic(apiKey)},
			{"POST", "/v2/leaderboard/best", "Bearer " + l.tokens["ann"]},
			{"GET", "/v2/leaderboard/best", "Bearer " + l.tokens["ann"]},
			{"GET", "/v2/leaderboard/best/owner/" + id("ann"), "Bearer " + l.tokens["ann"]},
		} {
			r := httptest.NewRequest(x.method, x.path, strings.NewReader(body))
			r.URL = &url.URL{Path: x.path, RawQuery: query}
			r.Header.Set("Authorization", x.authorization)
			r.Header.Set("Content-Encoding", encoding)
			got := httptest.NewRecorder()
			l.ServeHTTP(got, r)
			if got.Code >= 500 && got.Code != http.StatusNotImplemented || !json.Valid(got.Body.Bytes()) {
				t.Errorf("%s %s: %d %s", x.method, x.path, got.Code, got.Body)
			}
		}
	})
}

// FuzzFields checks that the request decoder accepts only JSON objects, and reads the same "id" field as encoding/json.
func FuzzFields(f *testing.F) {
	f.Add([]byte(`{"id":"a","vars":{"b":"c"},"score":"1"}`))
	f.Add([]byte(`{"x":[{}],"id":null}`))
	f.Add([]byte(`{"displayName":null,"x":[{"]":"}"}],"y":-1.5e3,"id":"a\"\\\n\u00e9"}`))
	f.Add([]byte(` { } `))
	f.Fuzz(func(t *testing.T, body []byte) {
		got, err := decodeSample(string(body))
		if err != nil {
			return
		}
		var o object
		if err := json.Unmarshal(body, &o); err != nil && len(bytes.TrimSpace(body)) > 0 {
			t.Fatalf("%q was taken: %v", body, err)
		}
		if other, _ := o["id"].(string); other != got.ID {
			t.Errorf("%q: the id is %q, others read %q", body, got.ID, other)
		}
	})
}

type sample struct {
	ID          string            `json:"id"`
	DisplayName string            `json:"display_name"`
	Vars        map[string]string `json:"vars"`
	Score       int64             `json:"score"`
}

func decodeSample(body string) (s sample, err error) {
	err = api.DecodeJSON([]byte(body), api.FieldsOf(reflect.TypeOf(s)), reflect.ValueOf(&s).Elem())
	return s, err
}

func TestNamesOfFields(t *testing.T) {
	for name, want := range map[string]string{
		"display_name": "Ann", "displayName": "Ann", `display\u005fname`: "Ann",
		"DisplayName": "", "Display_Name": "", "display_Name": "", "DISPLAY_NAME": "",
	} {
		if got, err := decodeSample(`{"` + name + `":"Ann"}`); err != nil || got.DisplayName != want {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	if got, err := decodeSample(`{"display_name":"a","displayName":"b"}`); err == nil {
		t.Errorf("a duplicate field was accepted: %+v", got)
	}
	for snake, camel := range map[string]string{"id": "id", "lang_tag": "langTag", "a_b_c": "aBC"} {
		if got := api.CamelCase(snake); got != camel {
			t.Errorf("%s is %s, want %s", snake, got, camel)
		}
	}
}
