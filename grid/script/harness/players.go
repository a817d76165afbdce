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
		Known: session.ByAccount, Secret: resumeSecret}
	reply := w.asGateway(c, by, session.KindOpen, &r)
	opened, err := session.DecodeOpenReply(new(pack.NewCursor(reply)))
	raise(c, err)
	by.Address = grid.Address{Session: opened.Session, Origin: r.Origin, Conn: r.Conn}
	w.sessions[by.User] = by.Address
	return by
}

// disconnect implements test.disconnect(player), which ends the player's session.
func (w *World) disconnect(c nk.Call) {
	by := w.connect(c, 1)
	r := session.EndRequest{Session: by.Session, User: by.User}
	do(c, w, grid.Caller{Server: true}, session.End, &r) // the player may be away
	w.stepMatchesOf(c, by)
}

// resumeSecret makes the players' sessions resumable, as with Throng's SDKs.
var resumeSecret = session.Secret{1}

// away implements test.away(player), which cuts the player's connection.
func (w *World) away(c nk.Call) {
	by := w.connect(c, 1)
	w.asGateway(c, by, session.KindDetach, &session.DetachRequest{User: by.User, Origin: by.Origin,
		Conn: by.Conn, Grace: session.GraceMax})
	w.stepMatchesOf(c, by)
}

// back implements test.back(player), which resumes the player's session on a new connection.
func (w *World) back(c nk.Call) {
	by := w.connect(c, 1)
	w.conns++
	by.Conn = w.conns
	w.asGateway(c, by, session.KindResume, &session.ResumeRequest{User: by.User,
		Session: by.Session, Secret: resumeSecret, Next: resumeSecret, Origin: by.Origin,
		Conn: by.Conn})
	w.sessions[by.User] = by.Address
	w.stepMatchesOf(c, by)
}

// asGateway sends a command to a player's slot, and returns the reply.
func (w *World) asGateway(c nk.Call, by grid.Caller, kind grid.Kind, r grid.Request) []byte {
	reply, err := w.calls.Repeat(c.CallContext(), grid.SlotOf(by.User[:]), kind,
		r.Append(pack.AppendArray(nil, r.Fields())))
	raise(c, err)
	return reply
}

func (w *World) stepMatchesOf(c nk.Call, by grid.Caller) {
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
