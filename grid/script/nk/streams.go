package nk

import (
	"errors"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.stream_user_join(userId: string, sessionId: string, stream: Stream, hidden?: boolean,
// persistence?: boolean, status?: string): boolean - Adds a session to a stream, and reports
// whether it is new there.
// Differs: `persistence` is always true for a presence with a status
func streamJoin(c Call) {
	seat := c.seat()
	wasMember, err := c.api.IsMember(c.CallContext(), c.stream(3), seat)
	c.check("", err)
	streamUpdate(c)
	c.Return(!wasMember)
}

// streamUpdate also adds the session, if it is not a member yet.
// nk.stream_user_update(userId: string, sessionId: string, stream: Stream, hidden?: boolean,
// persistence?: boolean, status?: string): void - Changes a session's presence on a stream.
// Differs: `persistence` is always true for a presence with a status
func streamUpdate(c Call) {
	seat := c.seat()
	err := c.api.Track(c.CallContext(), c.stream(3), backend.Presence{Seat: seat,
		Hidden: c.OptBool(4, false), Persistent: c.OptBool(5, true), Status: c.OptString(6, "")})
	c.expect(!errors.Is(err, backend.ErrNoSession), 2, backend.ErrNoSession.Message)
	c.check("stream user join failed", err)
}

// nk.stream_user_leave(userId: string, sessionId: string, stream: Stream): void - Removes a session
// from a stream.
func streamLeave(c Call) {
	seat := c.seat()
	c.untrack(c.stream(3), seat)
}

func (c Call) untrack(s backend.Stream, all ...backend.Seat) {
	c.check("stream user leave failed", c.api.Untrack(c.CallContext(), s, all...))
}

// nk.stream_user_kick(presence: Presence | Presence[], stream: Stream): void - Removes a presence
// from a stream.
// Differs in Lua: takes a table of presences, too
// Differs in JavaScript: takes an array of presences, too
func streamKick(c Call) {
	if v, s := c.table(1), c.stream(2); v.Table.Len() > 0 {
		c.untrack(s, readList(c, 1, v, "presences", readSeat)...)
	} else {
		c.untrack(s, readSeat(fields{v.Table, c, 1}))
	}
}

// nk.stream_close(stream: Stream): void - Removes a stream's members.
// Differs: a hidden presence has no status; on status streams, hidden presences are left out
func streamClose(c Call) { c.check("", c.api.CloseStream(c.CallContext(), c.stream(1))) }

// streamGet returns a session's presence metadata, or nil if it is not on the stream.
// nk.stream_user_get(userId: string, sessionId: string, stream: Stream): Omit<Presence,
// "userId" | "sessionId" | "node"> | null - Returns a session's state on a stream.
// Differs: for a hidden presence it reports only that it is hidden
func streamGet(c Call) {
	seat := c.seat()
	p, err := c.api.Presence(c.CallContext(), c.stream(3), seat)
	if c.check("", err); p == nil {
		c.Return(nil)
	} else {
		c.Return(c.presenceMeta(p))
	}
}

func (c Call) presenceMeta(p *backend.Presence) Record {
	r := Record{{"hidden", p.Hidden}, {"persistence", p.Persistent}, {"status", p.Status},
		{"username", p.Username}}
	if c.JavaScript {
		r = append(r, Field{"reason", 1}) // joined
	}
	return r
}

// streamList returns a stream's visible members, followed by its hidden ones.
// nk.stream_user_list(stream: Stream, includeHidden?: boolean,
// includeVisible?: boolean): Presence[] - Lists a stream's members.
// Differs: a hidden presence has no status; on status streams, hidden presences are left out
func streamList(c Call) {
	var out []any
	s, hidden, visible := c.stream(1), c.OptBool(2, true), c.OptBool(3, true)
	c.check("", c.api.Presences(c.CallContext(), s, hidden, visible, func(p *backend.Presence) {
		r := append(c.presenceMeta(p), Field{"user_id", alias.IDText(p.User)},
			Field{"session_id", alias.IDText(alias.OfSession(p.Session))},
			Field{"node", match.Node})
		if c.JavaScript {
			r = append(r, Field{"node_id", match.Node})
		}
		// Convert each member right away, so that the script's limits are checked between pages.
		v, _ := c.Convert(r)
		out = append(out, v.Native)
	}))
	c.Return(out)
}

// nk.stream_count(stream: Stream): number - Counts a stream's members.
// Differs: a hidden presence has no status; on status streams, hidden presences are left out
func streamCount(c Call) {
	n, err := c.api.CountPresences(c.CallContext(), c.stream(1))
	c.check("", err)
	c.Return(n)
}

// stream reads a Nakama stream from the script's argument n, a table with the optional fields mode,
// subject, subcontext and label.
func (c Call) stream(n int) backend.Stream {
	t := c.table(n)
	c.expect(!t.isEmpty(), n, "expects a valid stream")
	f, mode := fields{t.Table, c, n}, t.Table.Field("mode")
	isByte := mode.Kind == KindNumber && mode.Number >= 0 && mode.Number <= math.MaxUint8
	c.expect(mode.Kind == KindNil || isByte, n, "stream mode must be a number, from 0 to 255")
	s, err := backend.NewStream(alias.Stream{Mode: uint8(mode.Number),
		Subject:    f.streamID("subject"),
		Subcontext: f.streamID("subcontext"), Label: f.streamString("label").Text()})
	if err != nil {
		c.api.Note(err)
		c.ArgError(n, fault.Of(err).Message)
	}
	return s
}

func (f fields) streamString(name string) Value {
	v := f.Field(name)
	if v.Kind != KindNil && v.Kind != KindString {
		f.c.ArgError(f.n, "stream "+name+" must be a string")
	}
	return v
}

func (f fields) streamID(name string) grid.ID {
	v := f.streamString(name)
	if v.Kind == KindNil {
		return grid.ID{}
	}
	id, err := grid.ParseUUID(v.Text())
	if err != nil {
		f.c.ArgError(f.n, "stream "+name+" must be a valid identifier")
	}
	return id
}

// seat reads a user ID and a session ID from the first two arguments.
func (c Call) seat() backend.Seat {
	user := c.idFrom(1, c.nonEmpty(1, "user id"), "expects valid user id")
	id := c.idFrom(2, alias.SessionText(c.nonEmpty(2, "session id")), "expects valid session id")
	return backend.Seat{User: user, Session: alias.Session(id)}
}

func readSeat(f fields) backend.Seat {
	const message = "expects each presence to have a valid user_id, session_id, and node"
	user, err := grid.ParseID(f.Field("user_id").Text())
	f.c.expect(err == nil, f.n, message)
	return backend.Seat{User: user, Session: f.session(message)}
}
