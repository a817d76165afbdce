package netio

import (
	"bytes"
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/nakama/envelope"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// sameMark finds two keys for which put(good, 1) and put(bad, 13) have the same request checksum (grid.MarkOf).
func sameMark() (good, bad string) {
	mark := func(k string, v int64) uint32 { return grid.MarkOf(pack.AppendInt(pack.AppendString(nil, k), v)) }
	seen := make(map[uint32]string)
	for i := range 100000 {
		k := fmt.Sprint("a", i)
		seen[mark(k, 1)] = k
	}
	for i := 0; good == ""; i++ {
		bad = fmt.Sprint("b", i)
		good = seen[mark(bad, 13)]
	}
	return good, bad
}

// A script hook must run again for a different write that reuses an approved write's request id, even if the two writes
// have the same checksum.
func TestHookPassesOneWrite(t *testing.T) {
	s := serve(t, nil)
	hooks := hooksOf(kindPut, &call.Hook{Before: func(_ context.Context, _ *grid.Caller, r []byte) ([]byte, error) {
		if valueOf(r) == 13 {
			return nil, grid.ErrRefused
		}
		return r, nil
	}})
	hooks.Ops[kindPanic] = func(*grid.Caller, []byte) *call.Hook {
		return &call.Hook{Before: func(_ context.Context, _ *grid.Caller, r []byte) ([]byte, error) { return r, nil }}
	}
	if err := s.calls.SetHooks(hooks); err != nil {
		t.Fatal(err)
	}
	p := s.login()
	p.failure(p.send(kindPanic, 0, put(1, 2, "a", 13)), fault.OutOfRange)
	p.failure(p.send(kindPut, 0, put(1, 1, "a", 13)), fault.NotFound)
	good, bad := sameMark()
	p.failure(p.send(kindPut, 0, put(1, 2, good, 1)), fault.OutOfRange)
	p.failure(p.send(kindPut, 0, put(1, 1, bad, 13)), fault.NotFound)
}

// An after-hook sees its own request's outcome, even if an earlier request used the same frame id.
func TestHookHearsItsOwnReply(t *testing.T) {
	s := serve(t, nil)
	var heard atomic.Int64
	hook := &call.Hook{After: func(_ context.Context, _ *grid.Caller, r, _ []byte) { heard.Add(valueOf(r)) }}
	err := s.calls.SetHooks(call.Hooks{Ops: map[grid.Kind]func(*grid.Caller, []byte) *call.Hook{
		kindPut: func(_ *grid.Caller, r []byte) *call.Hook {
			if v := valueOf(r); v == -1 || v == 7 {
				return hook
			}
			return nil
		}}})
	if err != nil {
		t.Fatal(err)
	}
	p := s.login()
	var b []byte
	values := []int64{5, -1, -2, 7} // the fake shards reject negative values
	for i, v := range values {
		b = wire.End(append(wire.Begin(b, kindPut, 0, 77), put(uint64(i+1), 1, "a", v)...), len(b))
	}
	p.write(b)
	for _, v := range values {
		if failed := p.frame().Flags&wire.Error != 0; failed != (v < 0) {
			t.Errorf("the put of %d has failed: %v", v, failed)
		}
	}
	if n := heard.Load(); n != 7 {
		t.Errorf("the hook has heard of %d in all, want 7", n)
	}
}

// A request with an after-hook waits for an earlier write, even if that write was sent with NoReply.
func TestHookBehindAReceipt(t *testing.T) {
	s := serve(t, nil)
	hook := &call.Hook{After: func(context.Context, *grid.Caller, []byte, []byte) {}}
	if err := s.calls.SetHooks(hooksOf(kindPut, hook)); err != nil {
		t.Fatal(err)
	}
	p := s.login()
	b := wire.End(append(wire.Begin(nil, kindGot, wire.NoReply, 1), put(0, 0, "a", 5)...), 0)
	p.write(wire.End(append(wire.Begin(b, kindPut, 0, 2), put(1, 1, "a", 6)...), len(b)))
	if was := p.number(2); was != 5 {
		t.Errorf("the value was %d, want 5", was)
	}
}

// On Nakama's realtime socket, a ping is answered even while a slow hook or function is holding up other requests.
func TestPingGoesAhead(t *testing.T) {
	for name, slow := range map[string]string{
		"hook":     `{"cid":"1","channel_leave":{"channel_id":"2...lobby"}}`,
		"function": `{"cid":"1","rpc":{"id":"f"}}`,
	} {
		t.Run(name, func(t *testing.T) {
			begun, ends := make(chan struct{}), make(chan struct{})
			var late atomic.Bool
			wait := func(ctx context.Context) {
				close(begun)
				select {
				case <-ends:
				case <-ctx.Done():
					late.Store(true)
				}
			}
			var calls atomic.Pointer[call.Client]
			s := serve(t, func(o *Options) {
				o.Ops = append(o.Ops, grid.Op{Kind: function.KindCall, Name: "function.call",
					Serve: func(ctx context.Context, _ *grid.Caller, _ *pack.Cursor, _ int, _ []byte) ([]byte, error) {
						wait(ctx)
						return nil, grid.ErrRefused
					}})
				o.Detect = func(r *websocket.Request) (conns.Translator, *wire.Hello, error) {
					tr, h, err := detectEnvelopes(r)
					tr.(*envelope.Socket).Hooks = calls.Load()
					return tr, h, err
				}
			})
			calls.Store(s.calls)
			e := s.openEnvelopes("json", "player-json-1", "lobby")
			err := s.calls.SetHooks(call.Hooks{Named: map[string]*call.Hook{"channel_leave": {
				Before: func(ctx context.Context, _ *grid.Caller, _ []byte) ([]byte, error) {
					wait(ctx)
					return nil, grid.ErrRefused
				}}}})
			if err != nil {
				t.Fatal(err)
			}
			send := func(text string) {
				if err := wsutil.WriteClientText(e, []byte(text)); err != nil {
					t.Fatal(err)
				}
			}
			next := func(cid string) {
				t.Helper()
				b := e.reads()
				for !bytes.Contains(b, []byte(`"cid"`)) {
					b = e.reads()
				}
				if !bytes.Contains(b, []byte(`"cid":"`+cid+`"`)) || late.Load() {
					t.Fatalf("got %s, want the answer to %s in time", b, cid)
				}
			}
			send(slow)
			<-begun
			send(`{"cid":"2","ping":{}}`)
			next("2")
			send(`{"cid":"3","status_follow":{}}`)
			send(`{"cid":"4","ping":{}}`)
			next("4")
			close(ends)
			next("1")
			next("3")
		})
	}
}
