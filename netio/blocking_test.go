package netio

import (
	"context"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/internal/deadline"
	"github.com/thronggrid/throng/netio/wire"
)

// measureRequest is the request of a fake blocking operation, which runs without a slot.
type measureRequest struct{ Text string }

func (r *measureRequest) Fields() int            { return 1 }
func (r *measureRequest) Append(b []byte) []byte { return pack.AppendString(b, r.Text) }

// measure is a fake operation that returns the length of a string.
var measure = grid.Operation[*measureRequest, int64]{
	Kind: 0x0531, Name: "fake.measure",
	Decode: func(in *pack.Cursor) (int64, error) {
		in.Array()
		return in.Int(), in.Done()
	},
}

// ruler serves the fake operation that measures a string. It blocks if the string is "wait".
type ruler struct {
	begun chan struct{}
	goOn  chan struct{}
	ended chan error // context errors of cancelled calls
}

func (r *ruler) op() grid.Op {
	return measure.ServedBy(
		func(in *pack.Cursor, n int) (*measureRequest, error) {
			if err := grid.CheckFields(n, 1); err != nil {
				return nil, err
			}
			return &measureRequest{string(in.String())}, in.Err()
		},
		func(ctx context.Context, c *grid.Caller, q *measureRequest) (int64, error) {
			switch q.Text {
			case "an error":
				return 0, fault.New(fault.NotFound, "nobody has this text")
			case "a fault":
				panic("planted in Serve")
			case "me":
				return int64(c.User[0]), nil
			case "wait":
				r.begun <- struct{}{}
				select {
				case <-r.goOn:
				case <-ctx.Done():
					r.ended <- ctx.Err()
					return 0, ctx.Err()
				}
			}
			return int64(len(q.Text)), nil
		},
		func(out []byte, n int64) []byte { return pack.AppendInt(pack.AppendArray(out, 1), n) })
}

func serveRuler(t *testing.T) (*serving, *ruler) {
	r := &ruler{make(chan struct{}, 1), make(chan struct{}), make(chan error, 1)}
	s := serve(t, func(o *Options) { o.Ops = append(o.Ops, r.op()) })
	writer := s.loginAs(playerHello(3))
	writer.number(writer.send(kindPut, 0, put(1, 1, "a", 7)))
	writer.Close()
	return s, r
}

// Blocking operations serve both sockets and direct callers such as HTTP handlers. Panics become errors.
func TestOperationsThatBlock(t *testing.T) {
	s, _ := serveRuler(t)
	p := s.login()
	for _, c := range []struct {
		text string
		want int64
		code fault.Code
	}{
		{"four", 4, fault.OK}, {"an error", 0, fault.NotFound}, {"a fault", 0, fault.Internal},
		{"me", int64(p.welcome.User[0]), fault.OK}, {"", 0, fault.OK},
	} {
		id := p.send(measure.Kind, 0, get(c.text))
		if c.code != fault.OK {
			p.failure(id, c.code)
		} else if n := p.number(id); n != c.want {
			t.Errorf("%q is %d, want %d", c.text, n, c.want)
		}
		n, err := call.Do(t.Context(), s.calls, grid.Caller{User: p.welcome.User}, measure, &measureRequest{c.text})
		if fault.CodeOf(err) != c.code || n != c.want {
			t.Errorf("called with %q: %d, %v", c.text, n, err)
		}
	}
	p.failure(p.send(measure.Kind, 0, []byte{0x90}), fault.InvalidArgument)
	p.works()
}

// Requests behind a blocking one are answered in order, while other connections are still served.
func TestBlockedKeepOrder(t *testing.T) {
	for name, login := range map[string]func(*serving) *peer{
		"frames":    (*serving).login,
		"WebSocket": func(s *serving) *peer { p, _ := s.loginWeb(0); return p },
	} {
		t.Run(name, func(t *testing.T) {
			s, r := serveRuler(t)
			p := login(s)
			var ids []uint32
			for _, text := range []string{"wait", "one", "wait", "three"} {
				ids = append(ids, p.send(measure.Kind, 0, get(text)), p.send(wire.KindPing, 0, []byte{0x90}),
					p.send(kindGet, 0, get("a")))
			}
			for range 2 {
				<-r.begun
				s.loginAs(playerHello(2)).works()
				r.goOn <- struct{}{}
			}
			for _, id := range ids {
				if f := p.frame(); f.ID != id || f.Flags != wire.Reply {
					t.Fatalf("%+v, want the answer to %d", f, id)
				}
			}
			p.works()
		})
	}
}

// If a client pipelines too many requests behind a blocking one, the excess requests are rejected. The accepted ones
// are still answered.
func TestTooMuchBehindBlocked(t *testing.T) {
	s, r := serveRuler(t)
	p := s.login()
	first := p.send(measure.Kind, 0, get("wait"))
	<-r.begun
	many := 4 * wire.FrameBytesMax / len(request(kindGet, 0, 1, get("a")))
	var all []byte
	for i := range many {
		all = append(all, request(kindGet, 0, first+1+uint32(i), get("a"))...)
	}
	go p.Write(all)
	refused := 0
	for f := p.frame(); ; f = p.frame() {
		if f.Flags == wire.Reply|wire.Error {
			if refused++; refused == 1 {
				r.goOn <- struct{}{}
			}
		}
		if f.ID == first+uint32(many) {
			break
		}
	}
	if refused == 0 || refused == many {
		t.Errorf("%d of %d were refused", refused, many)
	}
}

// A disconnect cancels the blocking operation's context.
func TestGoneWhileBlocked(t *testing.T) {
	s, r := serveRuler(t)
	p := s.login()
	p.send(measure.Kind, 0, get("wait"))
	<-r.begun
	p.Close()
	select {
	case err := <-r.ended:
		if err != context.Canceled {
			t.Error(err)
		}
	case <-time.After(deadline.RequestTimeMax / 2):
		t.Error("nobody told the function")
	}
	s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
	s.login().works()
}
