package presence

import (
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
//	                                           last and have the status true
//
// Equal states give equal bytes. Encode is read-only, and on a clone it needs no lock.
func (s *Streams) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(s.byKey.Len())))
	member := func(m *member) bool {
		names, status := m.text.cut()
		b := grid.AppendSession(pack.AppendArray(e.Begin(), 4+names.Fields()), m.session)
		b = pack.AppendBytes(b, m.user[:])
		b = pack.AppendUint(b, uint64(m.origin))
		e.End(names.AppendLast(AppendStatus(b, status, m.text == unseen)))
		return e.Err() == nil
	}
	s.byKey.Scan(func(key string, x stream) bool {
		b := pack.AppendBytes(pack.AppendArray(e.Begin(), 2), []byte(key))
		e.End(pack.AppendUint(b, uint64(x.len())))
		x.all(member)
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
		key, x, err := decodeStream(d, s.gen)
		if err != nil {
			return nil, fmt.Errorf("stream %d of %d: %w", i+1, count, err)
		}
		if key <= last {
			return nil, fmt.Errorf("stream %q does not follow %q", key, last)
		}
		if s.members += x.len(); s.members > MembersPerSlotMax {
			return nil, fmt.Errorf("more than %d presences", MembersPerSlotMax)
		}
		s.byKey.Load(key, x)
		s.keys += len(key)
		x.all(func(m *member) bool {
			s.texts += len(m.text)
			return true
		})
		last = key
	}
	return s, nil
}

// decodeStream reads a stream with its presences.
func decodeStream(d *pack.Decoder, gen uint64) (key string, x stream, err error) {
	in := d.Next()
	more := in.Fields(2)
	raw, err := readKey(in)
	if err != nil {
		return "", x, err
	}
	key = string(raw)
	count := in.Uint()
	if err := in.End(more); err != nil {
		return key, x, err
	}
	if count < 1 || count > MembersMax {
		return key, x, fmt.Errorf("%q with %d presences: from 1 to %d", key, count, MembersMax)
	}
	if count > 1 {
		x.group = &group{gen: gen}
	}
	last, hidden := grid.SessionID(0), false
	for i := range count {
		m, err := decodeStoredMember(d.Next())
		if err == nil && m.text == unseen && !hidden {
			last, hidden = 0, true
		}
		if err == nil && (m.session <= last || hidden != (m.text == unseen)) {
			err = fmt.Errorf("session %d does not follow %d", m.session, last)
		}
		if err == nil && hidden && x.group != nil && x.group.shown.find(m.session) != nil {
			err = fmt.Errorf("session %d is there twice", m.session)
		}
		if err != nil {
			return key, x, fmt.Errorf("%q, presence %d of %d: %w", key, i+1, count, err)
		}
		last = m.session
		if count > 1 {
			x.group.append(m)
		} else {
			x.one = m
		}
	}
	return key, x, nil
}

func decodeStoredMember(in *pack.Cursor) (*member, error) {
	more := in.Fields(4)
	m := new(member)
	var err error
	if m.session, err = grid.ReadSession(in); err != nil {
		return nil, err
	}
	if m.user, err = grid.ReadUser(in); err != nil {
		return nil, err
	}
	m.origin = grid.Origin(in.Uint())
	status, hidden, err := ReadStatus(in)
	if err != nil {
		return nil, err
	}
	names, more := grid.ReadLastNames(in, more)
	if m.text = textOf(names, pack.View(status)); hidden {
		m.text = unseen
	}
	return m, cmp.Or(in.End(more), names.Check())
}
