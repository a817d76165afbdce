package chat

import (
	"iter"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// What a shadow-banned player says is stored whole, with a mark. The player gets it as any other
// message, and the studio's servers with the mark. Other players get what withoutSender leaves: so
// numbers have no gap, and no reader asks again.

// shadowedFields is how many fields a message has that is shadowed.
const shadowedFields = messageFields + 3

// endFields is how many fields appendEnd appends.
func (m *Message) endFields() int {
	if m.Shadowed {
		return shadowedFields - messageFields
	}
	return endFields(m.Names, m.Changed)
}

// appendEnd appends what stands behind the content.
func (m *Message) appendEnd(b []byte) []byte {
	if m.Shadowed {
		return pack.AppendBool(pack.AppendInt(m.Names.Append(b), m.Changed), true)
	}
	return appendEnd(b, m.Names, m.Changed)
}

// viewer is who reads messages.
type viewer struct {
	user grid.ID
	all  bool // the studio's server, which sees all
}

// see returns a stored message as the viewer gets it.
func (v viewer) see(stored []byte) ([]byte, error) {
	if v.all || !mayBeShadowed(stored) {
		return stored, nil
	}
	m, err := parse(stored)
	switch {
	case err != nil || !m.Shadowed:
		return stored, err
	case m.Sender != v.user:
		return m.withoutSender(m.Revision), nil
	}
	return m.unmarked(), nil
}

// seeAll is see for messages of a tail, which stay as they are.
func (v viewer) seeAll(rows [][]byte) ([][]byte, error) {
	if v.all || !slices.ContainsFunc(rows, mayBeShadowed) {
		return rows, nil
	}
	rows = slices.Clone(rows)
	for i, stored := range rows {
		var err error
		if rows[i], err = v.see(stored); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

// mayBeShadowed says whether a stored message has as many fields as one that is shadowed. It looks
// at the first byte, and so costs readers of others nothing.
func mayBeShadowed(stored []byte) bool {
	const arrayOfNone = 0x90
	return len(stored) > 0 && stored[0] >= arrayOfNone+shadowedFields
}

// unmarked returns the message as its sender gets it.
func (m *Message) unmarked() []byte {
	own := *m
	own.Shadowed = false
	return own.encode()
}

// views yields what each audience gets of a message that is shadowed: its sender, the studio's
// servers, and if others are to be told, these.
func (m *Message) views(others bool) iter.Seq2[grid.Audience, []byte] {
	return func(yield func(grid.Audience, []byte) bool) {
		if yield(grid.OfUser(nil, m.Sender), m.unmarked()) &&
			yield(grid.OfServers(nil), m.encode()) && others {
			yield(grid.OfOthers(nil, m.Sender), m.withoutSender(m.Revision))
		}
	}
}

// pushShadowed pushes a message that is shadowed, or a change of it.
func pushShadowed(t *grid.Turn, key []byte, kind grid.Kind, m *Message, others bool) {
	if t.Effects == nil {
		return
	}
	for to, message := range m.views(others) {
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
		t.Effects.BroadcastTo(t, key, to, kind, append(b, message...))
	}
}

// Pushes yields the pushes of an event whose message was read by the studio's server: the body for
// each audience. A message that is not shadowed has one, for all.
func (e *MessageEvent) Pushes(yield func(to grid.Audience, body []byte) bool) {
	if !e.Message.Shadowed {
		yield(nil, e.Append(nil))
		return
	}
	for to, message := range e.Message.views(true) {
		if !yield(to, append(grid.AppendStream(pack.AppendArray(nil, 2), e.Key), message...)) {
			return
		}
	}
}
