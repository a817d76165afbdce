package httpserver

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
)

func sample(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/echo":
		if _, err := io.Copy(w, r.Body); err != nil {
			w.WriteHeader(http.StatusBadRequest)
		}
	case "/long":
		w.Header().Set("Content-Length", strconv.Itoa(2*pooledBytesMax))
		_, _ = w.Write(make([]byte, pooledBytesMax))
		_, _ = w.Write(make([]byte, pooledBytesMax))
	case "/header":
		w.Header().Set("Said", r.URL.Query().Get("text"))
	case "/panic":
		panic("a fault")
	default:
		_, _ = io.WriteString(w, "ok")
	}
}

const bodyBytesMax = 256 << 10

func newServer() *Server {
	return New(Options{Handler: http.HandlerFunc(sample), BodyBytesMax: bodyBytesMax,
		Logger: slog.New(slog.DiscardHandler)})
}

// answers serves the raw requests and returns the server's output.
func answers(requests string) *bufio.Reader {
	s := newServer()
	x := s.NewExchange()
	x.Feed([]byte(requests))
	var out []byte
	for step := x.Next(); step != Idle && step != Incomplete; step = x.Next() {
		switch step {
		case Continue:
			out = append(out, ContinueResponse...)
			continue
		case Ready:
			s.Handle(x)
		}
		if x.Panicked {
			break
		}
		out = append(x.BeginResponse(out), x.ResponseBody()...)
		x.EndResponse()
	}
	return bufio.NewReader(bytes.NewReader(out))
}

// TestRequests: each request gets one response, and ambiguous framing cannot smuggle a request.
func TestRequests(t *testing.T) {
	const end = " HTTP/1.1\r\nHost: a\r\n"
	const expects = "Expect: 100-continue\r\nContent-Length: 1\r\n\r\n"
	sized := func(path string, n int) string {
		return fmt.Sprintf("POST %s%sContent-Length: %d\r\n\r\n%s", path, end, n, strings.Repeat("x", n))
	}
	for name, test := range map[string]struct{ sent, want string }{
		"a body":          {sized("/echo", 3), "200 3, 200 2"},
		"an empty line":   {sized("/echo", 3) + "\r\n", "200 3, 200 2"},
		"an unread body":  {sized("/", bodyBytesMax), "200 2, 200 2"},
		"a long one":      {sized("/", 2*bodyBytesMax), "200 2 close"},
		"a long answer":   {"GET /long" + end + "\r\n", "200 131072, 200 2"},
		"a long echo":     {sized("/echo", 100_000), "200 100000, 200 2"},
		"close":           {"GET /" + end + "Connection: close\r\n\r\n", "200 2 close"},
		"HTTP/1.0":        {"GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "200 2 close"},
		"1.0, in chunks":  {"POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n", "411 close"},
		"HTTP/2":          {"PRI * HTTP/2.0\r\n\r\n", "505 close"},
		"chunks":          {"POST /" + end + "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n", "200 2, 200 2"},
		"another coding":  {"POST /" + end + "Transfer-Encoding: br\r\n\r\n", "501 close"},
		"two lengths":     {"POST /" + end + "Content-Length: 1\r\nContent-Length: 2\r\n\r\nxx", "400 close"},
		"a space":         {"POST /" + end + "Content-Length : 30\r\n\r\n", "400 close"},
		"no host":         {"GET / HTTP/1.1\r\n\r\n", "400 close"},
		"a large head":    {"GET /" + end + "A: " + strings.Repeat("x", 2*HeaderBytesMax) + "\r\n\r\n", "431 close"},
		"continue":        {"POST /echo" + end + expects + "x", "100, 200 1, 200 2"},
		"do not continue": {"POST /" + end + "Expect: 100-continue\r\nContent-Length: 999999\r\n\r\n", "200 2 close"},
		"expect else":     {"GET /" + end + "Expect: much\r\n\r\n", "417 close"},
		"text in headers": {"GET /header?text=a%0d%0a%0d%0ab" + end + "\r\n", "200 0, 200 2"},
		"a panic":         {"GET /panic" + end + "\r\n", ""},
	} {
		var got []string
		for in := answers(test.sent + "GET /" + end + "\r\n"); ; {
			if _, err := in.Peek(1); err != nil {
				break
			}
			r, err := http.ReadResponse(in, nil)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			text := strconv.Itoa(r.StatusCode)
			if n, _ := io.Copy(io.Discard, r.Body); r.StatusCode == http.StatusOK {
				text += fmt.Sprint(" ", n)
			}
			if r.Close {
				text += " close"
			}
			got = append(got, text)
		}
		if strings.Join(got, ", ") != test.want {
			t.Errorf("%s: %q, want %s", name, got, test.want)
		}
	}
	said, _ := io.ReadAll(answers("HEAD /" + end + "\r\n"))
	if !bytes.HasSuffix(said, []byte("Content-Length: 2\r\n\r\n")) {
		t.Errorf("HEAD: %q", said)
	}
}
