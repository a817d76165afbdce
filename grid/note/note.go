// Package note stores the notes that staff keep on a player's account. Players never see them, and
// a data export leaves them out. They are deleted with the account.
package note

import (
	"cmp"
	"context"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// The limits on notes.
const (
	CharactersMax = 4000 // the text of a note
	PageMax       = 100  // notes per page
)

// The message kinds of note requests.
const (
	KindAdd    grid.Kind = 0x3501
	KindList   grid.Kind = 0x3502
	KindRemove grid.Kind = 0x3503
)

var (
	// Add adds a note to an account.
	Add = grid.Operation[*AddRequest, Done]{Decode: decodeDone,
		Kind: KindAdd, Name: "note.add", Changes: true, ServerOnly: true,
		Expose: grid.Script | grid.SDK}
	// List lists the notes on an account, newest first.
	List = grid.Operation[*ListRequest, ListReply]{Decode: decodeListReply,
		Kind: KindList, Name: "note.list", ServerOnly: true,
		Expose: grid.Script | grid.SDK | grid.Admin}
	// Remove deletes a note.
	Remove = grid.Operation[*RemoveRequest, Done]{Decode: decodeDone,
		Kind: KindRemove, Name: "note.remove", Changes: true, ServerOnly: true,
		Expose: grid.Script | grid.SDK | grid.Admin}
)

// Feature declares the notes.
var Feature = grid.Feature{
	Kinds:  0x3500,
	Scopes: "notes",
	Ops: func(s grid.Services) []grid.Op {
		n := notes{&s}
		return []grid.Op{Add.ServedBy(readAdd, n.add, appendDone),
			List.ServedBy(readList, n.list, appendListReply),
			Remove.ServedBy(readRemove, n.remove, appendDone)}
	},
	Tables: []*record.Table{table},
	DeleteUser: func(ctx context.Context, s record.Store, user grid.ID) error {
		owned := record.Range{Prefix: []record.Value{record.UUID(user)}, Limit: PageMax}
		return tables.Drain(ctx, s, table, owned, func(tx record.Tx, page record.Page) error {
			return tables.Delete(tx, table, page.Rows)
		})
	},
}

// Note is a note on an account.
type Note struct {
	ID      grid.ID `key:"id"`
	Created int64   `column:"created"` // Unix time in microseconds
	Author  string  `doc:"author"`
	Text    string  `doc:"text"`
}

//codec:generate row
type stored struct {
	user grid.ID `key:"user_id"`
	Note
}

const byTime = "by_time"

var table = stored{}.table(record.Table{Name: "account_notes",
	Indexes: []record.Index{{Name: byTime, Columns: []string{"user_id", "created"}}}})

// AddRequest adds a note to an account.
//
//codec:generate request read=readAdd required=2
type AddRequest struct {
	User   grid.ID `codec:"user"`
	Text   string  // up to 4,000 characters
	Author string  // who has written the note
	// the note's id, which makes a retry safe; it is generated if omitted
	ID grid.ID `codec:"nil"`
}

func (r *AddRequest) validate() error {
	if strings.TrimSpace(r.Text) == "" || !utf8.ValidString(r.Text) ||
		utf8.RuneCountInString(r.Text) > CharactersMax {
		return fault.New(fault.InvalidArgument, "a note has 1 to %d characters", CharactersMax)
	}
	return grid.CheckText("author", r.Author)
}

// Done is the empty reply of a change.
//
//codec:generate reply
type Done struct{}

// ListRequest asks for a page of an account's notes.
//
//codec:generate request read=readList
type ListRequest struct {
	User   grid.ID `codec:"user"`
	Limit  int     `codec:"page=PageMax"` // page size; the default and maximum is 100
	Cursor []byte  // Next from the previous page, or nil
}

// ListReply is a page of notes.
//
//codec:generate reply
type ListReply struct {
	Notes []Note
	Next  []byte `codec:"cursor"` // nil on the last page
}

// RemoveRequest names a note. Removing it again has no effect.
//
//codec:generate request read=readRemove
type RemoveRequest struct {
	User grid.ID `codec:"user"`
	ID   grid.ID // the note's id
}

type notes struct{ *grid.Services }

func (s notes) add(ctx context.Context, _ *grid.Caller, r *AddRequest) (Done, error) {
	if err := (&account.Client{Calls: s.Calls}).Check(ctx, r.User); err != nil {
		return Done{}, err
	}
	n := stored{r.User, Note{r.ID, s.Clock.Micros(), r.Author, r.Text}}
	if n.ID == (grid.ID{}) {
		s.Calls.Random(n.ID[:])
	}
	id := grid.StepRequest(ctx).Part(0)
	_, err := commit.Once(ctx, s.Services, id, nil, func(tx record.Tx) error {
		row, err := tx.Get(table, n.key()...)
		if was, _ := parseStored(row); err != nil || was.Text == n.Text && was.Author == n.Author {
			return err
		}
		return tx.Put(table, n.row())
	})
	return Done{}, err
}

// Put stores a note in another feature's transaction.
func Put(tx record.Tx, user grid.ID, n Note) error {
	return tx.Put(table, (&stored{user, n}).row())
}

func (s notes) list(ctx context.Context, _ *grid.Caller, r *ListRequest) (ListReply, error) {
	page, err := tables.Scan(ctx, s.Records, table, record.Range{Index: byTime, Backward: true,
		Prefix: []record.Value{record.UUID(r.User)}, After: r.Cursor, Limit: r.Limit})
	reply := ListReply{Next: page.Next}
	for _, row := range page.Rows {
		n, damaged := parseStored(row)
		reply.Notes, err = append(reply.Notes, n.Note), cmp.Or(err, damaged)
	}
	return reply, err
}

func (s notes) remove(ctx context.Context, _ *grid.Caller, r *RemoveRequest) (Done, error) {
	return Done{}, s.Records.Update(ctx, func(tx record.Tx) error {
		return tx.Delete(table, record.UUID(r.User), record.UUID(r.ID))
	})
}
