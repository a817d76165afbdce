package harness

import (
	"context"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/session"
)

// player implements test.player(username). It returns the user ID, creating the account if needed.
func (w *World) player(c nk.Call) {
	name := c.CheckString(1)
	id, err := account.NewIdentity(account.Custom, fmt.Sprintf("player-%x", name))
	raise(c, err)
	x, _, err := (&account.Client{Calls: w.calls}).Login(c.CallContext(),
		account.Registration{Identity: id, Name: name}, true)
	raise(c, err)
	c.ReturnString(x.User.String())
}

func userID(c nk.Call, n int) grid.ID {
	user, err := grid.ParseID(c.CheckString(n))
	if err != nil {
		c.ArgError(n, "want the id of a player")
	}
	return user
}

// Caller returns the player whose ID is argument n, or the backend if that argument is missing.
func (w *World) Caller(c nk.Call, n int) *grid.Caller {
	if c.Arg(n).Kind == nk.KindNil {
		return &grid.Caller{Server: true}
	}
	return w.account(c, n)
}

func (w *World) account(c nk.Call, n int) *grid.Caller {
	user := userID(c, n)
	x, err := (&account.Client{Calls: w.calls}).Get(c.CallContext(), user)
	raise(c, err)
	return &grid.Caller{User: user, Names: x.Names}
}

// connect returns the player whose ID is argument n, and opens a session if the player has none.
func (w *World) connect(c nk.Call, n int) grid.Caller {
	by, ctx := *w.account(c, n), c.CallContext()
	if by.Address = w.sessions[by.User]; by.Session != 0 {
		ended, err := session.HasEnded(ctx, w.calls, by.User, by.Session)
		if raise(c, err); !ended {
			return by
		}
	}
	w.conns++
	r := session.OpenRequest{User: by.User, Origin: w.shards.Origin(), Conn: w.conns,
		Known: session.ByAccount}
	reply, err := w.calls.Repeat(ctx, grid.SlotOf(by.User[:]), session.KindOpen,
		r.Append(pack.AppendArray(nil, r.Fields())))
	raise(c, err)
	opened, err := session.DecodeOpenReply(new(pack.NewCursor(reply)))
	raise(c, err)
	by.Address = grid.Address{Session: opened.Session, Origin: r.Origin, Conn: r.Conn}
	w.sessions[by.User] = by.Address
	return by
}

// disconnect implements test.disconnect(player), which ends the player's session.
func (w *World) disconnect(c nk.Call) {
	by := w.connect(c, 1)
	do(c, w, by, session.End, &session.EndRequest{})
	for _, m := range w.recorders() {
		if m.has(by.Session) {
			w.step(c, m, false)
		}
	}
}

// do calls an operation as a player, and raises any error in the test.
func do[Q grid.Request, R any](
	c nk.Call, w *World, by grid.Caller, op grid.Operation[Q, R], q Q,
) (reply R) {
	wait(c, func(ctx context.Context) (err error) {
		reply, err = call.Do(ctx, w.calls, by, op, q)
		return err
	})
	return reply
}
