package httpserver

import (
	"net/http"
	"reflect"
	"strings"
	"testing"
)

const simpleHead = "POST /v2/a20b?c=d HTTP/1.1\r\nHost: a\r\nauthorization: Bearer x\r\nConnection: keep-alive\r\n" +
	"Content-Length: 12\r\n\r\n"

// checkSimple fails if simpleParser accepts the head with a different result than net/http.
func checkSimple(t *testing.T, head string) {
	got := new(simpleParser).parse(head)
	if got == nil {
		return
	}
	want, err := parseHead([]byte(head))
	if err != nil {
		t.Fatalf("%q: %v", head, err)
	}
	if want.Body = http.NoBody; !reflect.DeepEqual(got, want) {
		t.Fatalf("%q: got %+v, want %+v", head, got, want)
	}
}

// TestSimple compares simpleParser with net/http for every edit of one byte, and for pairs of special headers.
func TestSimple(t *testing.T) {
	if new(simpleParser).parse(simpleHead) == nil {
		t.Fatal("an ordinary request is not accepted")
	}
	for i := range simpleHead {
		checkSimple(t, simpleHead[:i])
		checkSimple(t, simpleHead[:i]+simpleHead[i+1:])
		for c := range 256 {
			start := simpleHead[:i] + string([]byte{byte(c)})
			checkSimple(t, start+simpleHead[i:])
			checkSimple(t, start+simpleHead[i+1:])
		}
	}
	headers := []string{"Host:", "host: a", "Content-Length: 0", "content-length: 01", "Content-Length:", "A:", " b",
		"transfer-encoding: chunked", "Trailer: A", "Pragma: no-cache", "Connection: close", "Expect: 100-continue"}
	for method := range strings.FieldsSeq("GET HEAD POST CONNECT PRI") {
		for _, a := range headers {
			for _, b := range headers {
				checkSimple(t, method+" //x/ HTTP/1.1\r\n"+a+"\r\n"+b+"\r\n\r\n")
			}
		}
	}
}

// TestHeadersAreNotInherited checks that reused memory carries nothing from one request to the next.
func TestHeadersAreNotInherited(t *testing.T) {
	const next = "GET /b HTTP/1.1\r\nHost: b\r\nAccept: b\r\n\r\n"
	want := new(simpleParser).parse(next)
	for _, last := range []string{"A: b", "Pragma: no-cache", "malformed", "Content-Length: 5"} {
		x := newServer().NewExchange()
		x.Feed([]byte("GET /a?b HTTP/1.1\r\nHost: a\r\nAuthorization: a\r\n" + last + "\r\n\r\n"))
		x.Next()
		x.Reset()
		if x.Feed([]byte(next)); x.Next() != Ready || !reflect.DeepEqual(x.Request, want) {
			t.Errorf("after %q: got %+v", last, x.Request)
		}
	}
}

func FuzzSimple(f *testing.F) {
	f.Add(simpleHead)
	f.Fuzz(checkSimple)
}
