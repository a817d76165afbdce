package leaderboard

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// replyBytes is the size of the largest page that fits into a frame of the binary protocol.
const replyBytes = 16<<20 - 4<<10

// shortPageRecords is how many records fit a reply, however large their metadata and names are.
const shortPageRecords = replyBytes / (RecordMetadataBytesMax + 4<<10)

var errReplySize = fault.New(fault.ResourceExhausted,
	"the records have too much metadata for one reply: request fewer records or owners")

// queries lists the internal queries that may block. Clients' reads are not in a table, because
// they are hot and their replies may be partial.
var queries = grid.Handlers[*Boards]{
	kindListed:        grid.Query((*Boards).list),
	kindOwned:         grid.Query((*Boards).owned),
	kindMisnamed:      grid.Query((*Boards).hasMisnamed),
	kindMisplaced:     grid.Query((*Boards).hasMisplaced),
	kindExportBoards:  grid.Query((*Boards).exportBoards),
	kindExportRecords: grid.Query((*Boards).exportRecords),
	kindStripeKeys:    grid.Query((*Boards).listStripes),
}

const unknownQuery = "boards have no query"

// Query executes one leaderboard query and appends the reply to the out buffer. For a striped board
// it appends the stripe layout instead, and returns grid.ErrPartial. Any other error is a
// *fault.Error, and leaves the buffer unmodified. Queries may run concurrently with each other, but
// not with Apply.
func (b *Boards) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind > kindTally {
		return queries.Run(b, unknownQuery, nil, kind, body, out)
	}
	in := pack.NewCursor(body)
	reader, n, err := readReader(&in, in.Array())
	if in.Err() != nil {
		err = in.Err()
	}
	reply := out
	if err == nil {
		reply, err = b.query(kind, &in, n, &reader, out)
	}
	if len(reply)-len(out) > replyBytes && kind < kindTally {
		err = errReplySize
	}
	switch err {
	case nil, grid.ErrPartial:
		return reply, err
	}
	return out, fault.Of(err)
}

// query dispatches a query. The reader is the caller's user id if the caller is shadow-banned, and
// zero otherwise.
func (b *Boards) query(
	kind grid.Kind, in *pack.Cursor, n int, reader *grid.ID, out []byte,
) ([]byte, error) {
	switch kind {
	case KindAround:
		var r AroundRequest
		if _, err := r.decode(in, n); err != nil {
			return out, err
		}
		if asOwner := r.readOptions(in, n); asOwner {
			reader = &r.Owner
		}
		reply, err := b.around(&r, reader, out)
		if len(reply)-len(out) > replyBytes {
			r.Limit = shortPageRecords
			return b.around(&r, reader, out)
		}
		return reply, err
	case KindOwners:
		return b.owners(in, n, reader, out)
	case KindPage:
		var r PageRequest
		if _, err := r.decode(in, n); err != nil {
			return out, err
		}
		reply, err := b.page(&r, reader, out)
		if len(reply)-len(out) > replyBytes {
			r.Limit = shortPageRecords
			return b.page(&r, reader, out)
		}
		return reply, err
	case KindInfo:
		var r InfoRequest
		if _, err := r.decode(in, n); err != nil {
			return out, err
		}
		return b.info(&r, reader, out)
	case kindTally:
		return b.tally(in, n, reader, out)
	}
	return out, grid.NoCommand(unknownQuery, kind)
}

func (b *Boards) info(r *InfoRequest, reader *grid.ID, out []byte) ([]byte, error) {
	x, out, err := b.lookup(r.Board, out)
	if err != nil {
		return out, err
	}
	now := b.view(x, 0, reader)
	reply := InfoReply{
		Sort: x.sort, Operator: x.operator, Records: now.len(),
		Authoritative: x.authoritative, Schedule: x.schedule,
		Keep: time.Duration(x.keep) * time.Second, Metadata: x.metadata,
		Stripes: max(1, x.stripes), End: x.now.end, Unranked: x.unranked, Tournament: x.rules,
		Created: x.created,
	}
	if x.entrants.Records > 0 {
		reply.Entrants = &x.entrants
	}
	for _, end := range b.ends(x, reader) {
		p := b.view(x, end, reader)
		reply.Periods = append(reply.Periods, Period{end, p.len()})
	}
	return AppendInfoReply(out, &reply), nil
}

