package matchmaker

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
)

// Member is a session that waits by a ticket, with what its user was called when that was added.
type Member = party.Member

// Entrant is a ticket as others see it: [ticket, party, properties, [member, …]].
type Entrant struct {
	Ticket     grid.ID
	Party      grid.ID // zero: it is one player's
	Properties string
	Members    []Member // who has added it comes first
}

func appendEntrant(b []byte, e Entrant) []byte {
	b = pack.AppendBytes(pack.AppendBytes(pack.AppendArray(b, 4), e.Ticket[:]), e.Party[:])
	return appendList(pack.AppendString(b, e.Properties), e.Members, party.AppendMember)
}

func readEntrant(in *pack.Cursor) (e Entrant, _ error) {
	more := in.Fields(4)
	var errs [3]error
	e.Ticket, errs[0] = readID(in)
	e.Party, errs[1] = readID(in)
	e.Properties = string(in.String())
	e.Members, errs[2] = readList(in, party.ReadMember)
	return e, cmp.Or(cmp.Or(errs[:]...), in.End(more))
}

// Matched tells a player of his match: [ticket, match, named, time, [entrant, …]].
type Matched struct {
	Ticket   grid.ID // the player's own
	Match    grid.ID
	Named    bool  // the studio's script has named the match; else it is a new one that is relayed
	Time     int64 // µs since 1970: a later match of the same player has a greater one
	Entrants []Entrant
}

// DecodeMatched reads the push KindMatched.
func DecodeMatched(in *pack.Cursor) (m Matched, _ error) {
	more := in.Fields(5)
	var errs [3]error
	m.Ticket, errs[0] = readID(in)
	m.Match, errs[1] = readID(in)
	m.Named, m.Time = in.Bool(), in.Int()
	m.Entrants, errs[2] = readList(in, readEntrant)
	return m, cmp.Or(cmp.Or(errs[:]...), in.End(more))
}

// Queued tells a member of a party that its leader has added a ticket: [party's stream, ticket].
type Queued struct{ Party, Ticket grid.ID }

// DecodeQueued reads the push KindQueued.
func DecodeQueued(in *pack.Cursor) (q Queued, _ error) {
	more := in.Fields(2)
	key, err := grid.ReadStream(in, nil)
	if err != nil {
		return q, err
	}
	copy(q.Party[:], key[1:])
	q.Ticket, err = readID(in)
	return q, cmp.Or(err, in.End(more))
}

// Status is what a session waits for: [[ticket, …], deciding, matched or nil].
type Status struct {
	Tickets  []grid.ID // that wait
	Deciding bool      // it is matched, and the studio's script has yet to name the match
	Matched  *Matched  // that is not confirmed yet; nil: there is none
}

func decodeStatus(in *pack.Cursor) (s Status, err error) {
	more := in.Fields(3)
	if s.Tickets, err = readList(in, readID); err != nil {
		return s, err
	}
	if s.Deciding = in.Bool(); !in.Nil() {
		s.Matched = new(Matched)
		*s.Matched, err = DecodeMatched(in)
	}
	return s, cmp.Or(err, in.End(more))
}

// Stats are those of the pool: [tickets, oldest, [[added, matched], …]].
type Stats struct {
	Tickets int    // that wait
	Oldest  int64  // when the first of them was added, µs since 1970; 0: none waits
	Last    []Wait // of the last tickets that were matched, up to ten, the latest last
}

// Wait is that of a ticket, in µs since 1970.
type Wait struct{ Added, Matched int64 }

func appendWaited(b []byte, w Wait) []byte {
	return pack.AppendInt(pack.AppendInt(pack.AppendArray(b, 2), w.Added), w.Matched)
}

func readWaited(in *pack.Cursor) (Wait, error) {
	more := in.Fields(2)
	w := Wait{in.Int(), in.Int()}
	return w, in.End(more)
}

func decodeStats(in *pack.Cursor) (s Stats, err error) {
	more := in.Fields(3)
	s.Tickets, s.Oldest = readCount(in), in.Int()
	s.Last, err = readList(in, readWaited)
	return s, cmp.Or(err, in.End(more))
}

func appendList[T any](b []byte, all []T, one func([]byte, T) []byte) []byte {
	b = pack.AppendArray(b, len(all))
	for _, x := range all {
		b = one(b, x)
	}
	return b
}

func readList[T any](in *pack.Cursor, one func(*pack.Cursor) (T, error)) (all []T, _ error) {
	for range in.Array() {
		x, err := one(in)
		if err != nil {
			return nil, err
		}
		all = append(all, x)
	}
	return all, in.Err()
}

func readNumber(in *pack.Cursor) (int64, error) { return in.Int(), in.Err() }
