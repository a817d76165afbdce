package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/session"
)

// find returns the match whose ID is the first argument. The match may have ended.
func (w *World) find(c nk.Call) *recorder {
	id, _ := match.ParseName(c.CheckString(1))
	return w.recorderOf(c, id)
}

func (w *World) recorderOf(c nk.Call, id grid.ID) *recorder {
	for _, m := range slices.Backward(w.recorders()) {
		if m.id == id {
			return m
		}
	}
	c.ArgError(1, "want the id of an authoritative match")
	return nil
}

// running is like find, but raises an error if the match has ended.
func (w *World) running(c nk.Call) *recorder {
	m := w.find(c)
	if m.err != nil {
		raise(c, m.err)
	}
	return m
}

// member returns the match and the player of the first two arguments. The player must have joined.
func (w *World) member(c nk.Call) (*recorder, grid.Caller) {
	m, by := w.running(c), w.connect(c, 2)
	if !m.has(by.Session) {
		c.ArgError(2, "the player is not in the match")
	}
	return m, by
}

// step makes a match process its pending events, and also run one tick if tick is true. If the
// match handler fails, step raises the error in the test.
func (w *World) step(c nk.Call, m *recorder, tick bool) {
	passed := m.since(&m.steppedAt)
	wait(c, func(ctx context.Context) error { return w.host.Step(ctx, m.id, tick, passed) })
	if !errors.Is(m.err, authoritative.ErrOver) {
		raise(c, m.err)
	}
	rejected := m.rejected // it may be a bug, so a test must expect it
	m.rejected = nil
	raise(c, rejected)
}

// join implements test.join(match, player, metadata).
func (w *World) join(c nk.Call) {
	raise(c, w.enter(c, w.running(c), w.connect(c, 2), decode[map[string]string](c, 3)))
}

// playOptions are the options of the SDKs' play.
type playOptions struct {
	Code    string
	Create  *bool
	NewCode bool
	Options map[string]string
}

// readPlayOptions reads the third argument of test.play.
func readPlayOptions(c nk.Call) (how playOptions) {
	fields := map[string]any{"code": &how.Code, "create": &how.Create, "newCode": &how.NewCode,
		"new_code": &how.NewCode, "options": &how.Options}
	given := decode[map[string]json.RawMessage](c, 3)
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if fields[name] == nil {
			c.ArgError(3, fmt.Sprintf("%.64q is unknown: use code, create, new_code or options",
				name))
		}
		if err := json.Unmarshal(given[name], fields[name]); err != nil {
			c.ArgError(3, name+": "+err.Error())
		}
	}
	isEmpty := string(given["code"]) == `""` // undefined arrives as null
	if isEmpty && !how.existing() {
		c.ArgError(3, "the code is empty: omit it for a public match")
	}
	return how
}

func (o *playOptions) existing() bool { return o.Create != nil && !*o.Create }

// play implements test.play(name, player, options), which returns the match's ID.
func (w *World) play(c nk.Call) {
	by, how := w.connect(c, 2), readPlayOptions(c)
	r := authoritative.PlayRequest{Module: c.CheckString(1), Code: how.Code,
		Existing: how.existing(), NewCode: how.NewCode}
	if how.Options != nil {
		r.Params = encode(c, c.Arg(3).Table.Field("options"))
	}
	const triesMax = 5 // as in the SDKs
	for tries := 1; ; tries++ {
		seat := do(c, w, by, authoritative.Play, &r)
		m := w.recorderOf(c, seat.ID)
		m.code = seat.Code
		err := w.enter(c, m, by, how.Options)
		if err == nil || fault.Of(err).Reason != "match.no_seat" || tries == triesMax {
			raise(c, err)
			c.ReturnString(match.Name(seat.ID))
			return
		}
	}
}

// enter joins a match, and returns its rejection.
func (w *World) enter(c nk.Call, m *recorder, by grid.Caller, metadata map[string]string) error {
	ctx := c.CallContext()
	r := authoritative.JoinRequest{ID: m.id, Metadata: metadata}
	var rejected error
	c.Wait(func() { _, rejected = call.Do(ctx, w.calls, by, authoritative.Join, &r) })
	w.step(c, m, false) // if the match handler failed, raise its error instead of the rejection
	return rejected
}

// leave implements test.leave(match, player).
func (w *World) leave(c nk.Call) {
	m, by := w.member(c)
	do(c, w, by, session.Untrack, &session.UntrackRequest{Key: string(match.Key(m.id))})
	w.step(c, m, false)
}

// send implements test.send(match, player, name or op code, data). It queues input for the next
// tick.
func (w *World) send(c nk.Call) {
	m, by := w.member(c)
	opCode, data := input(c)
	w.queueInput(c, m, by, opCode, data)
}

