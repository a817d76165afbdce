package netio

import (
	"bytes"
	"context"
	"sync/atomic"
	"testing"

	"github.com/gobwas/ws/wsutil"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/nakama/envelope"
	"github.com/thronggrid/throng/netio/websocket"
	"github.com/thronggrid/throng/netio/wire"
)

// TestOverloadedAfterHook checks that a request is rejected with a retryable error if its script after-hook is
// overloaded. It covers both socket protocols.
func TestOverloadedAfterHook(t *testing.T) {
	var calls atomic.Pointer[call.Client]
	s := serve(t, func(o *Options) {
		o.Detect = func(r *websocket.Request) (conns.Translator, *wire.Hello, error) {
			tr, h, err := detectEnvelopes(r)
			tr.(*envelope.Socket).Hooks = calls.Load()
			return tr, h, err
		}
	})
	calls.Store(s.calls)
	p, e := s.login(), s.openEnvelopes("json", "player-json-1", "lobby")
	hook := &call.Hook{
		After:      func(context.Context, *grid.Caller, []byte, []byte) { t.Error("the hook ran") },
		CheckAfter: func(*grid.Caller) error { return budget.Refusal("after", 0) }}
	hooks := hooksOf(kindPut, hook)
	hooks.Named = map[string]*call.Hook{"channel_leave": hook}
	if err := s.calls.SetHooks(hooks); err != nil {
		t.Fatal(err)
	}
	p.failure(p.send(kindPut, 0, put(1, 1, "a", 5)), fault.Unavailable)
	if s.shards.received(kindPut) != 0 {
		t.Error("the refused write was served")
	}
	if err := wsutil.WriteClientText(e, []byte(`{"cid":"9","channel_leave":{"channel_id":"2...lobby"}}`)); err != nil {
		t.Fatal(err)
	}
	b := e.reads()
	for !bytes.Contains(b, []byte(`"cid":"9"`)) {
		b = e.reads()
	}
	if !bytes.Contains(b, []byte(`"retry_ms":"500"`)) {
		t.Errorf("got %s, want a retry delay", b)
	}
}

// TestAfterHookOutlastsItsConnection closes a socket of each protocol while its write is on its way to a shard.
func TestAfterHookOutlastsItsConnection(t *testing.T) {
	var calls atomic.Pointer[call.Client]
	s := serve(t, func(o *Options) {
		o.Detect = func(r *websocket.Request) (conns.Translator, *wire.Hello, error) {
			tr, h, err := detectEnvelopes(r)
			tr.(*envelope.Socket).Hooks = calls.Load()
			return tr, h, err
		}
	})
	calls.Store(s.calls)
	p, e := s.login(), s.openEnvelopes("json", "player-json-1", "lobby")
	var ran atomic.Int32
	hook := &call.Hook{After: func(context.Context, *grid.Caller, []byte, []byte) { ran.Add(1) }}
	hooks := hooksOf(kindPut, hook)
	hooks.Named = map[string]*call.Hook{"channel_leave": hook}
	if err := s.calls.SetHooks(hooks); err != nil {
		t.Fatal(err)
	}
	s.shards.hold()
	p.send(kindPut, 0, put(1, 1, "a", 5))
	s.until("the write waits", func() bool { return s.shards.waiting() == 1 })
	if err := wsutil.WriteClientText(e, []byte(`{"cid":"9","channel_leave":{"channel_id":"2...lobby"}}`)); err != nil {
		t.Fatal(err)
	}
	s.until("both writes wait", func() bool { return s.shards.waiting() == 2 })
	s.shards.freeze() // or the end of the session would overtake its write
	p.Close()
	e.Close()
	s.until("the connections are closed", func() bool { return s.Stats().Connections == 0 })
	s.shards.release()
	s.until("both hooks have run", func() bool { return ran.Load() == 2 })
}
