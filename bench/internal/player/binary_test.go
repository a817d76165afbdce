package player

import (
	"bytes"
	"context"
	"io"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/tunnel"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/wire"
)

// sentFrames is a connection that passes each write to the test.
type sentFrames chan []byte

func (s sentFrames) Write(b []byte) (int, error) {
	s <- bytes.Clone(b)
	return len(b), nil
}

func (sentFrames) Close() error { return nil }

// A ping's reply must not be mistaken for the reply that a request waits for, and a retry must keep its request ID.
func TestBinaryDeviceAnswersPingsAndRetries(t *testing.T) {
	sent, conn := make(sentFrames, 1), new(binaryConn)
	dial := func(context.Context, tunnel.Receiver) (io.WriteCloser, error) { return sent, nil }
	if err := conn.dial(t.Context(), dial, conn); err != nil {
		t.Fatal(err)
	}
	receive := func(frame []byte) {
		for _, b := range wire.End(frame, 0) {
			conn.Receive([]byte{b})
		}
	}
	d, op, done := BinaryDevice{conn: conn}, &leaderboard.Submit.Op, make(chan error, 1)
	go func() { done <- d.Do(t.Context(), op, &leaderboard.SubmitRequest{Board: "b"}) }()
	first := <-sent

	receive(append(wire.Begin(nil, wire.KindPing, 0, 0), wire.EmptyArray))
	ping, _, err := wire.Next(<-sent, wire.FrameBytesMax)
	if err != nil || ping.Kind != wire.KindPing {
		t.Fatalf("the answer to a ping is %+v, %v", ping, err)
	}
	receive(append(wire.Begin(nil, wire.KindPing, wire.Reply, ping.ID), wire.EmptyArray))

	refusal := fault.Error{Code: fault.Unavailable, Message: "no leader", Retry: time.Millisecond}
	receive(refusal.Append(wire.Begin(nil, op.Kind, wire.Reply|wire.Error, 1)))
	select {
	case err := <-done:
		t.Fatalf("the request ended without a retry: %v", err)
	case second := <-sent:
		if !bytes.Equal(first, second) {
			t.Errorf("the retry is %x, want %x", second, first)
		}
	}
	refusal = fault.Error{Code: fault.NotFound, Message: "no board"}
	receive(refusal.Append(wire.Begin(nil, op.Kind, wire.Reply|wire.Error, 1)))
	if err := <-done; fault.CodeOf(err) != fault.NotFound {
		t.Errorf("got %v, want the server's error", err)
	}
}
