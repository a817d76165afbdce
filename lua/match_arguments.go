package lua

import (
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	binding "github.com/thronggrid/throng/lua/nk"
)

// Match callbacks run on every tick, so their arguments are built directly as Lua tables.

func (h *matchHandler) tableOf(functions []nk.Function) *glua.LTable {
	t := h.CreateTable(0, len(functions))
	for _, f := range functions {
		t.RawSetString(f.Name, h.NewFunction(binding.Bind(f)))
	}
	return t
}

// presence returns the Lua presence table for a player. The reason field is omitted if it is 0.
func (h *matchHandler) presence(p authoritative.Player, reason int) *glua.LTable {
	t := h.CreateTable(0, 5)
	t.RawSetString("user_id", glua.LString(p.User.String()))
	t.RawSetString("session_id", glua.LString(alias.OfSession(p.Session).String()))
	t.RawSetString("username", glua.LString(p.Username))
	t.RawSetString("node", glua.LString(match.Node))
	if reason != 0 {
		t.RawSetString("reason", glua.LNumber(reason))
	}
	return t
}

func (h *matchHandler) joins(players []authoritative.Player) *glua.LTable {
	t := h.CreateTable(len(players), 0)
	for _, p := range players {
		t.Append(h.presence(p, script.ReasonJoin))
	}
	return t
}

func (h *matchHandler) leaves(players []authoritative.Leaver) *glua.LTable {
	t := h.CreateTable(len(players), 0)
	for _, p := range players {
		t.Append(h.presence(p.Player, script.LeaveReason(p)))
		delete(h.senders, p.Session)
	}
	return t
}

func (h *matchHandler) messages(inputs []authoritative.Input) *glua.LTable {
	all := h.CreateTable(len(inputs), 0)
	for i := range inputs {
		in := &inputs[i]
		sender := h.senders[in.Session]
		if sender == nil || glua.LVAsString(sender.RawGetString("username")) != in.Username {
			sender = h.presence(authoritative.Player{Session: in.Session, User: in.Sender,
				// copy: the next tick reuses the input buffer
				Username: strings.Clone(in.Username)}, 0)
			h.senders[in.Session] = sender
		}
		t := h.CreateTable(0, 5)
		t.RawSetString("sender", sender)
		t.RawSetString("op_code", glua.LNumber(in.OpCode))
		if len(in.Data) > 0 {
			t.RawSetString("data", glua.LString(in.Data))
		}
		t.RawSetString("reliable", glua.LBool(in.Reliable))
		t.RawSetString("receive_time_ms", glua.LNumber(in.Came/1000))
		all.Append(t)
	}
	return all
}