// callMatch implements test.call(match, player, name, data). It ticks, and returns the answer.
func (w *World) callMatch(c nk.Call) {
	m, by := w.member(c)
	name := c.CheckString(3)
	message, err := named.EncodeJSON(name, []byte(encode(c, c.Arg(4))))
	raise(c, err)
	m.calls++
	m.outcome = nil
	numbered := named.Call{Caller: "test", Number: m.calls, Oldest: m.calls}
	w.queueInput(c, m, by, named.OpCall, numbered.Encode(message))
	w.tickOnce(c, m)
	if m.outcome == nil {
		c.RaiseError("the match has not answered the call %q", name)
	}
	answer, err := named.ParseAnswer(numbered.Answer(*m.outcome))
	raise(c, err)
	if answer.Error != "" {
		c.RaiseError("the match has rejected the call %q: %s", name, answer.Error)
	}
	c.Return(nk.JSON(answer.JSON()))
}

func (w *World) queueInput(c nk.Call, m *recorder, by grid.Caller, opCode int64, data []byte) {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: m.id, Session: by.Session, Sender: by.User,
		Username: by.Username, Reliable: true, OpCode: opCode, Data: data}
	raise(c, w.calls.StateLimits().CheckData(len(e.Data)))
	dropped := w.host.Stats().Dropped
	w.host.Send(grid.SlotOf(match.Key(m.id)), e.Append(nil))
	if w.host.Stats().Dropped > dropped {
		c.RaiseError("the match's input queue is full: call test.tick in between")
	}
}

// input returns the match data that the arguments of test.send describe.
func input(c nk.Call) (opCode int64, data []byte) {
	_, notNumber := strconv.Atoi(c.Arg(3).Text()) // Lua converts such text to an op code
	if c.Arg(3).Kind != nk.KindString || notNumber == nil {
		return c.CheckInt64(3), []byte(payload(c, 4))
	}
	data, err := named.EncodeJSON(c.Arg(3).Text(), []byte(encode(c, c.Arg(4))))
	raise(c, err)
	return named.OpCode, data
}

// tick implements test.tick(match, count). Each tick first moves the clock by one tick interval.
func (w *World) tick(c nk.Call) {
	m, count := w.running(c), c.OptInt(2, 1)
	if count < 0 {
		c.ArgError(2, "the number of ticks must not be negative")
	}
	for ; count > 0 && m.err == nil; count-- {
		w.tickOnce(c, m)
	}
}

func (w *World) tickOnce(c nk.Call, m *recorder) {
	rate := int64(m.settings.Rate)
	m.arrival = w.clock.Micros()
	micros := (m.ticks+1)*1e6/rate - m.ticks*1e6/rate // rounding errors do not add up
	wait(c, func(ctx context.Context) error { return w.pass(ctx, micros) })
	w.step(c, m, true)
}

// messages implements test.messages(match, player, binary). It returns the broadcasts that the
// player has received since the last call.
func (w *World) messages(c nk.Call) {
	m, user := w.find(c), userID(c, 2)
	binary := c.OptBool(3, false)
	all := []any{}
	for _, e := range m.unread[user] {
		all = append(all, messageRecord(&e, binary))
		m.bytes -= sizeOf(&e)
	}
	delete(m.unread, user)
	c.Return(all)
}

func messageRecord(e *match.DataEvent, binary bool) nk.Record {
	if e.OpCode == named.OpCode && !binary {
		if m, err := named.Parse(e.Data); err == nil {
			return namedRecord(m)
		}
	}
	var data, sender any = string(e.Data), nil
	if binary {
		data = e.Data
	}
	if e.Session != 0 {
		sender = e.Sender.String()
	}
	return nk.Record{{Name: "data", Value: data}, {Name: "op_code", Value: e.OpCode},
		{Name: "sender", Value: sender}}
}

func namedRecord(m named.Message) nk.Record {
	if m.Error != "" {
		return nk.Record{{Name: "error", Value: m.Error}, {Name: "name", Value: m.Name}}
	}
	return nk.Record{{Name: "data", Value: nk.JSON(m.JSON())}, {Name: "name", Value: m.Name}}
}

// describe implements test.match(match).
func (w *World) describe(c nk.Call) {
	m := w.find(c)
	players := []any{}
	for _, p := range m.players {
		players = append(players, p.User.String())
	}
	r := nk.Record{{Name: "ended", Value: m.err != nil},
		{Name: "label", Value: m.settings.Label}, {Name: "players", Value: players},
		{Name: "tick", Value: m.ticks}}
	if m.code != "" {
		r = append(r, nk.Field{Name: "code", Value: m.code})
	}
	if m.result != "" {
		r = append(r, nk.Field{Name: "result", Value: m.result})
	}
	c.Return(r)
}

// state implements test.state(match), which returns a copy of the match's state.
func (w *World) state(c nk.Call) {
	handler := w.running(c).Handler.(interface{ StateJSON() ([]byte, error) })
	var text []byte
	wait(c, func(context.Context) (err error) {
		text, err = handler.StateJSON()
		return err
	})
	c.Return(nk.JSON(text))
}

// shared implements test.shared(match, player), which returns the parts that the player sees.
func (w *World) shared(c nk.Call) {
	m, user := w.find(c), userID(c, 2)
	if m.parts == nil {
		c.RaiseError("the match has not shared anything: it needs a share callback, and a tick")
	}
	c.Return(nk.JSON(m.parts.JSON(user)))
}
