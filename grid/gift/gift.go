// Package gift grants currency and a notification to all players, or to a list of players.
//
// Sending a gift stores it once. Each player receives it on becoming active: a node's Deliverer
// hears of logins and requests, and also visits the players who are connected when a gift is sent.
//
// # Tables
//
//	gifts         one row per gift, keyed by its name
//	gift_lists    the sorted user ids of a gift that is not for everyone, until the gift ends
//	gift_version  one row that counts the gifts and their changes, which nodes poll
//	gift_claims   per user, the number of the last gift that the user has received
//
// # Invariants
//
//	I1  A player receives a gift at most once: the claim, the wallet and the notification
//	    change in one transaction. Gifts are delivered in the order of their numbers.
//	I2  Only accounts that existed when a gift was sent receive it. A restored account counts
//	    from its first creation.
//	I3  Nobody receives a gift once Stop has returned, or after its end.
//	I4  A gift's ledger entries have the source and the time of its sending.
//	I5  Nobody receives a gift of rolled-back modules once StopRolledBack has returned,
//	    whenever it was sent. Without that call, each node stops it at its next poll.
package gift

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/wallet"
)

// The limits on gifts.
const (
	UsersMax  = 100_000   // players on the list of one gift
	ActiveMax = 1000      // gifts that have not ended
	ListedMax = 5_000_000 // players on the lists of those gifts, which every node holds
	DaysMax   = 3650      // how long a gift waits for its players
	PageMax   = 100       // gifts per page

	defaultDays = 365
)

// The message kinds of gift requests.
const (
	KindSend grid.Kind = 0x3801
	KindList grid.Kind = 0x3802
	KindStop grid.Kind = 0x3803
)

var (
	// Send sends a gift to all players, or to a list.
	Send = grid.Operation[*SendRequest, Gift]{Decode: decodeGift,
		Kind: KindSend, Name: "gift.send", Changes: true, ServerOnly: true,
		Expose: grid.Script | grid.SDK}
	// List lists the gifts, newest first.
	List = grid.Operation[*ListRequest, ListReply]{Decode: decodeListReply,
		Kind: KindList, Name: "gift.list", ServerOnly: true,
		Expose: grid.Script | grid.SDK | grid.Admin}
	// Stop ends a gift. Players who have received it keep it.
	Stop = grid.Operation[*StopRequest, Gift]{Decode: decodeGift,
		Kind: KindStop, Name: "gift.stop", Changes: true, ServerOnly: true,
		Expose: grid.Script | grid.SDK | grid.Admin}
)

// Feature declares the gifts.
var Feature = grid.Feature{
	Kinds:  0x3800,
	Scopes: "wallets",
	Ops: func(s grid.Services) []grid.Op {
		g := service{&s}
		return []grid.Op{Send.ServedBy(readSend, g.send, appendGift),
			List.ServedBy(readList, g.list, appendListReply),
			Stop.ServedBy(readStop, g.stop, appendGift)}
	},
	Tables:     []*record.Table{gifts, lists, versions, claims},
	Task:       newTask,
	DeleteUser: deleteUser,
	Expire: func(ctx context.Context, s record.Store, now int64) error {
		return tables.Expire(ctx, s, lists, now)
	},
}

// Gift is a gift that was sent.
//
//codec:generate reply
type Gift struct {
	Name    string         `key:"name"`
	Ends    int64          `column:"expires"` // when its delivery ends, in Unix microseconds
	Number  uint64         `column:"number"`  // counts the gifts, from 1
	Amounts wallet.Amounts `codec:"wallet.amounts" doc:"amounts,wallet.amounts"`
	Subject string         `doc:"subject"`
	Content string         `doc:"content"`
	Code    int            `doc:"code"`
	Listed  int            `doc:"listed"` // the number of listed players, or 0 for everyone
	Sent    int64          `doc:"sent"`   // Unix time in microseconds
	Stopped bool           `doc:"stopped"`
}

