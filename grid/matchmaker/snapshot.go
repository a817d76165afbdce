package matchmaker

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes a snapshot, with each section in key order:
//
//	[tickets, matches, players, sessions, parties, last match, [wait, …]]
//	entry                                    for each ticket
//	[number, id, named, time, tickets]       for each match, followed by its tickets' entries
//	[user, session, origin, conn, [ticket number, …], match, due, last match?, names?]
//	[session]                                for each watched session
//	[party and ticket number]                for each watched party
func (p *pool) Encode(e *pack.Encoder) {
	end := func(b []byte) bool {
		e.End(b)
		return e.Err() == nil
	}
	b := pack.AppendArray(e.Begin(), 7)
	for _, n := range [...]int{
		p.tickets.Len(), p.matches.Len(), p.players.len(), p.sessions.Len(), p.parties.Len()} {
		b = pack.AppendUint(b, uint64(n))
	}
	end(appendList(pack.AppendInt(b, p.made), p.last, appendWaited))
	p.tickets.Scan(func(_ int64, t *entry) bool { return end(t.append(e.Begin())) })
	p.matches.Scan(func(number int64, m pendingMatch) bool {
		fields := 5 + min(len(m.others), 1)
		b := pack.AppendBytes(pack.AppendInt(pack.AppendArray(e.Begin(), fields), number), m.id[:])
		b = pack.AppendInt(pack.AppendBool(b, m.named), m.time)
		b = pack.AppendInt(b, int64(len(m.tickets)))
		if len(m.others) > 0 {
			b = pack.AppendInt(b, int64(len(m.others)))
		}
		end(b)
		for _, t := range slices.Concat(m.tickets, m.others) {
			end(t.append(e.Begin()))
		}
		return e.Err() == nil
	})
	p.players.inOrder.Scan(func(x *row) bool { return end(x.append(e.Begin())) })
	p.sessions.Scan(func(s grid.SessionID) bool {
		return end(grid.AppendSession(pack.AppendArray(e.Begin(), 1), s))
	})
	p.parties.Scan(func(key string) bool {
		return end(pack.AppendBytes(pack.AppendArray(e.Begin(), 1), []byte(key)))
	})
}

// playerFields is the number of required fields of a player.
const playerFields = 7

func (x *player) append(b []byte) []byte {
	optional := 0
	if x.renamed != nil {
		optional = 2
	} else if x.lastMatch != (grid.ID{}) {
		optional = 1
	}
	b = pack.AppendBytes(pack.AppendArray(b, playerFields+optional), x.user[:])
	b = grid.AppendSession(b, x.at.Session)
	b = pack.AppendUint(pack.AppendUint(b, uint64(x.at.Origin)), x.at.Conn)
	b = pack.AppendInt(pack.AppendInt(appendList(b, x.tickets, pack.AppendInt), x.match), x.due)
	if optional > 0 {
		b = pack.AppendBytes(b, x.lastMatch[:])
	}
	if optional > 1 {
		b = x.renamed.Append(b)
	}
	return b
}

var errInconsistent = errors.New("inconsistent with the rest of the snapshot")

// decodePool reads and validates a snapshot written by Encode, and consumes nothing after it. Its
// allocations are proportional to the bytes read.
func decodePool(d *pack.Decoder) (_ *pool, err error) {
	p, in := newPool(), d.Next()
	more := in.Fields(7)
	parts := [...]struct {
		name   string
		count  uint64
		decode func(*pack.Decoder) error
	}{{"ticket", in.Uint(), p.decodeTicket}, {"match", in.Uint(), p.decodeMatch},
		{"player", in.Uint(), p.decodePlayer}, {"session", in.Uint(), p.decodeSession},
		{"party", in.Uint(), p.decodeParty}}
	p.made = in.Int()
	p.last, err = readList(in, readWaited)
	if err = cmp.Or(err, in.End(more)); err != nil {
		return nil, fmt.Errorf("decode matchmaker header: %w", err)
	}
	for _, part := range parts {
		for i := range part.count {
			if err := part.decode(d); err != nil {
				return nil, fmt.Errorf("decode matchmaker %s %d of %d: %w",
					part.name, i+1, part.count, err)
			}
		}
	}
	if !p.consistent() {
		return nil, errors.New("matchmaker snapshot has a ticket or match without its players")
	}
	return p, nil
}

