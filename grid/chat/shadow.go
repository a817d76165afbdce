package chat

import (
	"iter"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// A shadow-banned player's message is stored in full, with the Shadowed flag. Backends receive it
// with the flag, and the sender receives it without. Other players receive an anonymous removed
// message in its place, so that their clients see no gap in the numbering and do not try to fetch
// it.

// shadowedFields is the number of encoded fields in a message from a shadow-banned sender.
const shadowedFields = messageFields + 3

// viewer identifies who is reading chat history, so that shadow bans can be applied.
type viewer struct {
	user grid.ID
	all  bool // the caller is a backend, which also sees shadow-banned players' messages
}

// appendViewer appends the viewer's user id, or nil for a backend.
func appendViewer(b []byte, v viewer) []byte {
	if v.all {
		return pack.AppendNil(b)
	}
	return pack.AppendBytes(b, v.user[:])
}

func readViewer(in *pack.Cursor) (v viewer, err error) {
	if v.all = in.Nil(); !v.all {
		v.user, err = grid.ReadUser(in)
	}
	return v, err
}

// see returns a stored message as this viewer should see it, taking shadow bans into account.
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

// seeAll returns the messages as this viewer should see them, taking shadow bans into account. It
// does not modify the input.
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

// mayBeShadowed reports whether an encoded message has enough fields to include the shadow ban
// flag. It reads only the array header, so ordinary messages need not be decoded.
func mayBeShadowed(stored []byte) bool {
	const arrayOfNone = 0x90
	return len(stored) > 0 && stored[0] >= arrayOfNone+shadowedFields
}

// unmarked encodes the message without its shadow ban flag, so that the sender does not notice the
// ban.
func (m *Message) unmarked() []byte {
	own := *m
	own.Shadowed = false
	return own.encode()
}

// views yields two encodings of a shadow-banned player's message: one for the sender and one for
// backends. If the others argument is true, it also yields a placeholder for all other players.
func (m *Message) views(others bool) iter.Seq2[grid.Audience, []byte] {
	return func(yield func(grid.Audience, []byte) bool) {
		if yield(grid.OfUser(nil, m.Sender), m.unmarked()) &&
			yield(grid.OfServers(nil), m.encode()) && others {
			yield(grid.OfOthers(nil, m.Sender), m.withoutSender(m.Revision))
		}
	}
}

// pushShadowed pushes a shadow-banned player's new or changed message to the sender and to
// backends. If the others argument is true, the remaining players receive a placeholder.
func pushShadowed(t *grid.Turn, key []byte, kind grid.Kind, m *Message, others bool) {
	if t.Effects == nil {
		return
	}
	for to, message := range m.views(others) {
		b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
		t.Effects.BroadcastTo(t, key, to, kind, append(b, message...))
	}
}

// Pushes yields the push body for each audience. An ordinary message has one body for everyone, but
// a shadow-banned player's message has several. The message must have been read as a backend,
// because only backends receive the Shadowed flag.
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
