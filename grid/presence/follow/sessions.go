package follow

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// packSessions appends the visible members of a status stream, which are sorted by session id. Each
// member is an eight-byte session id followed by four strings with varint length prefixes: the user
// id (empty for the stream's owner), the username, the display name and the status.
func packSessions(b []byte, owner grid.ID, members []presence.Member) []byte {
	for i := range members {
		m, other := &members[i], ""
		if m.User != owner {
			other = string(m.User[:])
		}
		b = binary.BigEndian.AppendUint64(b, uint64(m.Session))
		for _, text := range [...]string{other, m.Username, m.DisplayName, m.Status} {
			b = append(binary.AppendUvarint(b, uint64(len(text))), text...)
		}
	}
	return b
}

// unpackSessions appends the members to out, without copying their texts.
func unpackSessions(s []byte, owner grid.ID, out []presence.Member) []presence.Member {
	text := func() (t string) {
		size, n := binary.Uvarint(s)
		t, s = pack.View(s[n:n+int(size)]), s[n+int(size):]
		return t
	}
	for len(s) > 0 {
		m := presence.Member{User: owner}
		m.Session, s = grid.SessionID(binary.BigEndian.Uint64(s)), s[8:]
		copy(m.User[:], text())
		m.Username, m.DisplayName, m.Status = text(), text(), text()
		out = append(out, m)
	}
	return out
}

// viewChange decodes a presence.StatusChange without copying its texts.
func viewChange(body []byte) (c presence.StatusChange, err error) {
	in := pack.NewCursor(body)
	more := in.Fields(3)
	c.Stamp, c.Visible = in.Int(), in.Bool()
	c.Member, err = presence.ViewMember(&in, 3)
	if more > 0 {
		c.Moved, more = in.Bool(), more-1
	}
	return c, cmp.Or(err, in.End(more))
}

// search finds a session in a sorted list of members.
func search(members []presence.Member, id grid.SessionID) (int, bool) {
	return slices.BinarySearchFunc(members, id, func(m presence.Member, id grid.SessionID) int {
		return cmp.Compare(m.Session, id)
	})
}

// withChange applies a change to a sorted list of members, in place.
func withChange(members []presence.Member, c *presence.StatusChange) []presence.Member {
	switch i, found := search(members, c.Session); {
	case found && c.Visible:
		members[i] = c.Member
	case found:
		return slices.Delete(members, i, i+1)
	case c.Visible:
		return slices.Insert(members, i, c.Member)
	}
	return members
}

// appendEvent appends the presence.ChangedEvent that turns one sorted list of members into another.
func appendEvent(b, key []byte, before, after []presence.Member) []byte {
	var room [3][2]presence.Member
	joined, left, updated := room[0][:0], room[1][:0], room[2][:0]
	for _, m := range after {
		if i, found := search(before, m.Session); !found {
			joined = append(joined, m)
		} else if before[i] != m {
			m.Was = before[i].Status
			updated = append(updated, m)
		}
	}
	for _, m := range before {
		if _, found := search(after, m.Session); !found {
			m.Was = m.Status
			left = append(left, m)
		}
	}
	b = pack.AppendUint(grid.AppendStream(pack.AppendArray(b, 8), key), uint64(len(after)))
	b = appendMembers(appendMembers(appendMembers(b, joined, true), left, false), updated, true)
	for _, n := range [...]int{len(joined), len(left), len(updated)} {
		b = pack.AppendUint(b, uint64(n))
	}
	return b
}

// appendList appends the members as a presence.ListReply.
func appendList(b []byte, members []presence.Member) []byte {
	b = pack.AppendUint(pack.AppendArray(b, 3), uint64(len(members)))
	return pack.AppendNil(appendMembers(b, members, true))
}

func appendMembers(b []byte, members []presence.Member, withStatus bool) []byte {
	fields := 4
	if withStatus {
		fields++
	}
	b = pack.AppendArray(b, len(members))
	for i := range members {
		m := &members[i]
		b = pack.AppendBytes(grid.AppendSession(pack.AppendArray(b, fields), m.Session), m.User[:])
		if withStatus {
			b = pack.AppendString(b, m.Status)
		}
		b = pack.AppendString(m.Names.Append(b), m.Was)
	}
	return b
}
