package leaderboard

import (
	"cmp"
	"math"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Each request's decode method reads and validates n fields, and returns the board's name. The same
// methods decode command bodies, which need validation too because they may come from an old log or
// a peer. The returned name and the request's Board field alias the input and must not be retained.

func (r *CreateRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = refuseStripeKey(boardName(in, n, 1))
	if err != nil {
		return nil, err
	}
	s, err := decodeSettings(in, n-1)
	if err != nil {
		return nil, err
	}
	*r = CreateRequest{
		Board: pack.View(name), Sort: s.sort, Operator: s.operator, Authoritative: s.authoritative,
		Schedule: s.schedule, Keep: time.Duration(s.keep) * time.Second, Metadata: s.metadata,
		Stripes: s.stripes,
	}
	return name, nil
}

// readOptions reads the optional Unranked flag and tournament rules, and validates the rules. The n
// argument is the request's field count.
func (r *CreateRequest) readOptions(in *pack.Cursor, n int) (found bool, err error) {
	var set settings
	found = n > createFields && set.readOptions(in)
	r.Unranked, r.Tournament = set.unranked, set.rules
	switch x := set.rules; {
	case x == nil:
		return found, nil
	case in.Err() != nil:
		return false, in.Err()
	case x.End != 0 && x.End <= x.Start:
		return false, fault.New(fault.InvalidArgument,
			"a tournament from %d to %d: let it end after its start, or never", x.Start, x.End)
	}
	return found, set.rules.check(r.Stripes > 1)
}

// settings returns the requested settings, without copying their strings.
func (r *CreateRequest) settings() settings {
	return settings{
		sort: r.Sort, operator: r.Operator, authoritative: r.Authoritative,
		schedule: r.Schedule, keep: int64(r.Keep / time.Second), metadata: r.Metadata,
		stripes: r.Stripes, options: options{r.Unranked, r.Tournament},
	}
}

// decodeSettings reads a board's settings from up to n fields. Missing fields get their defaults.
func decodeSettings(in *pack.Cursor, n int) (s settings, err error) {
	if n > 0 {
		s.sort = Sort(number(in))
	}
	if n > 1 {
		s.operator = Operator(number(in))
	}
	s.authoritative = n > 2 && in.Bool()
	if n > 3 {
		s.schedule = text(in)
	}
	if n > 4 {
		s.keep = in.Int()
	}
	if n > 5 {
		s.metadata = text(in)
	}
	if n > 6 {
		s.stripes = int(number(in))
	}
	if s.stripes == 1 {
		s.stripes = 0
	}
	return s, cmp.Or(in.Err(), s.check())
}

func (r *SubmitRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = boardName(in, n, 3)
	if err != nil {
		return nil, err
	}
	r.Board = pack.View(name)
	if r.Owner, err = ownerOrCaller(in); err != nil {
		return nil, err
	}
	r.Score, r.Subscore, r.Metadata = in.Int(), 0, ""
	if n > 3 {
		r.Subscore = in.Int()
	}
	if n > 4 {
		r.Metadata = text(in)
	}
	switch {
	case in.Err() != nil:
		return nil, in.Err()
	case r.Score == math.MinInt64 || r.Subscore == math.MinInt64:
		return nil, errRange
	case r.Metadata == "":
		return name, nil
	}
	return name, checkText("record's metadata", r.Metadata, RecordMetadataBytesMax)
}

func (r *RemoveRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = boardName(in, n, 1)
	if err != nil {
		return nil, err
	}
	*r = RemoveRequest{Board: pack.View(name)}
	if n > 1 {
		r.Owner, err = ownerOrCaller(in)
	}
	return name, err
}

// sender records who sent a write and how the write has been redirected so far. In the command body
// it follows the request's fields, as [server, fresh, names, asked, shadowed]. Empty trailing
// fields are omitted.
type sender struct {
	server bool // a backend sent the write
	// fresh is set if the board's own slot has just redirected the write to a stripe. If that
	// stripe is missing, it is still being created, and redirecting back would not help.
	fresh      bool
	grid.Names      // the owner's username and display name, if known
	nameless   bool // the write may be redirected to look up the owner's username
	asked      bool // the write was already redirected to look up the owner's username
	shadowed   bool // the owner is shadow-banned
	// The tournament flag is set for all tournament operations, and the joins flag only for
	// KindJoin. Both are derived from the command's kind and are not encoded.
	tournament, joins bool
}

// fields returns the number of fields that append writes.
func (s sender) fields() int {
	switch {
	case s.shadowed:
		return 5
	case s.nameless:
		return 4
	case s.Username != "":
		return 3
	case s.fresh:
		return 2
	case s.server:
		return 1
	}
	return 0
}

func (s sender) append(b []byte) []byte {
	n := s.fields()
	if n > 0 {
		b = pack.AppendBool(b, s.server)
	}
	if n > 1 {
		b = pack.AppendBool(b, s.fresh)
	}
	if n > 2 {
		b = s.Names.Append(b)
	}
	if n > 3 {
		b = pack.AppendBool(b, s.asked)
	}
	if n > 4 {
		b = pack.AppendBool(b, s.shadowed)
	}
	return b
}

// decodeSender reads the sender information at the end of a command body that has n fields. The
// known argument is the number of request fields that come first.
func decodeSender(in *pack.Cursor, n, known int) (s sender, err error) {
	s.server = n > known && in.Bool()
	s.fresh = n > known+1 && in.Bool()
	if n > known+2 {
		s.Names = grid.ReadNames(in)
	}
	if n > known+3 {
		s.nameless, s.asked = true, in.Bool()
	}
	s.shadowed = n > known+4 && in.Bool()
	return s, in.Err()
}

func (r *InfoRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = boardName(in, n, 1)
	r.Board = pack.View(name)
	return name, err
}

func (r *PageRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = boardName(in, n, 3)
	if err != nil {
		return nil, err
	}
	*r = PageRequest{Board: pack.View(name)}
	rank, period := in.Int(), int64(0)
	if r.Limit, err = limit(in); err != nil {
		return nil, err
	}
	if n > 3 {
		period = in.Int()
	}
	if n > 4 && !in.Nil() {
		r.Cursor = in.Bytes()
	}
	switch {
	case in.Err() != nil:
		return nil, in.Err()
	case len(r.Cursor) > 0: // the cursor overrides the rank and the period
		r.Rank = 1
		c, err := Descending.readCursor(r.Cursor)
		if err == nil && c.boardHash != 0 && c.boardHash != hashName(r.Board) {
			err = errOtherCursor
		}
		return name, err
	case rank < 1:
		return nil, fault.New(fault.InvalidArgument, "invalid rank %d: ranks start at 1", rank)
	}
	r.Rank, r.Period = int(min(rank, math.MaxInt32)), period
	return name, checkPeriod(period)
}

func (r *AroundRequest) decode(in *pack.Cursor, n int) (name []byte, err error) {
	name, err = boardName(in, n, 3)
	if err != nil {
		return nil, err
	}
	r.Board = pack.View(name)
	if r.Owner, err = ownerOrCaller(in); err != nil {
		return nil, err
	}
	if r.Limit, err = limit(in); err != nil {
		return nil, err
	}
	r.Period, err = periodEnd(in, n, 3)
	return name, err
}

// decodeOwners decodes an OwnersRequest except for the owner ids, and leaves the input positioned
// at the first id. Callers can then process the ids one by one, without building a slice.
func decodeOwners(in *pack.Cursor, n int) (name []byte, count int, ends int64, err error) {
	if name, err = boardName(in, n, 2); err != nil {
		return nil, 0, 0, err
	}
	count = in.Array()
	if in.Err() == nil && (count < 1 || count > OwnersMax) {
		return nil, 0, 0, fault.OverLimit(
			"the request has %d owners: use 1 to %d", count, OwnersMax)
	}
	if n > 2 {
		behind := *in
		for range count {
			behind.Skip()
		}
		if ends, err = periodEnd(&behind, n, 2); err != nil {
			return nil, 0, 0, err
		}
	}
	return name, count, ends, in.Err()
}

// periodEnd reads the optional period field that follows a request's required fields. It returns 0
// if the field is absent.
func periodEnd(in *pack.Cursor, n, known int) (int64, error) {
	if n <= known {
		return 0, nil
	}
	ends := in.Int()
	return ends, cmp.Or(in.Err(), checkPeriod(ends))
}

func checkPeriod(ends int64) error {
	if ends >= 0 {
		return nil
	}
	return fault.New(fault.InvalidArgument,
		"invalid period %d: use an end time from board.info, or 0 for the current period", ends)
}
