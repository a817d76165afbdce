package leaderboard

import (
	"context"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/fault"
)

// BoardsListedMax is the maximum number of boards in a ListReply.
const BoardsListedMax = 1000

// boardsListed is the default number of boards per page when listing boards.
const boardsListed = 100

// List lists all boards. It requires the server key.
var List = grid.Operation[*ListRequest, ListReply]{
	Kind: KindList, Name: "board.list", ServerOnly: true, Decode: DecodeListReply}

// ListRequest asks for boards in order of their names.
//
//codec:generate request read=readList
type ListRequest struct {
	Prefix string `audit:"target"` // list only names with this prefix
	After  string // the previous page's Next, or empty for the first page
	Limit  int    `codec:"default=boardsListed"` // up to BoardsListedMax; the default is 100
}

func (r *ListRequest) validate() error {
	switch {
	case max(len(r.Prefix), len(r.After)) > BoardNameBytesMax:
		return fault.New(fault.InvalidArgument,
			"prefix or after has %d bytes: the limit is %d", max(len(r.Prefix), len(r.After)),
			BoardNameBytesMax)
	case r.Limit < 1 || r.Limit > BoardsListedMax:
		return fault.New(fault.InvalidArgument,
			"invalid limit of %d boards: use 1 to %d", r.Limit, BoardsListedMax)
	}
	return nil
}

// ListReply is a page of boards.
//
//codec:generate append=appendList decode=DecodeListReply
type ListReply struct {
	Boards []Listed `codec:"cap=BoardsListedMax"`
	Next   string   `codec:"nil"` // pass as After to get the next page; empty on the last page
}

// Listed summarises one board.
//
//codec:generate append=.append decode=decodeListed
type Listed struct {
	Board         string
	Sort          Sort
	Operator      Operator
	Authoritative bool
	Schedule      string // empty if the board never resets
	Stripes       int    `codec:"size"` // 1 if the board is not striped
	Records       int    `codec:"size"` // the number of records in the current period
}

//codec:generate command required=3
type listQuery struct {
	ListRequest `codec:"inline"`
	last        string // the highest name to return, or "" for no bound
}

// slotListing holds up to Limit+1 of a slot's boards.
//
//codec:generate reply bare
type slotListing struct {
	boards []Listed `codec:"cap=BoardsListedMax"`
}

// listing builds one page of the alphabetical list of boards, by merging the results from every
// slot. Once the page is full, the remaining slots are asked only for boards whose names sort early
// enough to be on the page.
type listing struct {
	ListRequest
	boards btree.Map[string, Listed] // the boards found so far, by name; at most Limit+1
}

// serveList returns the List operation with its handler.
func serveList(calls grid.Calls) grid.Op {
	return List.ServedBy(readList,
		func(ctx context.Context, _ *grid.Caller, r *ListRequest) (ListReply, error) {
			l := listing{ListRequest: *r}
			err := call.Survey{Kind: kindListed, Body: l.query, Result: l.merge}.Run(ctx, calls)
			return l.reply(), err
		}, appendList)
}

func (l *listing) query() []byte { return appendListQuery(nil, listQuery{l.ListRequest, l.last()}) }

// merge adds a slot's boards to the page.
func (l *listing) merge(_ grid.Slot, encoded []byte) error {
	reply, err := call.Reply[slotListing](encoded, nil)
	if err != nil {
		return err
	}
	for _, b := range reply.boards {
		had, _ := l.boards.Get(b.Board)
		b.join(&had)
		l.boards.Set(b.Board, b)
		if l.boards.Len() > l.Limit+1 {
			l.boards.PopMax()
		}
	}
	return nil
}

// last returns the highest board name that can still affect the page, or "" if the page is not full
// yet.
func (l *listing) last() string {
	name, _, _ := l.boards.Max()
	if l.boards.Len() <= l.Limit {
		return ""
	}
	return name
}

func (l *listing) reply() (r ListReply) {
	if l.boards.Len() > l.Limit {
		l.boards.PopMax()
		r.Next, _, _ = l.boards.Max()
	}
	l.boards.Scan(func(_ string, b Listed) bool {
		// Skip a board whose first stripe was not found (Stripes is 0). Such a board is being
		// created or deleted.
		if b.Stripes > 0 {
			r.Boards = append(r.Boards, b)
		}
		return true
	})
	return r
}

// join merges the summaries from two stripes of one board. It adds up the record counts. The
// settings come from the board's first stripe, because the other stripes do not report settings.
func (l *Listed) join(other *Listed) {
	records := l.Records + other.Records
	if l.Stripes == 0 && other.Stripes > 0 {
		*l = *other
	}
	l.Records = records
}

// list returns this slot's boards and stripes in name order. Merging a board's stripes relies on
// their keys sorting directly after the board's name.
func (b *Boards) list(r listQuery) (slotListing, error) {
	from := r.Prefix
	if r.After != "" {
		// Start after the board r.After and its stripes, whose keys are its name followed by a zero
		// byte.
		from = max(from, r.After+"\x01")
	}
	var all []Listed
	b.byName.Ascend(from, paged.Any, func(item boardItem) bool {
		name := displayName(item.Key)
		if !strings.HasPrefix(name, r.Prefix) || r.last != "" && name > r.last {
			return false
		}
		x := item.Value()
		if x.leaving != 0 || isShadow(x.name) {
			return true
		}
		l := x.listed(name)
		if i := len(all) - 1; i >= 0 && all[i].Board == name {
			all[i].join(&l)
			return true
		}
		all = append(all, l)
		return len(all) <= r.Limit
	})
	return slotListing{all}, nil
}

// listed returns the summary of x for a board listing. For a striped board, only the first stripe's
// summary includes the settings.
func (x *board) listed(name string) Listed {
	l := Listed{Board: name, Records: x.now.set.Len()}
	if x.part.of == 0 {
		l.Sort, l.Operator, l.Authoritative = x.sort, x.operator, x.authoritative
		l.Schedule, l.Stripes = x.schedule, max(1, x.stripes)
	}
	return l
}
