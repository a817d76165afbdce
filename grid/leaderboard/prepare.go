package leaderboard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Ops returns the leaderboard operations for one protocol server (edge). The operations share a
// cache of which boards are striped.
func Ops() []grid.Op {
	r := &routes{}
	stripes := func(k grid.Kind) grid.Scatter { return &scatter{r, k} }
	return []grid.Op{
		Create.PreparedBy(prepareCreate),
		grid.Prepared(Delete, prepareDelete),
		grid.Prepared(SetKeep, prepareKeep),
		grid.Prepared(SetRanks, prepareRanks),
		grid.Prepared(Edit, prepareEdit),
		grid.Prepared(Release, prepareRelease),
		Submit.PreparedBy(r.prepareSubmit).ScatteredOver(stripes(KindSubmit)),
		Write.PreparedBy(r.prepareWrite).ScatteredOver(stripes(KindWrite)),
		SubmitRecord.PreparedBy(r.prepareWrite).ScatteredOver(stripes(KindSubmitRecord)),
		Remove.PreparedBy(r.prepareRemove).ScatteredOver(stripes(KindRemove)),
		Join.PreparedBy(r.prepareJoin).ScatteredOver(stripes(KindJoin)),
		Attempt.PreparedBy(r.prepareWrite).ScatteredOver(stripes(KindAttempt)),
		SubmitAttempt.PreparedBy(r.prepareWrite).ScatteredOver(stripes(KindSubmitAttempt)),
		AddAttempts.PreparedBy(r.prepareAttempts).ScatteredOver(stripes(KindAddAttempts)),
		Withdraw.PreparedBy(r.prepareRemove).ScatteredOver(stripes(KindWithdraw)),
		Info.PreparedBy(prepareInfo).ScatteredOver(stripes(KindInfo)),
		Page.PreparedBy(preparePage).ScatteredOver(stripes(KindPage)),
		Around.PreparedBy(prepareAround).ScatteredOver(stripes(KindAround)),
		Owners.PreparedBy(prepareOwners).ScatteredOver(stripes(KindOwners)),
	}
}

func prepareCreate(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r CreateRequest
	if key, err = r.decode(in, n); err == nil {
		_, err = r.readOptions(in, n)
	}
	if err == nil {
		err = c.Limits.Check(grid.BoardMetadataBytesBound, len(r.Metadata))
	}
	if err == nil {
		err = c.Limits.Check(grid.StripesBound, r.Stripes)
	}
	if err != nil {
		return nil, out, err
	}
	if r.Schedule != "" && r.Keep == 0 {
		r.Keep = KeepForever
	}
	boardLimit := c.Limits.Of(grid.BoardsBound)
	if boardLimit == 0 {
		return key, r.Append(pack.AppendArray(out, r.Fields())), nil
	}
	fields := max(createFields, r.Fields())
	body = r.append(pack.AppendArray(out, fields+1), fields)
	return key, pack.AppendUint(body, uint64(boardLimit)), nil
}

func prepareDelete(_ *grid.Caller, r DeleteRequest) (DeleteRequest, error) {
	return r, checkPublicName(r.Board)
}

func (e *routes) prepareSubmit(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r SubmitRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err == nil {
		err = onlyOwn(c, &r.Owner)
	}
	if err == nil {
		err = checkRecordMetadata(c, r.Metadata)
	}
	if err != nil {
		return nil, out, err
	}
	// The code below duplicates routes.route. Calling that method would make r escape to the heap,
	// and this is the hot path.
	by := sender{server: c.Server, shadowed: c.Shadowed}
	if !c.Server { // a backend writes for other users, so do not store its own username
		by.Names = c.Names
	}
	by.nameless = by.Username == "" && mayBeAccount(&r.Owner)
	s, routed := e.stripe(r.Board, &r.Owner)
	if !routed {
		return key, r.appendBody(out, by), nil
	}
	var room [keyBytesMax]byte
	r.Board = pack.View(s.append(room[:0]))
	body = r.appendBody(out, by)
	return keyOf(body[len(out):]), body, nil
}

