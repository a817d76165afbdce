package floor

import (
	"bytes"
	"context"
	"io"
	"net"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
)

func startRelay(t *testing.T) (addr string) {
	places, err := process.Loopback(1)
	program.Must(t, err)
	ready := make(chan struct{})
	ended := make(chan error, 1)
	go func() { ended <- Relay(t.Context(), places[0].Client, 2, func() { close(ready) }) }()
	select {
	case <-ready:
	case err := <-ended:
		t.Fatal(err)
	}
	t.Cleanup(func() { program.Must(t, <-ended) })
	return places[0].Client
}

// The players of two matches send in turn, each message in two parts. Any message that reached its sender or the other
// match would be read in place of a later one. With so many players, both loops serve each match.
func TestRelayForwardsWithinAMatch(t *testing.T) {
	const players, matches = 24, 2
	addr := startRelay(t)
	message := func(n int) []byte { return bytes.Repeat([]byte{byte(n)}, InputBytes) }
	send := func(conn net.Conn, b []byte) {
		_, err := conn.Write(b)
		program.Must(t, err)
	}
	expect := func(conn net.Conn, want []byte) {
		got := make([]byte, InputBytes)
		_, err := io.ReadFull(conn, got)
		if err != nil || !bytes.Equal(got, want) {
			t.Fatalf("got %v, want %v: %v", got, want, err)
		}
	}
	var conns []net.Conn
	for i := range players {
		conn, err := net.Dial("tcp", addr)
		program.Must(t, err)
		context.AfterFunc(t.Context(), func() { conn.Close() })
		program.Must(t, conn.SetDeadline(time.Now().Add(process.ReadyWait)))
		send(conn, message(i%matches))
		expect(conn, message(i%matches))
		conns = append(conns, conn)
	}
	for from, sender := range conns {
		send(sender, message(from)[:5])
		send(sender, message(from)[5:])
		for to, receiver := range conns {
			if to != from && to%matches == from%matches {
				expect(receiver, message(from))
			}
		}
	}
}
