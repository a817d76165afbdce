package harness

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Functions returns the functions that tests can call, by name. throng-test.d.ts and
// docs/howto/modules.md describe them.
func (w *World) Functions() map[string]func(nk.Call) {
	return map[string]func(nk.Call){
		"case": w.addCase, "equal": equal, "advance": w.advance, "respond": w.web.add,
		"player": w.player, "disconnect": w.disconnect,
		"rpc": w.rpc, "before": w.before, "after": w.after,
		"queue": w.queue, "matched": w.matched,
		"receipt": w.receipt, "notify": w.notify,
		"join": w.join, "send": w.send, "leave": w.leave, "tick": w.tick,
		"play": w.play, "call": w.callMatch, "away": w.away, "back": w.back,
		"signal":   nk.Functions["match_signal"].Run,
		"messages": w.messages, "match": w.describe, "state": w.state, "shared": w.shared,
	}
}

// addCase implements test.case(name, function).
func (w *World) addCase(c nk.Call) {
	x := testCase{c.CheckString(1), c.CheckKind(2, nk.KindFunction)}
	if x.name == "" {
		c.ArgError(1, "a case needs a name")
	}
	if w.inCase {
		c.RaiseError("a case inside another case would never run: move it to the top level")
	}
	w.cases = append(w.cases, x)
}

// equal implements test.equal(got, want), which compares the values as JSON.
func equal(c nk.Call) {
	if got, want := encode(c, c.Arg(1)), encode(c, c.Arg(2)); got != want {
		c.RaiseError("got %s, want %s", got, want)
	}
}

// advanceMax is the furthest that one test.advance call can move the clock.
const advanceMax = 100 * 365 * 24 * time.Hour

// advance implements test.advance(seconds).
func (w *World) advance(c nk.Call) {
	seconds := c.CheckFloat(1)
	if !(seconds >= 0 && seconds <= advanceMax.Seconds()) {
		c.ArgError(1, "the clock goes forward, by up to a hundred years")
	}
	wait(c, func(ctx context.Context) error { return w.pass(ctx, int64(seconds*1e6)) })
}

// rpc implements test.rpc(name, payload, player), which returns the RPC's result.
func (w *World) rpc(c nk.Call) {
	name, data, by := c.CheckString(1), payload(c, 2), w.Caller(c, 3)
	var reply string
	wait(c, func(ctx context.Context) (err error) {
		reply, err = w.Runtime.Call(ctx, by, name, data, "")
		if err == function.ErrNone {
			return fmt.Errorf("%s: no module registers %q", function.ErrNone.Message, name)
		}
		return err
	})
	c.ReturnString(reply)
}

const noHook = "no module has such a hook"

// before implements test.before(name, request, player), which returns the hook's result.
func (w *World) before(c nk.Call) {
	hook := w.Runtime.Hook(c.CheckString(1)).Before
	if hook == nil {
		c.ArgError(1, noHook)
	}
	request, by := decode[any](c, 2), w.Caller(c, 3)
	wait(c, func(ctx context.Context) (err error) {
		request, err = hook(ctx, by, request)
		return err
	})
	text, err := json.Marshal(request)
	raise(c, err)
	c.Return(nk.JSON(text))
}

// after implements test.after(name, reply, request, player).
func (w *World) after(c nk.Call) {
	name := c.CheckString(1)
	hook := w.Runtime.Hook(name).After
	if hook == nil {
		c.ArgError(1, noHook)
	}
	reply, request, by := decode[any](c, 2), decode[any](c, 3), w.Caller(c, 4)
	wait(c, func(ctx context.Context) error {
		if err := hook(ctx, by, reply, request); err != nil {
			return w.Runtime.Fail("after "+name, err)
		}
		return nil
	})
}

func encode(c nk.Call, v nk.Value) string {
	text, err := c.EncodeJSON(v, nk.StringBytesMax, true)
	raise(c, err)
	return string(text)
}

// decode converts argument n to a Go value by way of JSON.
func decode[T any](c nk.Call, n int) (v T) {
	if err := json.Unmarshal([]byte(encode(c, c.Arg(n))), &v); err != nil {
		c.ArgError(n, err.Error())
	}
	return v
}

// payload returns the optional argument n, which is text, bytes, or a table to encode as JSON.
func payload(c nk.Call, n int) string {
	v := c.Arg(n)
	if data, ok := v.Bytes(); ok {
		return string(data)
	}
	if v.Kind == nk.KindTable {
		return encode(c, v)
	}
	return c.OptString(n, "")
}

// wait runs a function that may call the modules, and raises its error in the test.
func wait(c nk.Call, f func(context.Context) error) {
	var err error
	ctx := c.CallContext()
	c.Wait(func() { err = f(ctx) })
	raise(c, err)
}

// raise raises err in the test, unless it is nil. An error code that a module chose is kept.
func raise(c nk.Call, err error) {
	switch e, is := err.(*fault.Error); {
	case is && e.Thrown && e.Code != fault.Internal:
		c.Throw(e)
	case is:
		c.RaiseError("%s", e.Message)
	case err != nil:
		c.RaiseError("%s", err)
	}
}
