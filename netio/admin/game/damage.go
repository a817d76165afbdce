package game

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that find and undo the writes of faulty server code. Each request does a bounded piece
// of the work, and can be repeated on any node.
var (
	FindLedgerWrites = route.New(route.Spec{Name: "wallet.find", Pattern: "GET /admin/wallet/find",
		Doc: "Find ledger entries by function, version and time", Scope: route.WalletsRead,
		Export: true}, findWrites(wallet.Entries, wallet.Written))
	FindObjectWrites = route.New(route.Spec{Name: "storage.find",
		Pattern: "GET /admin/storage/find",
		Doc:     "Find objects by their last write", Scope: route.StorageRead, Export: true},
		findWrites(storage.Objects, storage.Written))
	ResolvePlayers = route.New(route.Spec{Name: "player.resolve",
		Pattern: "POST /admin/players/resolve", Doc: "Look up the players in a file",
		Scope: route.PlayersRead, Export: true, Slow: true, BodyBytes: giftBytesMax},
		resolvePlayers)
	ReverseLedger = route.New(route.Spec{Name: "wallet.reverse",
		Pattern: "POST /admin/wallet/reverse",
		Doc:     "Reverse a function's wallet changes", Scope: route.WalletsWrite, Changes: true,
		Slow: true}, reverseLedger)
	RestoreObjects = route.New(route.Spec{Name: "storage.restore",
		Pattern: "POST /admin/storage/restore", Doc: "Replace objects with those in a backup",
		Scope: route.StorageWrite, Changes: true, Slow: true, BodyBytes: 64 << 20}, restoreObjects)

	damageRoutes = route.List(FindLedgerWrites, FindObjectWrites, ResolvePlayers, ReverseLedger,
		ReviewLedger, RestoreObjects, FindGifts)
)

// WriteFilter selects writes. A missing field selects all.
type WriteFilter struct {
	Function string    `json:"function,omitempty" audit:"target"`
	Version  int       `json:"version,omitempty" audit:"detail"` // of the modules
	From     time.Time `json:"from,omitzero" audit:"detail"`
	To       time.Time `json:"to,omitzero" audit:"detail"` // excluded
}

func (f *WriteFilter) writes() (w grid.Writes, err error) {
	w = grid.Writes{Function: f.Function, Version: uint64(f.Version),
		From: max(f.From.UnixMicro(), 0), To: max(f.To.UnixMicro(), 0)}
	if f.Version < 0 || !f.To.IsZero() && w.To <= w.From {
		err = invalid("the version must not be negative, and the end must be after the start")
	}
	return w, err
}

// FindRequest continues a search through a whole table.
type FindRequest struct {
	WriteFilter
	Cursor string `json:"cursor,omitempty"`
}

// FoundWrites is a page of a search, ordered by player. An empty page need not be the last.
type FoundWrites struct {
	Writes []FoundWrite `json:"writes"`
	Cursor string       `json:"cursor,omitempty"`
}

// FoundWrite counts a player's adjacent writes from one source.
type FoundWrite struct {
	User       route.ID `json:"user_id"`
	Function   string   `json:"function"`
	Version    int      `json:"version"`
	Collection string   `json:"collection,omitempty"` // empty for a wallet
	Count      int      `json:"count"`
}

// findWrites scans a table, because an index would slow every save for the sake of a rare search.
func findWrites(
	t *record.Table, written func(*record.Row) (grid.Source, int64, error),
) func(*route.Call, *FindRequest) (FoundWrites, error) {
	return func(c *route.Call, q *FindRequest) (out FoundWrites, _ error) {
		filter, badFilter := q.writes()
		cursor, err := decodeCursor(q.Cursor)
		err = cmp.Or(badFilter, err)
		for until := time.Now().Add(2 * time.Second); err == nil; {
			var page record.Page
			err = c.Records.View(c, func(r record.Reader) (err error) {
				page, err = r.Scan(t, record.Range{After: cursor, Limit: record.RowsMax})
				return err
			})
			for _, row := range page.Rows {
				source, at, damaged := written(row)
				if err = cmp.Or(err, damaged); filter.Has(source, at) {
					out.add(row, source)
				}
			}
			cursor = page.Next
			if cursor == nil || len(out.Writes) >= record.RowsMax || time.Now().After(until) {
				break
			}
		}
		out.Cursor = encodeCursor(cursor)
		return out, err
	}
}

func (f *FoundWrites) add(row *record.Row, s grid.Source) {
	w := FoundWrite{User: route.ID(row.Key[0].UUID()), Function: s.Function,
		Version: int(s.Version)}
	if row.Key[1].Type() == record.TypeString {
		w.Collection = row.Key[1].Text()
	}
	if n := len(f.Writes); n > 0 {
		if w.Count = f.Writes[n-1].Count; w == f.Writes[n-1] {
			f.Writes[n-1].Count++
			return
		}
	}
	w.Count = 1
	f.Writes = append(f.Writes, w)
}

// PlayerFile holds a file as in GiftRequest.List.
type PlayerFile struct {
	List string `json:"list"`
}

// ResolvedPlayers holds the players that a file names.
type ResolvedPlayers struct {
	Users []route.ID  `json:"user_ids"`
	Rows  GiftPreview `json:"rows"`
}

func resolvePlayers(c *route.Call, q *PlayerFile) (ResolvedPlayers, error) {
	users, p, err := (&GiftRequest{List: q.List}).find(c)
	ids := convert(users, func(id grid.ID) route.ID { return route.ID(id) })
	return ResolvedPlayers{ids, p}, err
}

func checkBatch(players int) error {
	if players > route.PageMax {
		return invalid("send up to %d players at a time", route.PageMax)
	}
	return nil
}
