package nk

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// nk.stream_user_join(userId: string, sessionId: string, stream: Stream, hidden?: boolean,
// persistence?: boolean, status?: string): boolean - Adds a session to a stream, and reports
// whether it is new there.
// Differs: `persistence` is always true for a presence with a status
func streamJoin(c Call) {
	wasMember := c.isMember(c.seat(), c.streamKey(3))
	streamUpdate(c)
	c.Return(!wasMember)
}

// streamUpdate also adds the session, if it is not a member yet.
// nk.stream_user_update(userId: string, sessionId: string, stream: Stream, hidden?: boolean,
// persistence?: boolean, status?: string): void - Changes a session's presence on a stream.
// Differs: `persistence` is always true for a presence with a status
func streamUpdate(c Call) {
	const unknown = "session id does not exist"
	s, key := c.seat(), c.streamKey(3)
	r := session.JoinRequest{User: s.user, Session: s.session, Key: string(key),
		Hidden: c.OptBool(4, false), Status: c.OptString(6, "")}
	if !c.OptBool(5, true) && r.Status == "" {
		r.Status = presence.NotKept
	}
	c.expect(s.session != 0, 2, unknown) // session.Join would treat 0 as all sessions
	_, found := find(c, "stream user join failed", session.Join, &r)
	c.expect(found, 2, unknown)
	want := presence.Standing{Present: true, Hidden: r.Hidden}
	if !r.Hidden {
		want.Status = r.Status
	}
	c.awaitStream(key, want, s)
}

// isMember reports whether a session is on a stream, even if it is hidden.
func (c Call) isMember(s seat, key []byte) bool {
	all := must(c, "", session.List, &session.ListRequest{User: s.user}).Sessions
	i := slices.IndexFunc(all, func(x session.Session) bool { return x.ID == s.session })
	return i >= 0 && slices.Contains(all[i].Keys, string(key))
}

// nk.stream_user_leave(userId: string, sessionId: string, stream: Stream): void - Removes a session
// from a stream.
func streamLeave(c Call) {
	s := c.seat()
	c.leaveAll(c.streamKey(3), s)
}

// nk.stream_user_kick(presence: Presence | Presence[], stream: Stream): void - Removes a presence
// from a stream.
// Differs in Lua: takes a table of presences, too
// Differs in JavaScript: takes an array of presences, too
func streamKick(c Call) {
	if v, key := c.table(1), c.streamKey(2); v.Table.Len() > 0 {
		c.leaveAll(key, readList(c, 1, v, "presences", readSeat)...)
	} else {
		c.leaveAll(key, readSeat(fields{v.Table, c, 1}))
	}
}

// nk.stream_close(stream: Stream): void - Removes a stream's members.
// Differs: a hidden presence has no status; on status streams, hidden presences are left out
func streamClose(c Call) {
	key := c.streamKey(1)
	var all []seat
	add := func(m *presence.Member) { all = append(all, seat{m.User, m.Session}) }
	c.eachVisible(add)
	c.eachHidden(add)
	c.leaveAll(key, all...)
}

// leaveAll removes sessions from a stream, and waits until the stream's slot has applied the
// removals.
func (c Call) leaveAll(key []byte, all ...seat) {
	for _, s := range all {
		c.leave(s, key)
	}
	c.awaitStream(key, presence.Standing{}, all...)
}

// leave removes a session from a stream, if it is a member.
func (c Call) leave(s seat, key []byte) {
	if s.session != 0 {
		find(c, "stream user leave failed", session.Leave,
			&session.LeaveRequest{User: s.user, Session: s.session, Key: string(key)})
	}
}

// streamWaitMax is how long a script waits for a join or leave to show up in a stream's member
// list. The change may never show up, because a concurrent join or leave can undo it.
const streamWaitMax = time.Second

// awaitStream waits until a join or leave has reached the stream's slot, so that the script's next
// send, count or list reflects it. The user's slot acknowledges such a change before the stream's
// slot has applied it. If a lookup fails, awaitStream stops waiting for that session without an
// error, because the change is already durable.
func (c Call) awaitStream(key []byte, want presence.Standing, all ...seat) {
	ctx, cancel := context.WithTimeout(c.CallContext(), streamWaitMax)
	defer cancel()
	c.Wait(func() {
		pause := 200 * time.Microsecond
		for len(all) > 0 && ctx.Err() == nil {
			got, err := presence.Lookup(ctx, c.backend.Calls, key, all[0].session)
			if err != nil || got == want {
				all = all[1:]
				continue
			}
			clock.Wait(c.Clock, pause, nil)
			pause = min(2*pause, 10*time.Millisecond)
		}
	})
}