// Record is a gift with its origin. A gift has none if a release below feature level 7 has sent or
// stopped it.
//
//codec:generate row
type Record struct {
	Gift
	// Sourced is set if the origin is known. Function is then empty for staff and backends.
	Sourced  bool   `doc:"sourced,omitempty"`
	Function string `doc:"function,omitempty"`
	Version  uint64 `doc:"modules,omitempty"`
	// Checksum identifies the modules' files. Unlike Version, it is known while a node starts, and
	// does not repeat after a restore. It is empty for a Go module.
	Checksum string `doc:"checksum,omitempty"`
	// Early is set if the gift was sent below feature level 7, so its entries may not keep I4.
	Early      bool `doc:"early,omitempty"`
	RolledBack bool `doc:"rolled_back,omitempty"` // a rollback of its modules has stopped it
}

// Source returns the server code that sent the gift.
func (g *Record) Source() grid.Source {
	return grid.Source{Function: g.Function, Version: g.Version}
}

//codec:generate row
type list struct {
	name    string `key:"name"`
	expires int64  `column:"expires"`
	users   []byte `doc:"users"` // sorted, 16 bytes each
}

//codec:generate row
type version struct {
	id      uint64 `key:"id"` // always 0
	gifts   uint64 `column:"gifts"`
	changes uint64 `column:"changes"`
}

//codec:generate row
type claim struct {
	user  grid.ID `key:"user_id"`
	last  uint64  `column:"last"`
	since int64   `doc:"since,omitempty"` // when a restored account was first created
}

const byNumber = "by_number"

var (
	gifts = Record{}.table(record.Table{Name: "gifts",
		Indexes: []record.Index{tables.ByExpiry, {Name: byNumber, Columns: []string{"number"}}}})
	lists = list{}.table(record.Table{Name: "gift_lists",
		Indexes: []record.Index{tables.ByExpiry}})
	versions = version{}.table(record.Table{Name: "gift_version"})
	claims   = claim{}.table(record.Table{Name: "gift_claims"})
)

// notification returns the notification that comes with the gift.
func (g *Gift) notification() *notification.Notification {
	return &notification.Notification{ID: grid.UserID("gift", g.Name), Subject: g.Subject,
		Content: g.Content, Code: g.Code, Persistent: true}
}

// active returns the gifts that have not ended, in no order.
func active(from record.Reader, now int64) ([]Record, error) {
	return endingAfter(from, now, func(*Record) bool { return true })
}

// endingAfter returns the wanted gifts that end, or were stopped, after a time.
func endingAfter(from record.Reader, at int64, wanted func(*Record) bool) (all []Record, _ error) {
	r := record.Range{Index: tables.ByExpiry.Name, From: []record.Value{record.Int(at + 1)},
		Limit: PageMax, Loose: true} // the row of versions serialises the writers
	for {
		page, err := from.Scan(gifts, r)
		if err != nil {
			return nil, err
		}
		for _, row := range page.Rows {
			g, err := parseRecord(row)
			if err != nil {
				return nil, err
			}
			if wanted(&g) {
				all = append(all, g)
			}
		}
		if page.Next == nil {
			return all, nil
		}
		r.After = page.Next
	}
}

type service struct{ *grid.Services }

// ListRequest asks for a page of gifts.
//
//codec:generate request read=readList
type ListRequest struct {
	Limit  int    `codec:"page=PageMax"` // page size; the default and maximum is 100
	Cursor []byte // Next from the previous page, or nil
}

// ListReply is a page of gifts.
//
//codec:generate reply
type ListReply struct {
	Gifts []Gift
	Next  []byte `codec:"cursor"` // nil on the last page
}

func (s service) list(ctx context.Context, _ *grid.Caller, r *ListRequest) (ListReply, error) {
	page, err := tables.Scan(ctx, s.Records, gifts,
		record.Range{Index: byNumber, Backward: true, After: r.Cursor, Limit: r.Limit})
	reply := ListReply{Next: page.Next}
	for _, row := range page.Rows {
		g, damaged := parseRecord(row)
		reply.Gifts = append(reply.Gifts, g.Gift)
		err = cmp.Or(err, damaged)
	}
	return reply, err
}
