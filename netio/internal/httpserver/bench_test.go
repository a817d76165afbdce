package httpserver

import (
	"strings"
	"testing"
)

// BenchmarkExchange measures parsing a request and encoding its response, without I/O.
func BenchmarkExchange(b *testing.B) {
	rest := "\r\nHost: game.example\r\nAuthorization: Bearer " + strings.Repeat("t", 250) +
		"\r\nAccept: application/json\r\nAccept-Encoding: gzip\r\nUser-Agent: game\r\n"
	for _, c := range []struct{ name, request string }{
		{"get", "GET /v2/leaderboard/best?limit=5 HTTP/1.1" + rest + "\r\n"},
		{"post", "POST /v2/storage HTTP/1.1" + rest + "Content-Length: 2\r\n\r\n{}"},
		{"nginx", "POST /v2/storage HTTP/1.0" + rest + "Connection: close\r\nContent-Length: 2\r\n\r\n{}"},
	} {
		b.Run(c.name, func(b *testing.B) {
			s, in, out := newServer(), []byte(c.request), []byte(nil)
			x := s.NewExchange()
			b.ReportAllocs()
			for b.Loop() {
				if x.Feed(in); x.Next() != Ready {
					b.Fatal("the request is not ready")
				}
				s.Handle(x)
				out = x.BeginResponse(out[:0])
				x.Reset()
			}
		})
	}
}
