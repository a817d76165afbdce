package session

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

var errClosed = fault.New(fault.PermissionDenied,
	"this stream requires permission: enter it with presence.enter")

// Ops returns the client operations that are executed directly by a user's slot.
func Ops() []grid.Op {
	return []grid.Op{
		grid.Prepared(List, prepareList),
		grid.Prepared(End, prepareEnd),
		Track.PreparedBy(prepareTrack),
		Untrack.PreparedBy(prepareUntrack),
		Join.PreparedBy(prepareJoin),
		Leave.PreparedBy(prepareLeave),
	}
}

func prepareList(c *grid.Caller, r ListRequest) (ListRequest, error) {
	if c.Server && r.User == (grid.ID{}) {
		return r, fault.New(fault.InvalidArgument,
			"user is required, because the caller is not a player: set it to a user id")
	}
	err := onlyOwn(c, &r.User, "list")
	return r, err
}

// keyRoom is a stack buffer for a stream key. The requests that join and leave streams are read by
// hand, because a generated decoder would allocate the key.
type keyRoom grid.KeyBuffer

func prepareTrack(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	r := trackBody{most: c.Limits.Of(grid.StreamsPerSessionBound)}
	r.untrackBody, err = readUntrack(c, in, n, new(keyRoom))
	if err == nil && !c.Server && grid.StreamKind(r.key[0]).Closed() {
		err = errClosed
	}
	if err == nil && n > 1 {
		r.status, r.hidden, err = presence.ReadStatus(in)
	}
	if err == nil {
		err = checkTrack(c, r.key, r.status, r.hidden)
	}
	if err != nil {
		return nil, out, err
	}
	return grid.Routed(out, appendTrackBody(out, r))
}

// checkTrack validates a join to any stream. A player must be hidden on another user's status
// stream, and the status must fit the configured size limit.
func checkTrack(c *grid.Caller, key, status []byte, hidden bool) error {
	if !hidden && !c.Server && grid.StreamKind(key[0]) == grid.StreamStatus &&
		grid.ID(key[1:]) != c.User {
		return fault.New(fault.PermissionDenied,
			"players can be visible only on their own status stream: join as hidden, or use "+
				"a server key")
	}
	if string(status) == presence.NotKept {
		return nil
	}
	return cmp.Or(presence.CheckShortStatus(status),
		c.Limits.Check(grid.StatusBytesBound, len(status)))
}

func prepareUntrack(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	r, err := readUntrack(c, in, n, new(keyRoom))
	if err != nil {
		return nil, out, err
	}
	return grid.Routed(out, appendUntrackBody(out, r))
}

// readUntrack reads the stream that starts a TrackRequest or UntrackRequest, and adds the caller.
func readUntrack(c *grid.Caller, in *pack.Cursor, n int, room *keyRoom) (untrackBody, error) {
	key, err := grid.ReadStream(in, room[:0])
	return untrackBody{ConfirmRequest{c.User, c.Session, c.Origin, c.Conn}, key},
		cmp.Or(grid.CheckFields(n, 1), err, c.CheckSession())
}

func prepareEnd(c *grid.Caller, r EndRequest) (b endBody, err error) {
	if others := c.Server && r.User != (grid.ID{}) && r.User != c.User; !others {
		err = c.CheckSession()
	}
	switch err = cmp.Or(err, onlyOwn(c, &r.User, "end")); {
	case err != nil:
		return b, err
	case r.User == c.User:
		return endBody{r.User, cmp.Or(r.Session, c.Session), c.Session, c.Origin, c.Conn}, nil
	case r.Session == 0:
		return b, fault.New(fault.InvalidArgument,
			"specify which of the user's sessions to end: see session.list")
	}
	return endBody{r.User, r.Session, 0, c.Origin, c.Conn}, nil
}

// onlyOwn sets *user to the caller if it is zero. It returns an error if a player names another
// user, which only a backend may do.
func onlyOwn(c *grid.Caller, user *grid.ID, what string) error {
	if *user == (grid.ID{}) {
		*user = c.User
	}
	if *user == (grid.ID{}) {
		return fault.New(fault.InvalidArgument, "this connection has no user: name one")
	}
	if *user != c.User && !c.Server {
		return fault.New(fault.PermissionDenied,
			"players may %s only their own sessions: connect with a server key for others", what)
	}
	return nil
}
