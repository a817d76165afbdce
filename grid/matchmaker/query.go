package matchmaker

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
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
	ended []int64 // removed or paused tickets; negated if a player was renamed or is back
	count int64   // total number of entries ever added
}

func (j *journal) note(number int64) {
	if len(j.ended) == journalMax {
		j.ended = append([]int64(nil), j.ended[journalMax/2:]...)
	}
	j.ended = append(j.ended, number)
	j.count++
}

var queries = grid.Handlers[*pool]{
	KindGet:       grid.Query((*pool).status),
	KindStats:     grid.Query((*pool).stats),
	kindChanges:   (*pool).changes,
	kindLastMatch: grid.Query((*pool).lastMatch),
	kindWaiting:   grid.Query((*pool).listWaiting),
	kindNodes:     grid.Query((*pool).nodes),
	kindUnnamed:   (*pool).listUnnamed,
}

// Query appends the reply to a query to out.
func (p *pool) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(p, "unknown matchmaker query", nil, kind, body, out)
}

func (p *pool) stats(struct{}) (Stats, error) {
	oldest, _, _ := p.tickets.Min()
	return Stats{p.tickets.Len(), oldest, p.last}, nil
}

func (p *pool) status(own ownTicket) (Status, error) {
	x, _ := p.playerOf(Member{Session: own.session, User: own.user})
	s := Status{Deciding: x.match != 0 && x.due == 0}
	for _, number := range x.tickets {
		e, _ := p.tickets.Get(number)
		s.Tickets = append(s.Tickets, e.ID)
	}
	if m, _ := p.matches.Get(x.match); x.due != 0 {
		s.Matched = new(m.matchedFor(x.user, m.entrants(nil)))
	}
	return s, nil
}

//codec:generate command
type changesQuery struct {
	count int64 // position in the journal, or -1
	after int64 // number of the last ticket read
}

// changes describes how the pool has changed since a Matcher's previous query.
//
//codec:generate reply required=6
type changes struct {
	reset   bool     // the Matcher must discard its index and reread all tickets
	count   int64    // position in the log of removals, for the next query
	ended   []int64  // numbers of removed tickets
	added   []*entry `codec:"entry"` // new tickets, by number
	more    bool     // more new tickets remain to be read
	unnamed int64    // number of the last match that needs Hooks.Matched, or 0
	renamed []*entry `codec:"entry"`
}

// changes returns the tickets added and removed since a Matcher's last query. The reply can be
// large, so it grows the buffer only once.
func (p *pool) changes(_ *grid.Turn, body, out []byte) ([]byte, error) {
	q, err := decodeChangesQuery(new(pack.NewCursor(body)))
	c := changes{reset: q.count > p.count || q.count < p.count-int64(len(p.ended)), count: p.count}
	if c.reset {
		q = changesQuery{count: p.count}
	}
	c.ended = p.ended[len(p.ended)-int(p.count-q.count):]
	bytes := 0
	p.tickets.Ascend(q.after+1, func(_ int64, e *entry) bool {
		if !p.paused(e) {
			c.added, bytes = append(c.added, e), bytes+e.size()
		}
		return bytes < pageBytes
	})
	c.unnamed, _ = p.unnamed.Max()
	c.more, c.renamed = bytes >= pageBytes, slices.DeleteFunc(p.renamedIn(c.ended), p.paused)
	return appendChanges(slices.Grow(out, bytes), c), err
}

//codec:generate command
type unnamedQuery struct{ after int64 }

//codec:generate reply bare
type unnamedReply struct{ matches []unnamedMatch }

//codec:generate append=.append
type unnamedMatch struct {
	number  int64
	tickets []Entrant
}

// listUnnamed lists the matches that wait for Hooks.Matched, after a given match number. It encodes
// an unnamedReply one match at a time, to limit its size.
func (p *pool) listUnnamed(_ *grid.Turn, body, out []byte) ([]byte, error) {
	q, err := decodeUnnamedQuery(new(pack.NewCursor(body)))
	var page []byte
	n := 0
	p.unnamed.Ascend(q.after+1, func(number int64) bool {
		m, _ := p.matches.Get(number)
		page, n = (&unnamedMatch{number, m.entrants(nil)}).append(page), n+1
		return len(page) < pageBytes
	})
	return append(pack.AppendArray(out, n), page...), err
}

// hasSeat reports whether key identifies the last match that the matchmaker found for the user. The
// user may join that match even if blocked by another player. It implements grid.Feature.HasSeat.
func hasSeat(ctx context.Context, calls grid.Calls, user grid.ID, key []byte) (bool, error) {
	if grid.StreamKind(key[0]) != grid.StreamMatch {
		return false, nil
	}
	r, err := call.Query[lastMatchReply](ctx, calls, Home(), kindLastMatch,
		call.UserQuery{User: user})
	return r.id != grid.ID{} && string(match.Key(r.id)) == string(key), err
}

//codec:generate reply
type lastMatchReply struct{ id grid.ID }

func (p *pool) lastMatch(q call.UserQuery) (lastMatchReply, error) {
	x, _ := p.players.get(q.User)
	return lastMatchReply{x.lastMatch}, nil
}
