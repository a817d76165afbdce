package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/jsonscan"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

var errExportSize = errors.New("the player's data is too large for one export: " +
	"use 'throng admin user export'")

// ExportAccount returns all of a player's data in Nakama's JSON export format. It fails if the
// total size of the exported lists exceeds the given number of bytes. The zero ID selects the
// system user.
func (c Client) ExportAccount(ctx context.Context, user grid.ID, limit int) (_ []byte, err error) {
	user = user.ForNakama()
	a := &account.Account{User: grid.SystemUser}
	lists := c.exportLists(ctx, user)
	if user == (grid.ID{}) { // Nakama exports only the system user's objects
		lists = map[string]exportList{"objects": lists["objects"]}
	} else if a, err = (&account.Client{Calls: c.Calls}).Get(ctx, user); err != nil {
		return nil, err
	}
	users, err := c.Users(ctx, []grid.ID{user}, nil)
	if err != nil || len(users) == 0 {
		return nil, cmp.Or[error](err, fault.New(fault.NotFound, "the account was just deleted"))
	}
	export := make(map[string]any)
	if export["account"], err = c.Account(ctx, a, users[0]); err != nil {
		return nil, err
	}
	for name, fetch := range lists {
		var items, page []json.RawMessage
		for cursor, more := []byte(nil), true; more; more = cursor != nil {
			if page, cursor, err = fetch(cursor); withoutTables(err) {
				break
			}
			for _, item := range page {
				limit -= len(item)
			}
			if err != nil || limit < 0 {
				return nil, cmp.Or(err, errExportSize)
			}
			items = append(items, page...)
		}
		if items != nil {
			export[name] = items
		}
	}
	data, err := json.Marshal(export)
	return jsonscan.Printable(data), err
}

// exportList fetches one page of one section of an account export, such as the friend list.
type exportList func(cursor []byte) (page []json.RawMessage, next []byte, err error)

func encodePage[T, M any](
	items []T, next []byte, err error, convert func(*T) M,
) ([]json.RawMessage, []byte, error) {
	page := make([]json.RawMessage, len(items))
	for i := 0; i < len(items) && err == nil; i++ {
		page[i], err = json.Marshal(convert(&items[i]))
	}
	return page, next, err
}

// exportLists returns the functions that fetch each paginated section of a user's account export,
// keyed by the section's JSON name.
func (c Client) exportLists(ctx context.Context, user grid.ID) map[string]exportList {
	listed := ListedMessages{}
	return map[string]exportList{
		"objects": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, storage.List, &storage.ListRequest{Owner: user, Cursor: cursor})
			return encodePage(r.Objects, r.Next, err, nakama.NewStorageObject)
		},
		"friends": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, friend.List, &friend.ListRequest{User: user, Cursor: cursor})
			all, failed := JoinUsers(ctx, c, r.Entries,
				func(e friend.Entry) grid.ID { return e.User }, nakama.NewFriend)
			return encodePage(all, r.Next, cmp.Or(err, failed),
				func(f *nakama.Friend) any { return f })
		},
		"groups": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, group.Places, &group.PlacesRequest{User: user, Cursor: cursor})
			return encodePage(r.Places, r.Next, err,
				func(p *group.Place) any { return nakama.NewGroup(&p.Group) })
		},
		"messages": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, chat.Sent, &walk.Request{User: user, Cursor: cursor})
			return encodePage(listed.Add(r.Messages), r.Next, err, exportedMessage)
		},
		"leaderboard_records": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, leaderboard.Owned, &walk.Request{User: user, Cursor: cursor})
			return encodePage(r.Records, r.Next, err, exportedRecord)
		},
		"notifications": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, notification.List,
				&notification.ListRequest{User: user, Cursor: cursor})
			if len(r.Notifications) == 0 {
				r.Next = nil // stop here, because this list returns a cursor even at its end
			}
			return encodePage(r.Notifications, r.Next, err, exportedNotification)
		},
		"wallet_ledgers": func(cursor []byte) ([]json.RawMessage, []byte, error) {
			r, err := Do(ctx, c, wallet.Ledger, &wallet.LedgerRequest{User: user, Cursor: cursor})
			return encodePage(r.Entries, r.Next, err,
				func(e *wallet.Entry) any { return exportedEntry(user, e) })
		},
	}
}

// exportedEntry converts a ledger entry for an export.
func exportedEntry(user grid.ID, e *wallet.Entry) any {
	changes, _ := json.Marshal(e.Amounts) // a map of integers always encodes
	out := map[string]any{"id": fmt.Sprint(e.Number), "user_id": user.String(),
		"changeset": string(changes), "metadata": cmp.Or(e.Metadata, "{}"),
		"create_time": time.Unix(e.Time/1e6, 0).UTC()}
	if e.ID != (grid.ID{}) {
		out["id"], out["update_time"] = e.ID.String(), time.Unix(e.Updated/1e6, 0).UTC()
	}
	return out
}

// exportedMessage converts a chat message for an export. It keeps the content exactly as it was
// sent, and rounds times down to seconds.
func exportedMessage(m *chat.SentMessage) any {
	out := nakama.NewListedMessage(m.Key, &m.Message)
	out.Content = m.Content
	out.Created, out.Updated = out.Created.Truncate(time.Second), out.Updated.Truncate(time.Second)
	return out
}

// exportedRecord converts a leaderboard record for an export. Unlike the REST API, it includes
// scores of zero and leaves the metadata as stored. It omits attempt counts, which depend on a
// tournament's rules.
func exportedRecord(o *leaderboard.OwnedRecord) any {
	r := nakama.NewLeaderboardRecord(nakama.Period{Board: o.Board, Expiry: o.End}, &o.Record)
	r.NumScore = 0
	return struct {
		nakama.LeaderboardRecord
		Score       int64  `json:"score,string"`
		Subscore    int64  `json:"subscore,string"`
		Rank        int    `json:"rank,string"`
		Metadata    string `json:"metadata,omitempty"`
		MaxNumScore int    `json:"max_num_score,omitempty"`
	}{r, r.Score, r.Subscore, r.Rank, o.Record.Metadata, 0}
}

// exportedNotification converts a notification for an export. A notification from the server has
// the zero UUID as its sender.
func exportedNotification(n *notification.Notification) any {
	out := nakama.NewNotification(n)
	out.SenderID = n.Sender.String()
	return out
}
