package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// wireClient is a binary protocol client that sends one request at a time.
type wireClient struct {
	net.Conn
	last    uint32 // the id of the last request
	pushes  string // all pushed signals and match data
	welcome wire.Welcome
}

// dialWire connects and logs in over the binary protocol.
func dialWire(addr, provider, credential string) (*wireClient, error) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	w := &wireClient{Conn: conn}
	h := wire.Hello{VersionMin: wire.Version, VersionMax: wire.Version, Provider: provider,
		Credential: credential, Nonce: []byte("of this test"), Agent: "rights"}
	reply, err := w.exchange(wire.KindHello, h.Append(nil))
	if err == nil {
		err = w.welcome.Decode(&reply)
	}
	if err != nil {
		conn.Close()
	}
	return w, err
}

// ask sends a request and returns the reply as text. Writes omit the request number that the server uses to detect
// retries.
func (w *wireClient) ask(r *request, s *fixture) (string, error) {
	in, err := w.exchange(r.op.Kind, r.body(s))
	if err != nil {
		return "", err
	}
	reply, err := r.decode(&in)
	if info, is := reply.(leaderboard.InfoReply); is && info.Tournament != nil {
		return fmt.Sprintf("Tournament:%+v", *info.Tournament), err // not its address
	}
	return fmt.Sprintf("%+v", reply), err
}

// exchange sends a frame and returns the reply body or the decoded error.
func (w *wireClient) exchange(kind grid.Kind, body []byte) (pack.Cursor, error) {
	w.last++
	w.SetDeadline(time.Now().Add(program.Patience))
	if _, err := w.Write(wire.End(append(wire.Begin(nil, kind, 0, w.last), body...), 0)); err != nil {
		return pack.Cursor{}, err
	}
	for {
		f, err := w.next()
		in := pack.NewCursor(f.Body)
		switch {
		case err != nil:
			return in, err
		case f.Kind == chat.KindSignaled, f.Kind == match.KindData:
			w.pushes += string(f.Body)
		case f.ID == w.last && f.Flags&wire.Error != 0:
			e, err := fault.Decode(&in)
			if err != nil {
				return in, err
			}
			return in, e
		case f.ID == w.last:
			return in, nil
		}
	}
}

func (w *wireClient) next() (f wire.Frame, err error) {
	b := make([]byte, 4)
	if _, err = io.ReadFull(w, b); err != nil {
		return f, err
	}
	b = append(b, make([]byte, binary.BigEndian.Uint32(b))...)
	if _, err = io.ReadFull(w, b[4:]); err != nil {
		return f, err
	}
	f, _, err = wire.Next(b, wire.ReplyBytesMax)
	return f, err
}

func (r *request) body(s *fixture) []byte {
	q := r.about(s)
	var body []byte
	if r.op.Write {
		body = pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, q.Fields()+2), 0), 0)
	} else {
		body = pack.AppendArray(nil, q.Fields())
	}
	return q.Append(body)
}
