package leaderboard

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// scatter handles one kind of request to a striped board. It implements grid.Scatter.
type scatter struct {
	*routes
	kind grid.Kind
}

// Gather reads a striped board by querying all its stripes and merging the results. The stripes are
// read at different moments, so the reply is exact only when there are no concurrent writes.
func (s *scatter) Gather(body, part []byte, read grid.Read, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	n := in.Array()
	reader, n, err := readReader(&in, n)
	reply := out
	if err = cmp.Or(in.Err(), err); err == nil {
		reply, err = s.gather(&in, n, part, forReader{read, reader}, out)
	}
	if err == nil && len(reply)-len(out) > replyBytes {
		err = errReplySize
	}
	if err != nil {
		return out, fault.Of(err)
	}
	return reply, nil
}

func (s *scatter) gather(
	in *pack.Cursor, n int, part []byte, read forReader, out []byte,
) ([]byte, error) {
	switch s.kind {
	case KindInfo:
		var r InfoRequest
		if _, err := r.decode(in, n); err != nil {
			return out, err
		}
		g, err := s.open(r.Board, 0, part, read)
		if err != nil {
			return out, err
		}
		return g.info(out)
	case KindPage:
		var r PageRequest
		if _, err := r.decode(in, n); err != nil {
			return out, err
		}
		g, err := s.open(r.Board, r.Period, part, read)
		if err != nil {
			return out, err
		}
		return g.page(&r, out)
	case KindAround:
		var r AroundRequest
		if _, err := r.decode(in, n); err != nil {
			return out, err
		}
		if asOwner := r.readOptions(in, n); asOwner {
			read.reader = r.Owner
		}
		g, err := s.open(r.Board, r.Period, part, read)
		if err != nil {
			return out, err
		}
		return g.around(&r, out)
	}
	name, count, end, err := decodeOwners(in, n)
	if err != nil {
		return out, err
	}
	g, err := s.open(pack.View(name), end, part, read)
	if err != nil {
		return out, err
	}
	return g.owners(*in, count, out)
}

// forReader pairs a slot query function with the id of the player who is reading a board. The id is
// set only if the player is shadow-banned, so that replies include the player's own hidden record.
type forReader struct {
	read   grid.Read
	reader grid.ID
}

// gather is the state of one read across the stripes of a board.
type gather struct {
	forReader
	name      string
	sort      Sort
	end       int64  // the end of the period being read
	boardHash uint32 // hash of the board's name to include in cursors, or 0
	stripes   []stripeState
	body      []byte // buffer for queries
	reply     []byte // buffer for replies
	bytes     int    // the size of the records read so far
}

// gatheredBytesMax limits what one request reads from the stripes. A merge reads over twice as many
// records as it returns.
const gatheredBytesMax = 4 * replyBytes

// stripeState holds a stripe's key, slot and last known record count.
type stripeState struct {
	key   string
	slot  grid.Slot
	total int // the number of records in the stripe as of its latest reply
}

// open starts a read of a striped board. The part argument is the encoded stripe layout from the
// board's own slot. An end of 0 selects the current period. Stripes reset at slightly different
// moments, so the first stripe decides which period is current.
func (s *scatter) open(name string, end int64, part []byte, read forReader) (*gather, error) {
	in := pack.NewCursor(part)
	n := in.Array()
	root := stripe{name: name, born: in.Int(), of: size(&in)}
	g := &gather{forReader: read, name: name, sort: Sort(number(&in)), end: in.Int()}
	if in.Err() != nil || n < partFields || root.of < 2 || root.of > StripesMax {
		return nil, fault.New(fault.Internal, "board %q returned an invalid stripe layout", name)
	}
	if in.Bool() {
		g.boardHash = hashName(name)
	}
	if end != 0 {
		g.end = end
	}
	g.stripes = make([]stripeState, root.of)
	for i := range g.stripes {
		root.number = i
		key := root.key()
		g.stripes[i] = stripeState{key: key, slot: grid.SlotOf(key)}
	}
	g.stripes[0].slot = grid.SlotOf(name)
	s.learn(g.stripes[0].key)
	return g, nil
}

// ask queries stripe i. The reply is valid until the next call. If the stripe is not yet created or
// already dropped, ask returns false and no error.
func (g *gather) ask(i int, kind grid.Kind, q grid.Request) (pack.Cursor, bool, error) {
	g.body = q.Append(appendQueryHeader(g.body[:0], q.Fields(), &g.reader))
	var err error
	g.reply, err = g.read(g.stripes[i].slot, kind, g.body, g.reply[:0])
	if fault.CodeOf(err) == fault.NotFound {
		return pack.Cursor{}, false, nil
	}
	return pack.NewCursor(g.reply), true, err
}

// records reads a page from stripe i. A missing stripe counts as empty.
func (g *gather) records(i int, kind grid.Kind, q grid.Request) (PageReply, error) {
	in, there, err := g.ask(i, kind, q)
	if err != nil || !there {
		return PageReply{}, err
	}
	if g.bytes += len(in.Rest()); g.bytes > gatheredBytesMax {
		return PageReply{}, errReplySize
	}
	page, err := DecodePageReply(&in)
	g.stripes[i].total = page.Total
	return page, err
}

// total returns the number of records in all stripes.
func (g *gather) total() int {
	n := 0
	for i := range g.stripes {
		n += g.stripes[i].total
	}
	return n
}

// tallyRequest asks a stripe how many of its records rank before each of the given sort keys.
type tallyRequest struct {
	key    string
	end    int64
	sort   Sort
	places []ranking.Record
}

