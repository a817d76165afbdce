package party

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes a snapshot:
//
//	[parties]
//	[key, open, hidden, size, label, leader,      each party, in key order, followed by
//	 members, requests, leaving, due]
//	[session, user, origin, conn, names or nil]   its members and join requests
//	[session, streams]                            and its leavers
//
// If members are away, the party's array continues with their absences and the lender.
//
// The output is deterministic. Encoding a clone needs no lock; encoding the original needs the same
// lock as a query.
func (s *Parties) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(s.byKey.Len())))
	s.byKey.Scan(func(key string, p *party) bool {
		fields := partyFields + 2*min(len(p.away), 1)
		b := pack.AppendBytes(pack.AppendArray(e.Begin(), fields), []byte(key))
		b = grid.AppendSession(p.Settings.append(b), p.leader)
		b = pack.AppendUint(b, uint64(len(p.members)))
		b = pack.AppendUint(b, uint64(len(p.requests)))
		if b = pack.AppendInt(pack.AppendUint(b, uint64(len(p.leaving))), p.due); len(p.away) > 0 {
			b = pack.AppendArray(b, len(p.away))
			for _, a := range p.away {
				b = appendAbsence(b, a)
			}
			b = pack.AppendUint(b, uint64(p.lender))
		}
		e.End(b)
		for _, all := range [][]member{p.members, p.requests} {
			for i := range all {
				e.End(appendStoredMember(e.Begin(), all[i]))
			}
		}
		for _, l := range p.leaving {
			b := grid.AppendSession(pack.AppendArray(e.Begin(), 2), l.session)
			e.End(pack.AppendUint(b, uint64(l.streams)))
		}
		return e.Err() == nil
	})
}

// partyFields is how many fields a party has in a snapshot.
const partyFields = 6 + settingsFields

// DecodeState reads and validates a snapshot written by Encode, and consumes nothing after it. Its
// allocations are proportional to the bytes read.
func DecodeState(d *pack.Decoder) (*Parties, error) {
	in := d.Next()
	more := in.Fields(1)
	count := in.Uint()
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("decode party count: %w", err)
	}
	if count > PartiesPerSlotMax {
		return nil, fmt.Errorf("%d parties exceed the limit of %d", count, PartiesPerSlotMax)
	}
	s, last := New(), ""
	for i := range count {
		key, p, err := decodeParty(d)
		if err == nil && key <= last {
			err = fmt.Errorf("key is out of order after %q", last)
		}
		if err != nil {
			return nil, fmt.Errorf("party %d of %d: %w", i+1, count, err)
		}
		s.put(nil, []byte(key), p)
		last = key
	}
	return s, nil
}

func decodeParty(d *pack.Decoder) (key string, p *party, err error) {
	in := d.Next()
	more := in.Fields(partyFields)
	raw, err := readRawKey(in)
	if err != nil {
		return key, nil, err
	}
	key, p = string(raw), new(party)
	if err = p.Settings.read(in); err != nil {
		return key, nil, err
	}
	if p.leader, err = grid.ReadSession(in); err != nil {
		return key, nil, err
	}
	members, requests, leaving := in.Uint(), in.Uint(), in.Uint()
	if p.due = in.Int(); more >= 2 {
		for range in.Array() {
			a, err := decodeAbsence(in)
			if err != nil || len(p.away) == MembersMax {
				return key, nil, cmp.Or(err, errors.New("too many away members"))
			}
			p.away = append(p.away, a)
		}
		p.lender, more = grid.SessionID(in.Uint()), more-2
	}
	if err = in.End(more); err != nil {
		return key, nil, err
	}
	if members > MembersMax || requests > RequestsMax || leaving > LeavingMax+MembersMax {
		return key, nil, fmt.Errorf("too many members (%d), join requests (%d) or leavers (%d)",
			members, requests, leaving)
	}
	if p.members, err = decodeMembers(d, members, nil); err != nil {
		return key, nil, err
	}
	if p.requests, err = decodeMembers(d, requests, p.members); err != nil {
		return key, nil, err
	}
	if find(p.members, p.leader) < 0 {
		return key, nil, fmt.Errorf("leader session %d is not a member", p.leader)
	}
	return key, p, p.decodeLeaving(d, leaving)
}

// decodeLeaving reads the sessions that have left the party but are still on its stream.
func (p *party) decodeLeaving(d *pack.Decoder, count uint64) error {
	for range count {
		in := d.Next()
		more := in.Fields(2)
		session, err := grid.ReadSession(in)
		if err != nil {
			return err
		}
		l := leaver{session, int(min(in.Uint(), math.MaxInt32))}
		if err := in.End(more); err != nil {
			return err
		}
		if p.leaverIndex(session) >= 0 || (l.streams > 0) != (find(p.members, session) >= 0) {
			return fmt.Errorf("leaving session %d is duplicated or inconsistent", session)
		}
		p.leaving = append(p.leaving, l)
	}
	return nil
}

// decodeMembers reads count members from a snapshot. It rejects a session that appears twice, or
// that also appears in others.
func decodeMembers(d *pack.Decoder, count uint64, others []member) (all []member, err error) {
	for range count {
		m, err := decodeStoredMember(d.Next())
		if err != nil {
			return nil, err
		}
		m.names = m.names.Clone()
		if find(all, m.at.Session) >= 0 || find(others, m.at.Session) >= 0 {
			return nil, fmt.Errorf("duplicate session %d", m.at.Session)
		}
		all = append(all, m)
	}
	return all, nil
}

// settingsFields is the number of fields in encoded Settings.
const settingsFields = 4

func (s *Settings) append(b []byte) []byte {
	b = pack.AppendBool(pack.AppendBool(b, s.Open), s.Hidden)
	return pack.AppendString(pack.AppendUint(b, uint64(s.Size)), s.Label)
}

// read decodes and validates the settings.
func (s *Settings) read(in *pack.Cursor) error {
	s.Open, s.Hidden = in.Bool(), in.Bool()
	s.Size = int(min(in.Uint(), math.MaxInt32))
	s.Label = string(in.String())
	return cmp.Or(in.Err(), s.validate())
}
