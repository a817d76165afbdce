package abuse

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/listen"
	"github.com/thronggrid/throng/netio/wire"
)

func roomKey(name string) string { return string(grid.AppendKey(nil, grid.StreamRoom, name)) }

// halfOpen opens 10,000 connections that never log in, or fewer if the file limit is lower. Each sends nothing, part of
// a login frame, or a partial or complete WebSocket upgrade. halfOpen returns once the server starts evicting the
// connections. The returned function verifies that all were rejected.
func halfOpen(a *abuser) (check func()) {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		a.Fatal(err)
	}
	h := aHello("half-open")
	hello := frameOf(wire.KindHello, 1, h.Append(nil))
	begun := []byte("GET / HTTP/1.1\r\nHost: throng\r\nUpgrade: websocket\r\n")
	upgrade := append(begun[:len(begun):len(begun)], "Connection: Upgrade\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n"...)
	starts := [][]byte{nil, hello[:3], hello[:len(hello)-1], begun, upgrade}
	all := make([]net.Conn, min(10_000, (int(files.Cur)-listen.FilesReserve)/2))
	for i := range all {
		c, err := net.Dial("tcp", a.addr)
		if err != nil {
			a.Fatal(err)
		}
		a.Cleanup(func() { c.Close() })
		if _, err := c.Write(starts[i%len(starts)]); err != nil {
			a.Fatal(err)
		}
		c.SetDeadline(time.Now().Add(program.Patience))
		all[i] = c
	}
	told := func(i int) {
		a.Helper()
		said, err := io.ReadAll(all[i])
		late, full := []byte("hello_timeout"), []byte("_max allows")
		if err != nil || !bytes.Contains(said, late) && !bytes.Contains(said, full) {
			a.Fatalf("connection %d, which said %q, was told %q, %v", i, starts[i%len(starts)], said, err)
		}
	}
	told(0)
	a.checkHealthy()
	return func() {
		for i := range all[1:] {
			told(i + 1)
		}
		a.checkHealthy()
	}
}

// largePage encodes a request for the largest allowed page of chat history.
func largePage() []byte {
	r := chat.HistoryRequest{Key: roomKey(largeRoom), From: 0, Limit: chat.HistoryMessagesMax, Backward: true}
	return r.Append(pack.AppendArray(nil, r.Fields()))
}

// neverRead opens connections that request 256 KiB replies and never read them, until the server disconnects them. One
// connection sends at full speed. The others request 8 MiB and then slow down, to leave CPU time for the other abuse
// tests.
func neverRead(a *abuser) {
	const guests = 8
	var all sync.WaitGroup
	defer all.Wait()
	for i := range guests {
		g := a.login()
		if err := g.socket().SetReadBuffer(4096); err != nil {
			a.Fatal(err)
		}
		one := frameOf(chat.KindHistory, 2, largePage())
		all.Go(func() {
			now := time.NewTicker(20 * time.Millisecond)
			defer now.Stop()
			_, err := g.Write(bytes.Repeat(one, 32))
			for err == nil {
				if i > 0 {
					<-now.C
				}
				_, err = g.Write(one)
			}
			if !closedByPeer(err) {
				a.Errorf("the stalled client could write until %v", err)
			}
		})
	}
	a.checkHealthy()
	all.Wait()
	a.checkHealthy()
}

func closedByPeer(err error) bool {
	return errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}

// readTrickling requests 15 MiB and slowly reads single bytes until it is disconnected.
func readTrickling(a *abuser) {
	g := a.login()
	if err := g.socket().SetReadBuffer(4096); err != nil {
		a.Fatal(err)
	}
	for range 60 {
		g.send(chat.KindHistory, largePage())
	}
	a.checkHealthy()
	now, one := time.NewTicker(20*time.Millisecond), make([]byte, 1)
	defer now.Stop()
	for {
		<-now.C
		_, err := g.socket().Read(one)
		if err == nil {
			_, err = g.Write(frameOf(wire.KindPing, 3, []byte{0x90}))
		}
		if err != nil {
			if !closedByPeer(err) {
				a.Errorf("the slow reader was closed with %v", err)
			}
			break
		}
	}
	a.checkHealthy()
}

// encodeWrite encodes a write request for the binary protocol, without the request number that the server uses to
// detect retries.
func encodeWrite(r interface {
	Fields() int
	Append([]byte) []byte
},
) []byte {
	b := pack.AppendArray(nil, r.Fields()+2)
	return r.Append(pack.AppendUint(pack.AppendUint(b, 0), 0))
}

// pipeline sends the given number of requests, calling request(i) to build each one. It keeps as many in flight as the
// server allows, and returns the number of replies per status code.
func (a *abuser) pipeline(g *guest, requests int, request func(i int) (grid.Kind, []byte)) map[fault.Code]int {
	a.Helper()
	codes := map[fault.Code]int{}
	var out []byte
	for sent, answered := 0, 0; answered < requests; {
		for out = out[:0]; sent < requests && sent < answered+grid.RequestsMax; sent++ {
			kind, body := request(sent)
			out = append(out, frameOf(kind, uint32(sent), body)...)
		}
		if len(out) > 0 {
			if _, err := g.Write(out); err != nil {
				a.Fatal(err)
			}
		}
		for more := true; more; more = len(g.in) > 0 && answered < requests {
			f, err := g.next()
			if err != nil {
				a.Fatal(err)
			}
			if f.Flags&wire.Reply != 0 {
				codes[g.code(f)]++
				answered++
			}
		}
	}
	return codes
}

// askForStreams tries to join far more streams than allowed.
func askForStreams(a *abuser) {
	g := a.login()
	codes := a.pipeline(g, *streamsAbused, func(i int) (grid.Kind, []byte) {
		return session.KindTrack, encodeWrite(&session.TrackRequest{Key: roomKey(strconv.Itoa(i))})
	})
	if codes[fault.OK] != session.StreamsMax || codes[fault.ResourceExhausted] != *streamsAbused-session.StreamsMax {
		a.Errorf("answered with %v", codes)
	}
	g.ping()
	a.checkHealthy()
}

// passThroughStreams joins and leaves many streams in turn.
func passThroughStreams(a *abuser) {
	g := a.login()
	codes := a.pipeline(g, *streamsAbused, func(i int) (grid.Kind, []byte) {
		key := roomKey(fmt.Sprint(g.welcome.Session, "-", i/2))
		if i%2 == 0 {
			return session.KindTrack, encodeWrite(&session.TrackRequest{Key: key})
		}
		return session.KindUntrack, encodeWrite(&session.UntrackRequest{Key: key})
	})
	if codes[fault.OK] != *streamsAbused {
		a.Errorf("answered with %v", codes)
	}
	g.ping()
	a.checkHealthy()
}

// sendFromOutside makes a client send messages to streams without joining them first.
func sendFromOutside(a *abuser) {
	g := a.login()
	codes := a.pipeline(g, *streamsAbused, func(i int) (grid.Kind, []byte) {
		key := roomKey(strconv.Itoa(i))
		if i%2 == 0 {
			r := chat.SignalRequest{Key: key, Content: "x"}
			return chat.KindSignal, r.Append(pack.AppendArray(nil, r.Fields()))
		}
		r := chat.SendRequest{Key: key, Content: "x"}
		b := pack.AppendUint(pack.AppendArray(nil, r.Fields()+2), uint64(i)+grid.RequestsMax)
		return chat.KindSend, r.Append(pack.AppendUint(b, uint64(i)+1))
	})
	if codes[fault.FailedPrecondition] != *streamsAbused {
		a.Errorf("answered with %v", codes)
	}
	g.ping()
	a.checkHealthy()
}
