package notification

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// EditRequest atomically changes stored notifications, without notifying their users. Unknown ids
// are ignored.
//
//codec:generate request command read=.read
type EditRequest struct {
	Changes []Change `codec:"max=PageMax,of=notifications"` // the edits, at most PageMax
}

// Change is an edit to one notification. Empty fields are left unchanged.
type Change struct {
	// the recipient; needed only if several users have this id
	User             grid.ID `codec:"user,nil"`
	ID               grid.ID
	Subject, Content string
	Sender           grid.ID `codec:"user,nil"`
}

func (c *Change) apply(n *Notification) {
	n.Subject, n.Content = cmp.Or(c.Subject, n.Subject), cmp.Or(c.Content, n.Content)
	n.Sender = cmp.Or(c.Sender, n.Sender)
}

// EditReply is the empty reply to an EditRequest.
//
//codec:generate reply
type EditReply struct{}

func prepareEdit(by *grid.Caller, r EditRequest) (_ EditRequest, err error) {
	for _, c := range r.Changes {
		valid := Notification{Subject: "any", Content: "{}", Code: 1}
		c.apply(&valid)
		err = cmp.Or(err, by.Limits.CheckMetadata(len(c.Content)), valid.Check())
	}
	return r, err
}

func editReads(r EditRequest, want func(*record.Table, ...record.Value)) {
	for _, c := range r.Changes {
		if c.User != (grid.ID{}) {
			want(Table, record.UUID(c.User), record.UUID(c.ID))
		}
	}
}

func edit(tx record.Tx, _ int64, r EditRequest) (EditReply, error) {
	for i := range r.Changes {
		c := &r.Changes[i]
		row, n, err := find(tx, c.User, c.ID)
		if row != nil {
			c.apply(&n)
			p := personalOf(row)
			err = tx.Put(Table, n.row(p.user, p.number))
		} else if err == nil {
			err = editBroadcast(tx, c)
		}
		if err != nil {
			return EditReply{}, err
		}
	}
	return EditReply{}, nil
}
