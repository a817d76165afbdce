package presence

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes the state:
//
//	head     [streams]
//	stream   [key, presences]                  in key order, each followed by its presences
//	presence [session, user, origin, status]   plus optional names; hidden presences come
//	                                           last and have the status true; an away session has
//	                                           true after its names
//
// Equal states give equal bytes. Encode is read-only, and on a clone it needs no lock.
func (s *Streams) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(s.streams)))
	var key []byte
	s.members.Ascend("", func(row string) bool {
		if !isOn(row, key) {
			key = append(key[:0], streamOf(row)...)
			b := pack.AppendBytes(pack.AppendArray(e.Begin(), 2), key)
			e.End(pack.AppendUint(b, uint64(max(1, s.several(key).len))))
		}
		m := memberOf(row)
		names, status := m.text.cut()
		fields := 4 + names.Fields()
		if m.text.away() {
			fields = 6
		}
		b := grid.AppendSession(pack.AppendArray(e.Begin(), fields), m.session)
		b = pack.AppendBytes(b, m.user[:])
		b = pack.AppendUint(b, uint64(m.origin))
		if b = AppendStatus(b, status, m.text == unseen); m.text.away() {
			e.End(pack.AppendBool(names.Append(b), true))
		} else {
			e.End(names.AppendLast(b))
		}
		return e.Err() == nil
	})
}

// Decode restores a slot's streams from a snapshot that Encode wrote, and validates them. It
// allocates memory only in proportion to the input read.
func Decode(d *pack.Decoder) (*Streams, error) {
	in := d.Next()
	more := in.Fields(1)
	count := in.Uint()
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("the head of streams: %w", err)
	}
	if count > StreamsPerSlotMax {
		return nil, fmt.Errorf("%d streams: at most %d", count, StreamsPerSlotMax)
	}
	s := New()
	last := ""
	for i := range count {
		key, err := s.decodeStream(d, last)
		if err != nil {
			return nil, fmt.Errorf("stream %d of %d: %w", i+1, count, err)
		}
		last = key
	}
	s.members.Trim()
	return s, nil
}

// decodeStream reads a stream with its presences, and returns its key. That must sort after the
// given one.
func (s *Streams) decodeStream(d *pack.Decoder, after string) (string, error) {
	in := d.Next()
	more := in.Fields(2)
	raw, err := readRawKey(in)
	if err != nil {
		return "", err
	}
	key, count := bytes.Clone(raw), in.Uint()
	switch err := in.End(more); {
	case err != nil:
		return "", err
	case count < 1 || count > MembersMax:
		return "", fmt.Errorf("%q with %d presences: from 1 to %d", key, count, MembersMax)
	case string(key) <= after:
		return "", fmt.Errorf("%q does not follow %q", key, after)
	case s.members.Len()+int(count) > MembersPerSlotMax:
		return "", fmt.Errorf("more than %d presences", MembersPerSlotMax)
	}
	var texts, keys, values, room [valueRoom]byte
	x, counts := stream{len: int(count)}, room[:sharesAt]
	last, hidden := grid.SessionID(0), false
	for i := range count {
		m, err := decodeStoredMember(texts[:0], d.Next())
		if err == nil && m.text == unseen && !hidden {
			last, hidden = 0, true
		}
		if err == nil && (m.session <= last || hidden != (m.text == unseen)) {
			err = fmt.Errorf("session %d does not follow %d", m.session, last)
		}
		if err == nil && hidden && x.seen > 0 && s.Present(key, m.session) {
			err = fmt.Errorf("session %d is there twice", m.session)
		}
		if err != nil {
			return "", fmt.Errorf("%q, presence %d of %d: %w", key, i+1, count, err)
		}
		last = m.session
		s.members.Append(memberKey(keys[:0], key, m.part(), last), m.value(values[:0], key))
		x.seen, counts = x.seen+m.text.seen(), addShare(counts, m.origin, 1)
	}
	if s.streams, s.keys = s.streams+1, s.keys+len(key); count > 1 {
		s.setCounts(key, x, counts)
	}
	return pack.View(key), nil
}

// decodeStoredMember reads a presence, and builds its text in the empty buffer b.
func decodeStoredMember(b []byte, in *pack.Cursor) (m member, err error) {
	more := in.Fields(4)
	if m.session, err = grid.ReadSession(in); err != nil {
		return m, err
	}
	if m.user, err = grid.ReadUser(in); err != nil {
		return m, err
	}
	m.origin = grid.Origin(in.Uint())
	status, hidden, err := ReadStatus(in)
	if err != nil {
		return m, err
	}
	names, more := grid.ReadLastNames(in, more)
	away := false
	if more > 0 && in.Kind() == pack.KindBool {
		away, more = in.Bool(), more-1
	}
	if m.text = textOf(b, names, pack.View(status), away); hidden {
		m.text = unseen
	}
	return m, cmp.Or(in.End(more), names.Check())
}
