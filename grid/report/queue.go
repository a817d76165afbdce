package report

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// QueueRequest asks for the players with open reports, longest waiting first.
//
//codec:generate request read=readQueue
type QueueRequest struct {
	Limit  int    `codec:"page=PageMax"` // page size; the default and maximum is 100
	Cursor []byte // Next from the previous page, or nil
}

// QueueReply is a page of reported players.
//
//codec:generate reply
type QueueReply struct {
	Players []Reported
	Next    []byte `codec:"cursor"` // nil on the last page
}

// Reported is a player with open reports.
type Reported struct {
	User     grid.ID `codec:"user"`
	Username string
	Open     int    // the number of open reports
	Since    int64  // when the first of them arrived, in Unix microseconds
	Reason   string // the reason of the latest report
	Last     uint64 // the number of the latest report
}

func (s service) queue(ctx context.Context, _ *grid.Caller, q *QueueRequest) (QueueReply, error) {
	page, err := tables.Scan(ctx, s.Records, cases, record.Range{Index: bySince,
		From: []record.Value{record.Int(1)}, After: q.Cursor, Limit: q.Limit})
	reply, users := QueueReply{Next: page.Next}, []grid.ID(nil)
	for _, row := range page.Rows {
		f := caseFileOf(row)
		reply.Players = append(reply.Players,
			Reported{f.user, "", int(f.last - f.closed), f.since, f.reason, f.last})
		users = append(users, f.user)
	}
	accounts, unnamed := (&account.Client{Calls: s.Calls}).Many(ctx, users, nil)
	for _, x := range accounts {
		reply.Players[slices.Index(users, x.User)].Username = x.Username
	}
	return reply, cmp.Or(err, unnamed)
}

// ListRequest asks for the reports about a player, newest first.
//
//codec:generate request read=readList
type ListRequest struct {
	User   grid.ID `codec:"user"`
	Limit  int     `codec:"page=PageMax"` // page size; the default and maximum is 100
	Cursor []byte  // Next from the previous page, or nil
}

// ListReply is a page of the reports about a player. A short page need not be the last.
//
//codec:generate reply
type ListReply struct {
	Reports []Report
	Closed  uint64 // the reports up to this number are closed
	Last    uint64 // the number of the latest report
	Next    []byte `codec:"cursor"` // nil on the last page
}

func (s service) list(ctx context.Context, _ *grid.Caller, q *ListRequest) (ListReply, error) {
	var reply ListReply
	user := []record.Value{record.UUID(q.User)}
	err := s.Records.View(ctx, func(v record.Reader) error {
		all := record.Range{Prefix: user, Backward: true, After: q.Cursor, Limit: q.Limit}
		record.Preload(v, record.Read{Table: reports, Range: all},
			record.Read{Table: cases, Keys: [][]record.Value{user}})
		row, err := v.Get(cases, user...)
		page, unread := v.Scan(reports, all)
		reply = ListReply{nil, caseFileOf(row).closed, caseFileOf(row).last, page.Next}
		for _, row := range page.Rows {
			r, damaged := parseStored(row)
			reply.Reports, err = append(reply.Reports, r.Report), cmp.Or(err, damaged)
		}
		return cmp.Or(err, unread)
	})
	return reply, err
}

// CloseRequest closes the reports about a player, up to the last one that was read.
//
//codec:generate request read=readClose
type CloseRequest struct {
	User grid.ID `codec:"user"`
	Last uint64  `audit:"detail"` // the number of the last report to close
}

func (s service) close(ctx context.Context, _ *grid.Caller, q *CloseRequest) (Done, error) {
	return Done{}, s.Records.Update(ctx,
		func(tx record.Tx) error { return closeUpTo(tx, q.User, q.Last) })
}

func closeUpTo(tx record.Tx, user grid.ID, number uint64) error {
	row, err := tx.Get(cases, record.UUID(user))
	f := caseFileOf(row)
	if err != nil || min(number, f.last) <= f.closed {
		return err
	}
	if f.closed, f.since = min(number, f.last), 0; f.closed < f.last {
		if row, err = tx.Get(reports, record.UUID(user), record.Uint(f.closed+1)); err != nil {
			return err
		}
		f.since = max(storedOf(row).Expires-KeptFor.Microseconds(), 1)
	}
	return tx.Put(cases, f.row())
}

// SentRequest asks for the reports that a player has filed, oldest first.
//
//codec:generate request read=readSent
type SentRequest struct {
	User   grid.ID `codec:"user,nil"`     // defaults to the caller
	Limit  int     `codec:"page=PageMax"` // page size; the default and maximum is 100
	Cursor []byte  // Next from the previous page, or nil
}

// SentReply is a page of a player's own reports. A short page need not be the last.
//
//codec:generate reply
type SentReply struct {
	Reports []SentReport
	Next    []byte `codec:"cursor"` // nil on the last page
}

// SentReport is what its reporter can see of a report: neither names nor evidence.
type SentReport struct {
	User    grid.ID `codec:"user"` // the reported player
	Created int64   // Unix time in microseconds
	Reason  string
	Details string
}

func (s service) sent(ctx context.Context, c *grid.Caller, q *SentRequest) (SentReply, error) {
	user, err := c.Whom(q.User)
	if err != nil {
		return SentReply{}, err
	}
	own := filedBy(user)
	own.After, own.Limit = q.Cursor, q.Limit
	page, err := tables.Scan(ctx, s.Records, reports, own)
	reply := SentReply{Next: page.Next}
	for _, row := range page.Rows {
		r, damaged := parseStored(row)
		reply.Reports = append(reply.Reports, SentReport{r.user, r.Created, r.Reason, r.Details})
		err = cmp.Or(err, damaged)
	}
	return reply, err
}
