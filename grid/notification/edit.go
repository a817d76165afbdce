package notification

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// EditRequest atomically changes stored notifications, without notifying their users. Encoding:
// [[[user or nil, id, subject, content, sender or nil], …]]. Unknown ids are ignored.
//
//codec:generate request
type EditRequest struct {
	Changes []Change // the edits, at most PageMax
}

// Change is an edit to one notification. Empty fields are left unchanged.
//
//codec:generate decode=.decode
type Change struct {
	// the recipient; needed only if several users have this id
	User             grid.ID `codec:"user,nil"`
	ID               grid.ID
	Subject, Content string
	Sender           grid.ID `codec:"user,nil"`
}

func readEdit(in *pack.Cursor, n int) (r EditRequest, err error) {
	if err := grid.CheckFields(n, 1); err != nil {
		return r, err
	}
	count := in.Array()
	if count > PageMax {
		return r, fault.New(fault.InvalidArgument,
			"%d notifications in one request: use up to %d", count, PageMax)
	}
	r.Changes = make([]Change, count)
	for i := range r.Changes {
		if err := r.Changes[i].decode(in); err != nil {
			return r, err
		}
	}
	return r, in.Err()
}

func (c *Change) apply(n *Notification) {
	n.Subject, n.Content = cmp.Or(c.Subject, n.Subject), cmp.Or(c.Content, n.Content)
	n.Sender = cmp.Or(c.Sender, n.Sender)
}

// EditReply is the empty reply to an EditRequest. Encoding: [].
//
//codec:generate decode=decodeEditReply
type EditReply struct{}

// prepareEdit validates an EditRequest and encodes it as the command's body.
func prepareEdit(c *grid.Caller, in *pack.Cursor, n int, out []byte) (key, body []byte, err error) {
	r, err := readEdit(in, n)
	for i := 0; err == nil && i < len(r.Changes); i++ {
		valid := Notification{Subject: "any", Content: "{}", Code: 1}
		r.Changes[i].apply(&valid)
		err = valid.check()
	}
	if err != nil {
		return nil, out, err
	}
	return c.User[:], r.Append(pack.AppendArray(out, 1)), nil
}

// editReads implements grid.Op.Reads.
func editReads(body []byte, want func(*record.Table, ...record.Value)) {
	in := pack.NewCursor(body)
	r, _ := readEdit(&in, in.Array())
	for _, c := range r.Changes {
		if c.User != (grid.ID{}) {
			want(Table, record.UUID(c.User), record.UUID(c.ID))
		}
	}
}

func edit(tx record.Tx, _ int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	r, err := readEdit(&in, in.Array())
	if err != nil {
		return out, err
	}
	for i := range r.Changes {
		c := &r.Changes[i]
		row, n, err := find(tx, c.User, c.ID)
		if row != nil {
			c.apply(&n)
			err = tx.Put(Table, &record.Row{Key: row.Key, Columns: row.Columns, Doc: n.document()})
		} else if err == nil {
			err = editBroadcast(tx, c)
		}
		if err != nil {
			return out, err
		}
	}
	return pack.AppendArray(out, 0), nil
}
