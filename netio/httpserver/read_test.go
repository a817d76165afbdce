package httpserver

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func pipe(t *testing.T) (*conn, net.Conn) {
	near, far := net.Pipe()
	t.Cleanup(func() { _ = near.Close() })
	return &conn{Conn: near}, far
}

// TestReadOfOneByte: it ends at once, and who asks again misses nothing.
func TestReadOfOneByte(t *testing.T) {
	c, far := pipe(t)
	c.begun = []byte("a")
	go func() { _, _ = io.WriteString(far, "b") }()
	b := make([]byte, 1)
	for _, want := range []string{"", "a", "", "b", ""} {
		if n, err := c.Read(b); err != nil || string(b[:n]) != want {
			t.Fatalf("%q, %v; want %q", b[:n], err, want)
		}
	}
}

// TestReadDeadline: a read ends when it should, or a little earlier, whatever deadline the one before had.
func TestReadDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const long = 64 * time.Second
		c, far := pipe(t)
		b := make([]byte, 8)
		for _, before := range []time.Duration{0, time.Second, long - time.Second/2, long, 2 * long} {
			var first time.Time
			if before > 0 {
				first = time.Now().Add(before)
			}
			_ = c.SetReadDeadline(first)
			go func() { _, _ = io.WriteString(far, "x") }()
			if _, err := c.Read(b); err != nil {
				t.Fatal(err)
			}
			began := time.Now()
			_ = c.SetReadDeadline(began.Add(long))
			_, err := c.Read(b)
			took := time.Since(began)
			if !errors.Is(err, os.ErrDeadlineExceeded) || took > long || took < long-long/earlyParts {
				t.Errorf("behind a deadline of %v: %v after %v", before, err, took)
			}
		}

		_ = c.SetReadDeadline(time.Time{})
		time.AfterFunc(time.Hour, func() { _ = c.SetReadDeadline(time.Unix(1, 0)) })
		began := time.Now()
		if _, err := c.Read(b); err == nil || time.Since(began) != time.Hour {
			t.Errorf("a read without a deadline, interrupted after an hour: %v after %v", err, time.Since(began))
		}
	})
}

func TestDates(t *testing.T) {
	var d dates
	for _, step := range []struct {
		millis int64
		want   string
	}{{0, "00"}, {999, "00"}, {1000, "01"}, {0, "00"}} {
		if got := d.at(time.UnixMilli(step.millis))[0]; got != "Thu, 01 Jan 1970 00:00:"+step.want+" GMT" {
			t.Errorf("at %d ms: %s", step.millis, got)
		}
	}
}
