package matchmaker

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// journalMax is how many ticket removals the pool remembers for the Matcher. A Matcher that
	// falls further behind must reread the whole pool.
	journalMax = 1 << 17
	// pageBytes is the approximate amount of data that a Matcher reads per query.
	pageBytes = 512 << 10
)

// journal lists the numbers of recently removed tickets, so that the Matcher can drop them from its
// index. The journal is not replicated, so positions in it differ between replicas. A Matcher reads
// its own node's journal. If it misses a removal and proposes the ticket anyway, the pool reports
// the ticket as missing.
type journal struct {
	ended []int64 // removed tickets; a negated number means a player was renamed instead
	count int64   // total number of entries ever added
}

func (j *journal) note(number int64) {
	if len(j.ended) == journalMax {
		j.ended = append([]int64(nil), j.ended[journalMax/2:]...)
	}
	j.ended = append(j.ended, number)
	j.count++
}

// Query appends the reply to a query to out.
func (p *pool) Query(kind grid.Kind, body, out []byte) (reply []byte, err error) {
	in := pack.NewCursor(body)
	switch kind {
	case KindGet:
		reply, err = p.status(&in, out)
	case KindStats:
		oldest, _, _ := p.tickets.Min()
		reply = pack.AppendInt(pack.AppendArray(out, 3), int64(p.tickets.Len()))
		reply = appendList(pack.AppendInt(reply, oldest), p.last, appendWaited)
	case kindChanges:
		reply, err = p.changes(&in, out)
	case kindLastMatch:
		reply, err = p.lastMatch(&in, out)
	case kindWaiting:
		reply, err = p.listWaiting(&in, out)
	case kindUnnamed:
		reply, err = p.listUnnamed(&in, out)
	default:
		err = fault.New(fault.Unimplemented, "unknown matchmaker query %#04x", uint16(kind))
	}
	if err != nil {
		return out, fault.Of(err)
	}
	return reply, nil
}

func (p *pool) status(in *pack.Cursor, out []byte) ([]byte, error) {
	own, err := readOwn(in)
	x, _ := p.playerOf(Member{Session: own.session, User: own.user})
	out = appendList(pack.AppendArray(out, 3), x.tickets, func(b []byte, number int64) []byte {
		e, _ := p.tickets.Get(number)
		return pack.AppendBytes(b, e.ID[:])
	})
	if out = pack.AppendBool(out, x.match != 0 && x.due == 0); x.due == 0 {
		return pack.AppendNil(out), err
	}
	m, _ := p.matches.Get(x.match)
	return m.appendFor(out, x.user), err
}

// changes describes how the pool has changed since a Matcher's previous query.
//
//codec:generate decode=decodeChanges required=6
type changes struct {
	reset   bool     // the Matcher must discard its index and reread all tickets
	count   int64    // position in the log of removals, for the next query
	ended   []int64  `codec:"number"` // numbers of removed tickets
	added   []*entry `codec:"entry"`  // new tickets, by number
	more    bool     // more new tickets remain to be read
	unnamed int64    // number of the last match that needs Hooks.Matched, or 0
	renamed []*entry `codec:"entry"`
}

// changes returns the tickets added and removed since a Matcher's last query. The request is
// [journal position or -1, number of the last ticket read].
func (p *pool) changes(in *pack.Cursor, out []byte) ([]byte, error) {
	more := in.Fields(2)
	count, after := in.Int(), in.Int()
	reset := count > p.count || count < p.count-int64(len(p.ended))
	if reset {
		count, after = p.count, 0
	}
	out = pack.AppendInt(pack.AppendBool(pack.AppendArray(out, 7), reset), p.count)
	ended := p.ended[len(p.ended)-int(p.count-count):]
	out = appendList(out, ended, pack.AppendInt)
	var added []*entry
	bytes := 0
	p.tickets.Ascend(after+1, func(_ int64, e *entry) bool {
		added, bytes = append(added, e), bytes+e.size()
		return bytes < pageBytes
	})
	unnamed, _ := p.unnamed.Max()
	out = appendList(slices.Grow(out, bytes), added, appendEntry)
	out = pack.AppendBool(out, bytes >= pageBytes)
	return appendList(pack.AppendInt(out, unnamed), p.renamedIn(ended), appendEntry), in.End(more)
}

// listUnnamed lists the matches that wait for Hooks.Matched, after a given match number. The
// request is [match number] and the reply is [[number, [entrant, …]], …].
func (p *pool) listUnnamed(in *pack.Cursor, out []byte) ([]byte, error) {
	more := in.Fields(1)
	var page []byte
	n := 0
	p.unnamed.Ascend(in.Int()+1, func(number int64) bool {
		m, _ := p.matches.Get(number)
		page, n = m.appendEntrants(pack.AppendInt(pack.AppendArray(page, 2), number)), n+1
		return len(page) < pageBytes
	})
	return append(pack.AppendArray(out, n), page...), in.End(more)
}

// hasSeat reports whether key identifies the last match that the matchmaker found for the user. The
// user may join that match even if blocked by another player. It implements grid.Feature.HasSeat.
func hasSeat(ctx context.Context, calls grid.Calls, user grid.ID, key []byte) (bool, error) {
	if grid.StreamKind(key[0]) != grid.StreamMatch {
		return false, nil
	}
	reply, err := calls.Query(ctx, Home(), kindLastMatch,
		pack.AppendBytes(pack.AppendArray(nil, 1), user[:]))
	if err != nil {
		return false, err
	}
	in := pack.NewCursor(reply)
	more := in.Fields(1)
	id, err := readID(&in)
	return id != grid.ID{} && string(match.Key(id)) == string(key), cmp.Or(err, in.End(more))
}

func (p *pool) lastMatch(in *pack.Cursor, out []byte) ([]byte, error) {
	more := in.Fields(1)
	user, err := grid.ReadUser(in)
	x, _ := p.players.get(user)
	return pack.AppendBytes(pack.AppendArray(out, 1), x.lastMatch[:]), cmp.Or(err, in.End(more))
}