func (b *Boards) page(r *PageRequest, reader *grid.ID, out []byte) ([]byte, error) {
	x, out, err := b.lookup(r.Board, out)
	if err != nil {
		return out, err
	}
	if len(r.Cursor) == 0 {
		p := b.view(x, r.Period, reader)
		return x.page(&p, b.boardHash(x), r.Rank-1, r.Limit, out), nil
	}
	c, err := x.sort.readCursor(r.Cursor)
	if err != nil {
		return out, err
	}
	p := b.view(x, c.period, reader)
	from, count := 0, 0
	switch {
	case (p.period == nil || c.period == 0) && c.expired(x.now.end) && !x.isStriped():
		return out, errOtherCursor
	case p.period != nil:
		from, count = c.seek(&p, r.Limit)
	}
	return x.page(&p, b.boardHash(x), from, count, out), nil
}

// batch is how many records are read from a ranking.Set at a time.
const batch = 32

// page appends a PageReply that starts at the given zero-based rank. If the period does not exist,
// the page is empty. Once the page exceeds replyBytes, it stops and leaves it incomplete.
func (x *board) page(p *periodView, boardHash uint32, from, limit int, out []byte) []byte {
	if p.period == nil {
		return pack.AppendArray(pack.AppendUint(pack.AppendArray(out, 2), 0), 0)
	}
	total, full := p.len(), len(out)+replyBytes
	count := max(0, min(limit, total-from))
	previous, next := total > 0 && from > 0, count > 0 && from+count < total
	out = pack.AppendUint(pack.AppendArray(out, pageFields(next, previous)), uint64(total))
	out = pack.AppendArray(out, count)
	var records [batch]ranking.Line
	first, last := beyond, ranking.Record{}
	for at, end := from, from+count; at < end && len(out) <= full; {
		n := p.read(at, records[:min(batch, end-at)])
		for i := range records[:n] {
			out = p.append(x, out, &records[i], at+i)
		}
		if at == from {
			first = records[0].Record
		}
		last = records[n-1].Record
		at += n
	}
	if next {
		out = (&cursor{false, p.end, last, boardHash}).appendField(out, x.sort)
	} else if previous {
		out = pack.AppendNil(out)
	}
	if previous {
		out = (&cursor{true, p.end, first, boardHash}).appendField(out, x.sort)
	}
	return out
}

func (b *Boards) around(r *AroundRequest, reader *grid.ID, out []byte) ([]byte, error) {
	x, out, err := b.lookup(r.Board, out)
	if err != nil {
		return out, err
	}
	if r.Owner == (grid.ID{}) {
		return out, errNoOwner
	}
	p, rank, found := b.view(x, r.Period, reader), 0, false
	if p.period != nil {
		_, rank, found = p.find(&r.Owner)
	}
	if !found {
		return out, noRecord(&r.Owner, displayName(x.name))
	}
	first := min(rank-r.before(), p.len()-r.Limit)
	return x.page(&p, b.boardHash(x), max(0, first), r.Limit, out), nil
}

// owners answers an OwnersRequest. The reply's array header needs the number of records in advance.
// The first attempt assumes that every owner has a record. If some do not, the reply is encoded
// again with the correct count.
func (b *Boards) owners(
	in *pack.Cursor, n int, reader *grid.ID, out []byte,
) ([]byte, error) {
	name, count, ends, err := decodeOwners(in, n)
	if err != nil {
		return out, err
	}
	x, out, err := b.lookup(pack.View(name), out)
	if err != nil {
		return out, err
	}
	p := b.view(x, ends, reader)
	if p.period == nil {
		return x.page(&p, 0, 0, 0, out), nil
	}
	for have := count; ; {
		reply := pack.AppendUint(pack.AppendArray(out, 2), uint64(p.len()))
		reply = pack.AppendArray(reply, have)
		reply, found, err := x.appendOwners(&p, *in, count, reply)
		if err != nil || found == have {
			return reply, err
		}
		have = found
	}
}

// appendOwners reads owner ids from the input and appends those owners' records to the reply. It
// returns the number of records found.
func (x *board) appendOwners(
	p *periodView, in pack.Cursor, count int, out []byte,
) (_ []byte, found int, err error) {
	full := len(out) + replyBytes
	for range count {
		if len(out) > full {
			return out, 0, errReplySize
		}
		var id grid.ID
		if err := readOwner(&in, &id); err != nil {
			return out, 0, err
		}
		if line, before, ok := p.find(&id); ok {
			out = p.append(x, out, &line, before)
			found++
		}
	}
	return out, found, nil
}
