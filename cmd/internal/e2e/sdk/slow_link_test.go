package sdk_test

import (
	"bytes"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/authoritative"
)

const (
	linkBytesPerSecond = 400_000 / 8
	linkDelay          = 200 * time.Millisecond // in each direction
	linkJitter         = 50 * time.Millisecond
)

// slowLink forwards connections like a mobile network with large buffers.
type slowLink struct {
	addr string

	mu          sync.Mutex
	connections int             // those that carried the map, since a slow dial starts a second one
	mapBytes    int             // how much of the match's map the server has sent
	waits       []time.Duration // of each packet from the server
}

type packet struct {
	due  time.Time
	data []byte
}

func newSlowLink(t *testing.T, to string) *slowLink {
	l := new(slowLink)
	l.addr = listen(t, func(client net.Conn) {
		defer client.Close()
		server, err := net.Dial("tcp", to)
		if err != nil {
			return
		}
		defer server.Close()
		go carry(server, client, func([]byte, time.Duration) {})
		hasMap := false
		carry(client, server, func(data []byte, wait time.Duration) { l.note(data, wait, &hasMap) })
	})
	return l
}

func (l *slowLink) note(data []byte, wait time.Duration, hasMap *bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	mapBytes := 8 * bytes.Count(data, []byte("mmmmmmmm"))
	if mapBytes > 0 && !*hasMap {
		*hasMap = true
		l.connections++
	}
	l.mapBytes += mapBytes
	l.waits = append(l.waits, wait)
}

// totals returns the link's counts, with the waits in order.
func (l *slowLink) totals() (connections, mapBytes int, waits []time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.connections, l.mapBytes, slices.Sorted(slices.Values(l.waits))
}

// carry copies one direction. It reports the wait that it plans for each packet, which a busy machine does not change.
func carry(to, from net.Conn, note func(data []byte, wait time.Duration)) {
	packets := make(chan packet, 1<<14)
	go func() {
		defer close(packets)
		var free time.Time // when the link has sent all earlier packets
		for b := make([]byte, 1400); ; {
			n, err := from.Read(b)
			if err != nil {
				return
			}
			now := time.Now()
			free = now.Add(max(0, free.Sub(now)) + time.Duration(n)*time.Second/linkBytesPerSecond)
			due := free.Add(linkDelay + rand.N(linkJitter))
			note(b[:n], due.Sub(now))
			packets <- packet{due, bytes.Clone(b[:n])}
		}
	}()
	for p := range packets {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data)
	}
	to.Close()
}

func TestSlowLink(t *testing.T) { testSlowLink(t, sdks) }

func testSlowLink(t *testing.T, with []sdk) {
	dir := t.TempDir()
	addr := program.Serve(t, dir, "--script-dir", "testdata/shared", "--script-timeout", "1m", "--log-level", "error")
	backend := program.DialBackend(t, addr, dir)
	each(t, with, func(t *testing.T, d *driver) {
		join := func(t *testing.T, sizes string) (_ *slowLink, end func()) {
			id, err := backend.StartMatch(t.Context(), authoritative.CreateRequest{Module: "churn", Params: sizes})
			program.Must(t, err)
			link := newSlowLink(t, addr)
			p := d.connect(t, link.addr)
			p.do("join", "match", id.String(), "")
			has := func(text string) {
				p.await(func() bool { return strings.Contains(p.do("shared"), text) },
					func() string { return "no " + text })
			}
			has("moving")
			return link, func() {
				_, err := backend.SignalMatch(t.Context(), id, "")
				program.Must(t, err)
				has(`"over":true`)
			}
		}
		t.Run("a player gets fewer updates, not older ones", func(t *testing.T) {
			link, end := join(t, `{"fixed":1,"changing":4000,"every":1}`) // over twice what the link carries
			time.Sleep(6 * time.Second)
			end()
			_, _, waits := link.totals()
			usual := waits[len(waits)*9/10] // reports that a stall has bunched up can widen the window for a moment
			t.Logf("nine in ten packets were at most %v old, and the oldest %v", usual, slices.Max(waits))
			if usual > 2*time.Second {
				t.Fail()
			}
		})
		t.Run("a large state travels once", func(t *testing.T) {
			// The drivers print the whole state after each change, so changes are rare.
			link, end := join(t, `{"fixed":200000,"changing":1,"every":30}`)
			end()
			if connections, bytes, _ := link.totals(); connections != 1 || bytes < 190_000 || bytes > 300_000 {
				t.Errorf("the player needed %d connections and %d bytes of the map", connections, bytes)
			}
		})
	})
}
