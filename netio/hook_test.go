package netio

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// hooksOf returns Hooks that run h for every request of the given kind.
func hooksOf(kind grid.Kind, h *call.Hook) call.Hooks {
	return call.Hooks{Ops: map[grid.Kind]func(*grid.Caller, []byte) *call.Hook{
		kind: func(*grid.Caller, []byte) *call.Hook { return h }}}
}

// valueOf returns the value field of a kindPut request.
func valueOf(request []byte) int64 {
	in := pack.NewCursor(request)
	in.Array()
	in.Skip()
	return in.Int()
}

// Hooks run in the order of the pipelined requests, and can be replaced while connections are open. A retried write
// does not run its hooks again.
func TestHooksKeepOrder(t *testing.T) {
	for name, login := range map[string]func(*serving) *peer{
		"frames":    (*serving).login,
		"WebSocket": func(s *serving) *peer { p, _ := s.loginWeb(0); return p },
	} {
		t.Run(name, func(t *testing.T) {
			s := serve(t, nil)
			p := login(s)
			var mu sync.Mutex
			var heard, want []int64
			hear := func(n int64) { mu.Lock(); heard = append(heard, n); mu.Unlock() }
			err := s.calls.SetHooks(hooksOf(kindPut, &call.Hook{
				Before: func(_ context.Context, _ *grid.Caller, r []byte) ([]byte, error) {
					hear(valueOf(r))
					switch valueOf(r) {
					case 13:
						return nil, grid.ErrRefused
					case 14:
						return pack.AppendInt(get2("a"), -1), nil // the fake shards reject negative values
					}
					return pack.AppendInt(get2("a"), 100*valueOf(r)), nil
				},
				After: func(_ context.Context, _ *grid.Caller, r, _ []byte) { hear(valueOf(r)) }}))
			if err != nil {
				t.Fatal(err)
			}
			var puts, gets []uint32
			for i := int64(1); i <= 30; i++ {
				puts = append(puts, p.send(kindPut, 0, put(uint64(i), 1, "a", i)))
				gets = append(gets, p.send(kindGet, 0, get("a")))
			}
			last := int64(0)
			for i := int64(1); i <= 30; i++ {
				switch want = append(want, i); i {
				case 13:
					p.failure(puts[i-1], fault.NotFound)
				case 14:
					p.failure(puts[i-1], fault.OutOfRange)
				default:
					p.number(puts[i-1])
					want, last = append(want, 100*i), 100*i
				}
				if n := p.number(gets[i-1]); n != last {
					t.Fatalf("behind write %d the value is %d", i, n)
				}
			}
			p.number(p.send(kindPut, 0, put(30, 30, "a", 30)))
			if err := s.calls.SetHooks(call.Hooks{}); err != nil {
				t.Fatal(err)
			}
			p.number(p.send(kindPut, 0, put(31, 31, "a", 13)))
			mu.Lock()
			defer mu.Unlock()
			if !slices.Equal(heard, want) {
				t.Errorf("the hooks have heard %v, want %v", heard, want)
			}
		})
	}
}

// A slow hook blocks only its own connection and continues when that closes.
func TestSlowHook(t *testing.T) {
	s := serve(t, nil)
	begun, gone, ended := make(chan struct{}), make(chan struct{}), make(chan error)
	err := s.calls.SetHooks(hooksOf(kindFill, &call.Hook{
		Before: func(ctx context.Context, _ *grid.Caller, r []byte) ([]byte, error) {
			close(begun)
			<-gone
			ended <- ctx.Err()
			return r, nil
		}}))
	if err != nil {
		t.Fatal(err)
	}
	p := s.login()
	p.send(kindFill, 0, []byte{0x91, 1})
	<-begun
	s.loginAs(playerHello(3)).works()
	p.Close()
	s.until("the connection is closed", func() bool { return s.Stats().Connections == 1 })
	close(gone)
	if err := <-ended; errors.Is(err, context.Canceled) {
		t.Error("the hook was cancelled")
	}
}