func checkRecordMetadata(c *grid.Caller, metadata string) error {
	return c.Limits.CheckOr(grid.RecordMetadataBytesBound, len(metadata), recordMetadataDefault)
}

func (e *routes) prepareRemove(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r RemoveRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err == nil {
		err = onlyOwn(c, &r.Owner)
	}
	if err != nil {
		return nil, out, err
	}
	return e.route(&r, &r.Owner, sender{server: c.Server}, key, out)
}

// route appends the command body for a write, and returns the routing key. If the board is known to
// be striped, the write is addressed directly to the owner's stripe.
func (e *routes) route(
	w write, owner *grid.ID, by sender, key, out []byte,
) (_, body []byte, err error) {
	s, routed := e.stripe(w.board(), owner)
	if !routed {
		return key, w.appendBody(out, by), nil
	}
	w.rename(s.key())
	body = w.appendBody(out, by)
	return keyOf(body[len(out):]), body, nil
}

// keyOf returns a command's routing key, which is the first field of its body.
func keyOf(body []byte) []byte {
	in := pack.NewCursor(body)
	in.Array()
	return in.String()
}

func prepareInfo(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r InfoRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err != nil {
		return nil, out, err
	}
	reader := readerOf(c)
	return key, r.Append(appendQueryHeader(out, r.Fields(), &reader)), nil
}

func preparePage(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r PageRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err == nil {
		err = c.Limits.Check(grid.PageRecordsBound, r.Limit)
	}
	if err != nil {
		return nil, out, err
	}
	reader := readerOf(c)
	return key, r.Append(appendQueryHeader(out, r.Fields(), &reader)), nil
}

func prepareAround(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var r AroundRequest
	if key, err = refuseStripeKey(r.decode(in, n)); err == nil {
		err = orCaller(c, &r.Owner)
	}
	if err == nil {
		err = c.Limits.Check(grid.PageRecordsBound, r.Limit)
	}
	if err == nil && n > aroundFields+1 {
		// Read the ExtraBehind flag. Discard the returned asOwner flag, which would let a player
		// see another player's shadow-banned record.
		r.readOptions(in, n)
		err = in.Err()
	}
	if err != nil {
		return nil, out, err
	}
	if c.Server {
		return key, r.appendAsOwner(out), nil
	}
	reader := readerOf(c)
	return key, r.Append(appendQueryHeader(out, r.Fields(), &reader)), nil
}

// prepareOwners validates an OwnersRequest and converts it to a query body. It copies the owner ids
// directly, without building a slice.
func prepareOwners(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	key, count, ends, err := decodeOwners(in, n)
	if _, err := refuseStripeKey(key, err); err != nil {
		return nil, out, err
	}
	if err := c.Limits.Check(grid.PageRecordsBound, count); err != nil {
		return nil, out, err
	}
	r, reader := OwnersRequest{Period: ends}, readerOf(c)
	body = pack.AppendString(appendQueryHeader(out, r.Fields(), &reader), key)
	body = pack.AppendArray(body, count)
	for range count {
		var id grid.ID
		if err := readOwner(in, &id); err != nil {
			return nil, out, err
		}
		body = pack.AppendBytes(body, id[:])
	}
	return key, appendPeriod(body, ends), nil
}

// orCaller replaces a zero owner id with a player's user id. A backend must name the owner, because
// all backends share one user.
func orCaller(c *grid.Caller, owner *grid.ID) error {
	if *owner == (grid.ID{}) && !c.Server {
		*owner = c.User
	}
	if *owner == (grid.ID{}) {
		return fault.New(fault.InvalidArgument,
			"owner is required, because the caller is not a player: set it to the record's user id")
	}
	return nil
}

// onlyOwn defaults the owner to the caller, and rejects a player's write to another owner's record.
func onlyOwn(c *grid.Caller, owner *grid.ID) error {
	if err := orCaller(c, owner); err != nil {
		return err
	}
	if *owner != c.User && !c.Server {
		return fault.New(fault.PermissionDenied,
			"players may change only their own record: connect with a server key to change others")
	}
	return nil
}
