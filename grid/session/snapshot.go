package session

import (
	"errors"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes the state:
//
//	head     [sessions, tokens], then if needed lost seats, party requests, movedAt, endings
//	         and unfollows
//	session  [user, id, secret, prior or nil, origin, conn, ends, streams]   by user and id,
//	         optionally followed by the unacknowledged rename flag, the removal count, Only
//	         and the rejoins flag
//	token    [user, until, id, opened or nil]   used tokens, sorted by these fields
//
// streams is one byte field in the format of type streams. Equal states give equal bytes. Encode is
// read-only, and on a clone it needs no lock.
func (s *Sessions) Encode(e *pack.Encoder) {
	fields := 2
	if len(s.unfollows) > 0 {
		fields = 7
	} else if len(s.endings) > 0 {
		fields = 6
	} else if s.movedAt != 0 {
		fields = 5
	} else if len(s.lostSeats)+len(s.requests) > 0 {
		fields = 4
	}
	head := pack.AppendUint(pack.AppendArray(e.Begin(), fields), uint64(s.rows.Len()))
	if head = pack.AppendUint(head, uint64(s.spent.byUser.Len())); fields > 2 {
		head = s.requests.append(s.lostSeats.append(head))
	}
	if fields > 4 {
		head = pack.AppendInt(head, s.movedAt)
	}
	if fields > 5 {
		head = s.endings.append(head)
	}
	if fields > 6 {
		head = s.unfollows.append(head)
	}
	e.End(head)
	s.ascend(new(grid.ID), 0, func(x entry) bool {
		e.End(x.append(e.Begin(), s.untold.Has(x)))
		return e.Err() == nil
	})
	s.spent.byUser.Scan(func(t token) bool {
		e.End(t.append(e.Begin()))
		return e.Err() == nil
	})
}

func (e entry) append(b []byte, untold bool) []byte {
	fields := 8
	switch {
	case e.rejoins:
		fields = 12
	case e.only != 0:
		fields = 11
	case e.removals > 0:
		fields = 10
	case untold:
		fields = 9
	}
	b = pack.AppendBytes(pack.AppendArray(b, fields), e.user[:])
	b = grid.AppendSession(b, e.id)
	b = pack.AppendBytes(b, e.secret[:])
	if !e.hasPrior {
		b = pack.AppendNil(b)
	} else {
		b = pack.AppendBytes(b, e.prior[:])
	}
	b = pack.AppendUint(b, uint64(e.origin))
	b = pack.AppendUint(b, e.conn)
	b = pack.AppendInt(b, e.ends)
	b = pack.AppendBytes(b, []byte(e.streams))
	if fields > 8 {
		b = pack.AppendBool(b, untold)
	}
	if fields > 9 {
		b = pack.AppendUint(b, uint64(e.removals))
	}
	if fields > 10 {
		b = pack.AppendUint(b, uint64(e.only))
	}
	if fields > 11 {
		b = pack.AppendBool(b, e.rejoins)
	}
	return b
}

func (t *token) append(b []byte) []byte {
	b = pack.AppendBytes(pack.AppendArray(b, 4), t.user[:])
	b = pack.AppendInt(b, t.until)
	b = pack.AppendBytes(b, t.id[:])
	return appendSession(b, t.opened)
}

// Decode restores a slot's sessions from a snapshot that Encode wrote, and validates them. It
// allocates memory only in proportion to the input read.
func Decode(d *pack.Decoder) (*Sessions, error) {
	in := d.Next()
	more := in.Fields(2)
	sessions, tokens := in.Uint(), in.Uint()
	s := New()
	var errs [4]error
	if more >= 2 {
		s.lostSeats, errs[0] = readLinks(in)
		s.requests, errs[1] = readLinks(in)
		if more -= 2; more > 0 {
			s.movedAt, more = in.Int(), more-1
		}
		if more > 0 {
			s.endings, errs[2] = readLinks(in)
			more--
		}
		if more > 0 {
			s.unfollows, errs[3] = readUnfollows(in)
			more--
		}
	}
	if err := errors.Join(errs[0], errs[1], errs[2], errs[3], in.End(more)); err != nil {
		return nil, fmt.Errorf("the head of sessions: %w", err)
	}
	if sessions > SessionsPerSlotMax || tokens > SpentPerSlotMax {
		return nil, fmt.Errorf("%d sessions and %d used tokens: at most %d and %d",
			sessions, tokens, SessionsPerSlotMax, SpentPerSlotMax)
	}
	if err := s.decodeRows(d, sessions); err != nil {
		return nil, err
	}
	if err := s.decodeTokens(d, tokens); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Sessions) decodeRows(d *pack.Decoder, count uint64) error {
	var last entry
	ofUser := 0
	for i := range count {
		x, untold, err := decodeEntry(d.Next())
		if err != nil {
			return fmt.Errorf("session %d of %d: %w", i+1, count, err)
		}
		if i > 0 && !entryLess(last, x) {
			return fmt.Errorf("session %d of %d does not follow the one before", i+1, count)
		}
		if ofUser++; x.user != last.user {
			ofUser = 1
		}
		if ofUser > SessionsOfServersMax {
			return fmt.Errorf("user %v has more than %d sessions", x.user, SessionsOfServersMax)
		}
		s.put(x)
		if untold {
			s.untold.Set(entry{user: x.user, id: x.id})
		}
		last = x
	}
	return nil
}

func decodeEntry(in *pack.Cursor) (x entry, untold bool, err error) {
	more := in.Fields(8)
	if x.user, err = grid.ReadUser(in); err != nil {
		return x, false, err
	}
	if x.id, err = grid.ReadSession(in); err != nil {
		return x, false, err
	}
	if x.secret, err = readSecret(in); err != nil {
		return x, false, err
	}
	if x.hasPrior = !in.Nil(); x.hasPrior {
		if x.prior, err = readSecret(in); err != nil {
			return x, false, err
		}
	}
	x.origin, x.conn = grid.Origin(in.Uint()), in.Uint()
	if x.ends = in.Int(); x.ends < 0 {
		return x, false, fmt.Errorf("a grace that ends at %d", x.ends)
	}
	if x.streams, err = readStreams(in.Bytes()); err != nil {
		return x, false, err
	}
	if more > 0 {
		untold, more = in.Bool(), more-1
	}
	if more > 0 {
		x.removals, more = uint32(min(in.Uint(), math.MaxUint32)), more-1
	}
	if more > 0 {
		x.only, more = Only(in.Uint())&onlyAll, more-1
	}
	if more > 0 {
		x.rejoins = in.Bool()
		more--
	}
	if untold && x.ends != 0 {
		return x, false, errors.New("detached session has an unacknowledged rename")
	}
	return x, untold, in.End(more)
}

func (s *Sessions) decodeTokens(d *pack.Decoder, count uint64) error {
	var last token
	ofUser := 0
	for i := range count {
		t, err := decodeToken(d.Next())
		if err != nil {
			return fmt.Errorf("token %d of %d: %w", i+1, count, err)
		}
		if i > 0 && !tokenLess(last, t) {
			return fmt.Errorf("token %d of %d does not follow the one before", i+1, count)
		}
		if ofUser++; t.user != last.user {
			ofUser = 1
		}
		if ofUser > SpentPerUserMax {
			return fmt.Errorf("user %v has used more than %d tokens", t.user, SpentPerUserMax)
		}
		s.spent.add(t)
		last = t
	}
	return nil
}

func decodeToken(in *pack.Cursor) (t token, err error) {
	more := in.Fields(4)
	if t.user, err = grid.ReadUser(in); err != nil {
		return t, err
	}
	t.until = in.Int()
	if t.id, err = grid.ReadUser(in); err != nil {
		return t, err
	}
	if t.opened, err = sessionOrNil(in); err != nil {
		return t, err
	}
	return t, in.End(more)
}
