package presence

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// namedMax is the maximum number of sessions whose changes an Events batch stores individually.
// Changes to further sessions are only counted.
const namedMax = 3 * EventNamesMax

// Events merges a stream's presence changes between two pushes into one ChangedEvent. The zero
// value is ready to use.
//
// Changes to the same session are combined. Joining and then leaving cancels out. Leaving and then
// rejoining becomes one update, and so do several status changes. To bound memory, only
// EventNamesMax sessions per list are tracked. Changes to other sessions are counted without being
// combined. The event is therefore exact for up to EventNamesMax sessions. Beyond that, Count and
// the listed entries are still current, and Joins - Leaves is still the change in Count.
//
// An Events uses at most about 180 KiB, which Reset retains. A gateway has one for each recently
// active stream and reuses it afterwards.
type Events struct {
	count   uint64
	named   []named // individually stored changes, one per session, in arrival order
	unnamed [3]int  // numbers of joins, leaves and updates that were counted but not stored
}

// named is the net effect of one session's joins, leaves and status updates since the last event.
type named struct {
	session grid.SessionID
	user    grid.ID
	// whether the session was on the stream before these changes, and whether it is on it now
	was, is               bool
	away                  bool
	status                []byte
	before                []byte // the session's status before these changes
	username, displayName []byte
}

// what returns whether the session's changes add up to a join, a leave or an update. The session
// must have been on the stream either before or after the changes.
func (m *named) what() what {
	switch {
	case !m.was:
		return joined
	case !m.is:
		return left
	}
	return updated
}

// Add merges one presence change into the pending event. It takes the body of a KindChange push and
// does not retain it. Changes must be added in the order in which they were pushed. A malformed
// body returns an error and changes nothing.
func (e *Events) Add(body []byte) error {
	c, err := decodeChange(new(pack.NewCursor(body)))
	if err != nil {
		return fault.Of(err)
	}
	e.count = c.count
	switch i := e.find(c.Session); {
	case i >= 0:
		e.update(i, &c)
	case len(e.named) < namedMax && e.names(c.what) < EventNamesMax:
		e.name(&c)
	default:
		e.unnamed[c.what]++
	}
	return nil
}

// Merges reports whether Add would combine this presence change with an earlier change of the same
// session, as when a leave cancels a join.
func (e *Events) Merges(body []byte) bool {
	if len(e.named) == 0 {
		return false
	}
	c, err := decodeChange(new(pack.NewCursor(body)))
	return err == nil && e.find(c.Session) >= 0
}

// Count returns the number of visible presences on the stream after the last change.
func (e *Events) Count() uint64 { return e.count }

// Full reports whether the pending event has reached a size limit. If so, a change to another
// session might be counted but left out of the event's member lists.
func (e *Events) Full() bool {
	return len(e.named) == namedMax ||
		max(e.names(joined), e.names(left), e.names(updated)) == EventNamesMax
}

// find returns the index of the session's stored change in e.named, or -1 if it has none.
func (e *Events) find(session grid.SessionID) int {
	for i := range e.named {
		if e.named[i].session == session {
			return i
		}
	}
	return -1
}

// names counts the individually stored changes of one type: join, leave or update.
func (e *Events) names(what what) (n int) {
	for i := range e.named {
		if e.named[i].what() == what {
			n++
		}
	}
	return n
}

// name stores a session's first presence change since the last event. It reuses the buffers of a
// discarded change if possible.
func (e *Events) name(c *change) {
	e.named = slices.Grow(e.named, 1)[:len(e.named)+1]
	m := &e.named[len(e.named)-1]
	*m = named{
		session: c.Session, user: c.User,
		was: c.what != joined, is: c.what != left,
		status: m.status, username: m.username, displayName: m.displayName,
		before: append(m.before[:0], c.Was...),
	}
	m.set(c)
}

// set copies the status, username and display name from c into m's buffers.
func (m *named) set(c *change) {
	m.status, m.away = append(m.status[:0], c.Status...), c.Away
	m.username = append(m.username[:0], c.Username...)
	m.displayName = append(m.displayName[:0], c.DisplayName...)
}

// update merges c into the same session's earlier change, which is stored at index i.
func (e *Events) update(i int, c *change) {
	m := &e.named[i]
	m.user, m.is = c.User, c.what != left
	m.set(c)
	if m.was || m.is {
		return
	}
	forgotten := *m
	copy(e.named[i:], e.named[i+1:])
	last := len(e.named) - 1
	// The join and leave cancel out. Keep the entry just past the end of the slice, so that its
	// buffers can be reused.
	e.named[last] = forgotten
	e.named = e.named[:last]
}

// Empty reports whether there are no changes to push.
func (e *Events) Empty() bool { return len(e.named) == 0 && e.unnamed == [3]int{} }

// Append appends the merged changes as a ChangedEvent for the stream with the given key.
func (e *Events) Append(b, key []byte) []byte {
	b = grid.AppendStream(pack.AppendArray(b, 8), key)
	b = pack.AppendUint(b, e.count)
	names := [3]int{e.names(joined), e.names(left), e.names(updated)}
	for _, what := range [...]what{joined, left, updated} {
		b = e.list(b, what, min(names[what], EventNamesMax))
	}
	for i, n := range names {
		b = pack.AppendUint(b, uint64(n+e.unnamed[i]))
	}
	return b
}

// list appends one of a ChangedEvent's member lists: the first n sessions that joined, left or were
// updated, depending on the what argument.
func (e *Events) list(b []byte, what what, n int) []byte {
	b = pack.AppendArray(b, n)
	for i := 0; n > 0; i++ {
		m := &e.named[i]
		if m.what() != what {
			continue
		}
		n--
		names := grid.Names{Username: pack.View(m.username), DisplayName: pack.View(m.displayName)}
		was := ""
		if what != joined {
			was = pack.View(m.before)
		}
		if what == left {
			b = appendLeaver(b, leaver{m.session, m.user, names, was})
		} else {
			b = appendMember(b, Member{m.session, m.user, pack.View(m.status), names, was, m.away})
		}
	}
	return b
}

// Reset clears e for reuse with any stream.
func (e *Events) Reset() { *e = Events{named: e.named[:0]} }
