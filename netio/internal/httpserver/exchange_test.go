package httpserver

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"
	"testing"
)

// firstRequest feeds the input in pieces of the given size. If the first request is complete and valid, it returns the
// body and the number of bytes that follow the request.
func firstRequest(input []byte, size int) (x *Exchange, body []byte, rest int, valid bool) {
	x, rest = newServer().NewExchange(), len(input)
	for piece := range slices.Chunk(input, size) {
		x.Feed(piece)
		rest -= len(piece)
		step := x.Next()
		if step == Continue {
			step = x.Next()
		}
		switch step {
		case Ready:
			body, err := io.ReadAll(x.Request.Body)
			return x, body, rest + x.in.Len(), err == nil
		case Rejected, Upgrade:
			return x, nil, 0, false
		}
	}
	return x, nil, 0, false
}

// FuzzExchange checks that Exchange and net/http parse the same body and consume the same number of bytes, regardless
// of how the input is split into reads.
func FuzzExchange(f *testing.F) {
	const post = "POST / HTTP/1.1\r\nHost: a\r\n"
	const chunked = post + "Transfer-Encoding: chunked\r\n\r\n"
	for _, request := range []string{
		post + "\r\nGET", post + "Content-Length: 2\r\n\r\nhiGET", "\r\nGET / HTTP/1.1\nHost: a\n\nGET",
		post + "Content-Length:\r\n 2\r\n \r\n\nhiGET", post + "\r\r\n\r\n",
		post + "Expect: 100-continue\r\nContent-Length: 1\r\n\r\nx",
		chunked + "2;a=b\r\nhi\r\nA \r\n0123456789\r\n0\r\nA: b\r\n\r\n", chunked + "2\nhi\r\n0\r\n\r\n",
		chunked + "1\r\nhi\r\n0\r\n\r\n", chunked + "+1\r\nh\r\n0\r\n\r\n", chunked + "7fffffffffffffff\r\n",
	} {
		f.Add([]byte(request), uint8(0))
		f.Add([]byte(request), uint8(6))
	}
	f.Fuzz(func(t *testing.T, input []byte, size uint8) {
		x, body, rest, valid := firstRequest(input, 1+int(size))
		if _, _, _, whole := firstRequest(input, 1+len(input)); whole != valid {
			t.Fatalf("valid as a whole: %v, in pieces: %v", whole, valid)
		}
		if !valid || len(input) > chunkExcessBytesMax { // net/http allows less chunk overhead in long bodies
			return
		}
		in := bufio.NewReader(bytes.NewReader(bytes.TrimLeft(input, "\r\n")))
		r, err := http.ReadRequest(in)
		if err != nil {
			t.Fatal(err)
		}
		if len(r.TransferEncoding) > 0 {
			r.Body = io.NopCloser(httputil.NewChunkedReader(in)) // ignores trailers
		}
		if want, err := io.ReadAll(r.Body); err != nil || !bytes.Equal(body, want) {
			t.Fatalf("body %q, want %q, %v", body, want, err)
		}
		if want, _ := io.ReadAll(in); !x.Closes() && rest != len(want) {
			t.Fatalf("%d bytes follow the request, want %d", rest, len(want))
		}
	})
}

func TestChunkedLimits(t *testing.T) {
	for chunks, want := range map[string]bool{
		strings.Repeat("1\r\nx\r\n", bodyBytesMax) + "0\r\n":                true,
		strings.Repeat("1\r\nx\r\n", bodyBytesMax+1) + "0\r\n":              false,
		"1;a=b\r\nx\r\n0\r\nA: b\r\n":                                       true,
		"1;" + strings.Repeat("a", chunkLineBytesMax) + "\r\nx\r\n0\r\n":    false,
		"1\r\nx\r\n0\r\n" + strings.Repeat("A: b\r\n", chunkExcessBytesMax): false,
	} {
		request := "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n" + chunks + "\r\n"
		if _, _, _, valid := firstRequest([]byte(request), 1000); valid != want {
			t.Errorf("%.30q of %d bytes: valid %v", chunks, len(chunks), valid)
		}
	}
}

func TestPipelinedBytesMax(t *testing.T) {
	x, _, _, _ := firstRequest([]byte("GET / HTTP/1.1\r\nHost: a\r\n\r\n"), 1)
	for range 3 {
		x.Feed(make([]byte, PipelinedBytesMax))
	}
	if head := x.BeginResponse(nil); x.InputBytes() != 0 || !bytes.Contains(head, []byte("Connection: close")) {
		t.Errorf("%d bytes are kept, and the response is %q", x.InputBytes(), head)
	}
}