// streamGet returns a session's presence metadata, or nil if it is not on the stream.
// nk.stream_user_get(userId: string, sessionId: string, stream: Stream): Omit<Presence,
// "userId" | "sessionId" | "node"> | null - Returns a session's state on a stream.
// Differs: for a hidden presence it reports only that it is hidden
func streamGet(c Call) {
	s, key := c.seat(), c.streamKey(3)
	r := presence.ListRequest{Key: key, After: s.session - 1, Limit: 1}
	switch all := must(c, "", presence.List, &r).Members; {
	case len(all) > 0 && all[0].Session == s.session && all[0].User == s.user:
		c.Return(c.presenceMeta(&all[0], false))
	case c.isMember(s, key):
		c.Return(c.presenceMeta(new(presence.Member), true))
	default:
		c.Return(nil)
	}
}

func (c Call) presenceMeta(m *presence.Member, hidden bool) Record {
	persistent, status := true, m.Status
	if status == presence.NotKept {
		persistent, status = false, ""
	}
	r := Record{{"hidden", hidden}, {"persistence", persistent}, {"status", status},
		{"username", m.Username}}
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
	c.stream(1)
	var out []any
	add := func(hidden bool) func(*presence.Member) {
		return func(m *presence.Member) {
			// Convert each member right away, so that the script's resource limits are checked
			// between pages.
			r := append(c.presenceMeta(m, hidden), Field{"user_id", alias.IDText(m.User)},
				Field{"session_id", alias.IDText(alias.OfSession(m.Session))},
				Field{"node", match.Node})
			if c.JavaScript {
				r = append(r, Field{"node_id", match.Node})
			}
			v, _ := c.Convert(r)
			out = append(out, v.Native)
		}
	}
	includeHidden, includeVisible := c.OptBool(2, true), c.OptBool(3, true)
	// Nakama hides the presences on a notification stream.
	if hidden := c.stream(1).Mode == alias.ModeNotifications; hidden && includeHidden ||
		!hidden && includeVisible {
		c.eachVisible(add(hidden))
	}
	if includeHidden {
		c.eachHidden(add(true))
	}
	c.Return(out)
}

// eachVisible calls visit for each visible member of the stream in the first argument.
func (c Call) eachVisible(visit func(*presence.Member)) {
	if s := c.stream(1); s.Mode == alias.ModeNotifications && s.Subject != (grid.ID{}) {
		r := must(c, "", session.List, &session.ListRequest{User: s.Subject})
		for _, x := range r.Sessions {
			if x.Attached {
				visit(&presence.Member{User: s.Subject, Session: x.ID})
			}
		}
		return
	}
	for r := (presence.ListRequest{Key: c.streamKey(1)}); ; {
		page := must(c, "", presence.List, &r)
		c.Spend(len(page.Members))
		for i := range page.Members {
			visit(&page.Members[i])
		}
		if r.After = page.Next; r.After == 0 {
			return
		}
	}
}

// nk.stream_count(stream: Stream): number - Counts a stream's members.
// Differs: a hidden presence has no status; on status streams, hidden presences are left out
func streamCount(c Call) {
	n := 0
	if c.stream(1).Mode == alias.ModeNotifications {
		c.eachVisible(func(*presence.Member) { n++ })
	} else {
		n = must(c, "", presence.Count, &presence.CountRequest{Key: c.streamKey(1)}).Count
		n += c.hiddenPage(0, 1).Count
	}
	c.Return(n)
}

// stream reads a Nakama stream from the script's argument n, a table with the optional fields mode,
// subject, subcontext and label.
func (c Call) stream(n int) alias.Stream {
	t := c.table(n)
	c.expect(!t.isEmpty(), n, "expects a valid stream")
	f, mode := fields{t.Table, c, n}, t.Table.Field("mode")
	isByte := mode.Kind == KindNumber && mode.Number >= 0 && mode.Number <= math.MaxUint8
	c.expect(mode.Kind == KindNil || isByte, n, "stream mode must be a number, from 0 to 255")
	return alias.Stream{Mode: uint8(mode.Number), Subject: f.streamID("subject"),
		Subcontext: f.streamID("subcontext"), Label: f.streamString("label").Text()}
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
	id, err := parseID(v.Text())
	if err != nil {
		f.c.ArgError(f.n, "stream "+name+" must be a valid identifier")
	}
	return id
}

// streamKey returns the grid's key for the stream in argument n.
func (c Call) streamKey(n int) []byte {
	key, err := c.stream(n).Key()
	if err != nil {
		c.ArgError(n, fault.Of(err).Message)
	}
	return key
}

// seat identifies one session of a user.
type seat struct {
	user    grid.ID
	session grid.SessionID
}

// seat reads a user ID and a session ID from the first two arguments.
func (c Call) seat() seat {
	return seat{c.idFrom(1, c.nonEmpty(1, "user id"), "expects valid user id"),
		alias.Session(c.idFrom(2, c.nonEmpty(2, "session id"), "expects valid session id"))}
}

func readSeat(f fields) seat {
	const message = "expects each presence to have a valid user_id, session_id, and node"
	user, err := grid.ParseID(f.Field("user_id").Text())
	f.c.expect(err == nil, f.n, message)
	return seat{user, f.session(message)}
}