func (r *tallyRequest) Fields() int { return 3 }

func (r *tallyRequest) Append(b []byte) []byte {
	b = pack.AppendInt(pack.AppendString(b, r.key), r.end)
	b = pack.AppendArray(b, placeFields*len(r.places))
	for i := range r.places {
		b = r.sort.appendPlace(b, &r.places[i])
	}
	return b
}

// tally asks every stripe how many of its records rank before each sort key in the places argument.
// It calls the callback once per stripe and key.
func (g *gather) tally(places []ranking.Record, each func(stripe, place, before int)) error {
	r := tallyRequest{end: g.end, sort: g.sort, places: places}
	for i := range g.stripes {
		r.key = g.stripes[i].key
		in, there, err := g.ask(i, kindTally, &r)
		if err != nil {
			return err
		}
		if !there {
			continue
		}
		in.Array()
		g.stripes[i].total = size(&in)
		if n := in.Array(); in.Err() == nil && n != len(places) {
			return fmt.Errorf("a stripe of board %q returned %d counts, want %d",
				g.name, n, len(places))
		}
		for place := range places {
			each(i, place, size(&in))
		}
		if err := in.Err(); err != nil {
			return err
		}
	}
	return nil
}

// place returns the sort key of a record from a stripe's reply.
func (s Sort) place(r *Record) ranking.Record {
	at := ranking.Record{
		Owner: r.Owner, Score: s.key(r.Score), Sub: s.key(r.Subscore), Stamp: r.Stamp,
	}
	if r.Writes > 0 && !r.marked {
		at.Stamp = s.tie(&r.Owner)
	}
	return at
}

// talliesMax limits the work of looking up owners on a striped board: the number of owners
// multiplied by the number of stripes. Ranking one owner in one stripe takes about a microsecond.
const talliesMax = 4096

// owners reads the records of the requested owners from a striped board. The input must be
// positioned at the first owner id.
func (g *gather) owners(in pack.Cursor, count int, out []byte) ([]byte, error) {
	of := len(g.stripes)
	if count*of > talliesMax {
		return out, fault.OverLimit(
			"the request has %d owners: use at most %d for board %q, which has %d stripes",
			count, talliesMax/of, g.name, of)
	}
	asked := make([]grid.ID, count)
	parts := make([][]grid.ID, of)
	for i := range asked {
		if err := readOwner(&in, &asked[i]); err != nil {
			return out, err
		}
		number := stripeOf(&asked[i], of)
		parts[number] = append(parts[number], asked[i])
	}
	found := make(map[grid.ID]*Record, count)
	var records []Record
	for i, owners := range parts {
		if len(owners) == 0 {
			continue
		}
		r := OwnersRequest{Board: g.stripes[i].key, Owners: owners, Period: g.end}
		page, err := g.records(i, KindOwners, &r)
		if err != nil {
			return out, err
		}
		records = append(records, page.Records...)
	}
	places := make([]ranking.Record, len(records))
	for i := range records {
		records[i].Rank = 1
		places[i] = g.sort.place(&records[i])
		found[records[i].Owner] = &records[i]
	}
	err := g.tally(places, func(_, place, before int) { records[place].Rank += before })
	if err != nil {
		return out, err
	}
	ordered := make([]Record, 0, count)
	for i := range asked {
		if r := found[asked[i]]; r != nil {
			ordered = append(ordered, *r)
		}
	}
	out = pack.AppendUint(pack.AppendArray(out, 2), uint64(g.total()))
	return appendRecords(out, ordered), nil
}

// appendRecords encodes the records of stripes for the client.
func appendRecords(b []byte, records []Record) []byte {
	b = pack.AppendArray(b, len(records))
	for i := range records {
		r := &records[i]
		score, sub := r.Score, r.Subscore
		if r.marked && r.Writes == 0 { // an entrant without a score
			score, sub = 0, 0
		}
		b = appendRecord(b, &r.Owner, score, sub, r.Stamp, r.Rank, r.Metadata, r.detail())
	}
	return b
}

// info returns a striped board's settings and total record counts. The settings come from the first
// stripe. The counts are added up by period end time, because a period may be over in one stripe
// and still current in another.
func (g *gather) info(out []byte) ([]byte, error) {
	var all InfoReply
	records := map[int64]int{}
	for i := range g.stripes {
		in, there, err := g.ask(i, KindInfo, &InfoRequest{Board: g.stripes[i].key})
		if err != nil {
			return out, err
		}
		if !there {
			continue
		}
		r, err := DecodeInfoReply(&in)
		if err != nil {
			return out, err
		}
		if i == 0 {
			all = r
		}
		records[r.End] += r.Records
		for _, p := range r.Periods {
			records[p.End] += p.Records
		}
	}
	if all.Stripes == 0 {
		return out, noBoard(g.name) // the board was deleted during the read
	}
	all.Records, all.Periods = records[all.End], nil
	for end, n := range records {
		// List the past periods. Once a tournament is over, all.End is 0 and every period with an
		// end time is in the past.
		if n > 0 && (end < all.End || all.End == 0 && end != 0) {
			all.Periods = append(all.Periods, Period{end, n})
		}
	}
	slices.SortFunc(all.Periods, func(a, b Period) int { return int(a.End - b.End) })
	// Each stripe reports only its latest periods, so the counts of older ones may be incomplete.
	all.Periods = all.Periods[max(0, len(all.Periods)-PeriodsMax):]
	return AppendInfoReply(out, &all), nil
}