func (p *pool) decodeTicket(d *pack.Decoder) error {
	e, err := readEntry(d.Next())
	if err != nil {
		return err
	}
	if last, _, _ := p.tickets.Max(); e.number <= last {
		return errInconsistent
	}
	p.enter(e)
	return nil
}

func (p *pool) decodeMatch(d *pack.Decoder) (err error) {
	var m pendingMatch
	in := d.Next()
	more := in.Fields(5)
	number := in.Int()
	m.id, err = readID(in)
	m.named, m.time = in.Bool(), in.Int()
	count := in.Uint()
	var others uint64
	if more > 0 {
		others = in.Uint()
		more--
	}
	if err := cmp.Or(err, in.End(more)); err != nil {
		return err
	}
	if m.tickets, err = readEntries(d, count); err != nil {
		return err
	}
	if m.others, err = readEntries(d, others); err != nil {
		return err
	}
	last, _, _ := p.matches.Max()
	if number <= last || number > p.made || countPlayers(m.tickets) == 0 {
		return errInconsistent
	}
	p.held += m.propertyBytes()
	if p.matches.Set(number, m); m.time == 0 {
		p.unnamed.Insert(number)
	}
	return nil
}

func readEntries(d *pack.Decoder, count uint64) (all []*entry, _ error) {
	for range count {
		e, err := readEntry(d.Next())
		if err != nil {
			return nil, err
		}
		all = append(all, e)
	}
	return all, nil
}

func (p *pool) decodePlayer(d *pack.Decoder) error {
	var x player
	var errs [4]error
	in := d.Next()
	more := in.Fields(playerFields)
	x.user, errs[0] = grid.ReadUser(in)
	x.at.Session, errs[1] = grid.ReadSession(in)
	x.at.Origin, x.at.Conn = grid.Origin(in.Uint()), in.Uint()
	x.tickets, errs[2] = readList(in, readNumber)
	x.match, x.due = in.Int(), in.Int()
	if more > 0 {
		x.lastMatch, errs[3] = readID(in)
		more--
	}
	if more > 0 {
		x.renamed = new(grid.ReadNames(in).Clone())
		more--
	}
	if err := cmp.Or(cmp.Or(errs[:]...), in.End(more)); err != nil {
		return err
	}
	for _, number := range x.tickets {
		if e, found := p.tickets.Get(number); !found || !e.has(x.user) {
			return errInconsistent
		}
	}
	m, _ := p.matches.Get(x.match)
	if _, twice := p.players.get(x.user); twice || x.due < 0 || (x.due == 0) != (m.time == 0) ||
		x.match != 0 && (m.ticketOf(x.user) == nil || len(x.tickets) > 0) {
		return errInconsistent
	}
	if m.left++; x.match != 0 {
		p.matches.Set(x.match, m)
	}
	p.put(x)
	return nil
}

func (p *pool) decodeSession(d *pack.Decoder) error {
	in := d.Next()
	more := in.Fields(1)
	session, err := grid.ReadSession(in)
	p.sessions.Insert(session)
	return cmp.Or(err, in.End(more))
}

func (p *pool) decodeParty(d *pack.Decoder) error {
	in := d.Next()
	more := in.Fields(1)
	key := string(in.Bytes())
	if p.parties.Insert(key); len(key) != partyWatchBytes {
		return cmp.Or(in.Err(), errInconsistent)
	}
	return in.End(more)
}

// consistent reports whether a decoded pool's references agree. Each ticket must be listed by all
// its players, and each match by at least one player.
func (p *pool) consistent() bool {
	is := true
	p.tickets.Scan(func(number int64, e *entry) bool {
		for _, m := range e.members {
			x, _ := p.playerOf(m)
			is = is && slices.Contains(x.tickets, number)
		}
		return is
	})
	p.matches.Scan(func(_ int64, m pendingMatch) bool {
		is = is && m.left > 0
		return is
	})
	return is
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
