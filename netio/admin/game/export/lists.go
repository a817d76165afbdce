package export

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/grid/wallet"
)

// exporter reads the lists in a player's export. Each method returns one page of a list, and the
// cursor of the next page or nil.
type exporter struct {
	source Source
	user   grid.ID
	listed backend.ListedMessages
}

func (o exporter) ledger(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, wallet.Ledger,
		&wallet.LedgerRequest{User: o.user, Cursor: cursor})
	for _, e := range page.Entries {
		items = append(items, struct {
			Number   uint64          `json:"number"`
			Time     time.Time       `json:"time"`
			Amounts  wallet.Amounts  `json:"amounts"`
			Metadata json.RawMessage `json:"metadata,omitempty"`
			ID       string          `json:"id,omitempty"` // only imported entries have one
		}{e.Number, time.UnixMicro(e.Time).UTC(), e.Amounts, json.RawMessage(e.Metadata),
			alias.IDText(e.ID)})
	}
	return items, page.Next, err
}

func (o exporter) objects(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, storage.List,
		&storage.ListRequest{Owner: o.user, Cursor: cursor})
	for _, x := range page.Objects {
		items = append(items, newObject(&x))
	}
	return items, page.Next, err
}

func (o exporter) records(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, leaderboard.Owned,
		&walk.Request{User: o.user, Cursor: cursor})
	for _, x := range page.Records {
		item := struct {
			Board    string     `json:"board"`
			Ends     *time.Time `json:"ends,omitempty"` // end of the record's period
			Score    int64      `json:"score"`
			Subscore int64      `json:"subscore"`
			Metadata string     `json:"metadata,omitempty"`
			Time     time.Time  `json:"time"`
		}{x.Board, nil, x.Record.Score, x.Record.Subscore, x.Record.Metadata,
			time.UnixMicro(x.Record.Stamp).UTC()}
		if x.End != 0 {
			item.Ends = new(time.Unix(x.End, 0).UTC())
		}
		items = append(items, item)
	}
	return items, page.Next, err
}

// checkPeriods returns the error of a damaged leaderboard period, which names it. Once a download
// has begun, an error can only abort it.
func (o exporter) checkPeriods() error {
	for cursor, more := []byte(nil), true; more; more = cursor != nil {
		var err error
		_, cursor, err = o.records(cursor)
		if err != nil {
			return fmt.Errorf("export the player's records: %w", err)
		}
	}
	return nil
}

func (o exporter) messages(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, chat.Sent,
		&walk.Request{User: o.user, Cursor: cursor})
	for _, m := range o.listed.Add(page.Messages) {
		items = append(items, struct {
			Room    string    `json:"room"`
			Channel string    `json:"channel"` // the channel id, formatted as in the event stream
			Number  uint64    `json:"number"`
			Time    time.Time `json:"time"`
			Content string    `json:"content"`
		}{grid.ChannelName(m.Key), grid.StreamText([]byte(m.Key)), m.Seq,
			time.UnixMicro(m.Time).UTC(), m.Content})
	}
	return items, page.Next, err
}

// FriendStates maps each friend.State to its name in the export.
var FriendStates = map[friend.State]string{
	friend.Friend: "friend", friend.Sent: "invited", friend.Received: "has invited the player",
	friend.Blocked: "blocked"}

func (o exporter) friends(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, friend.List,
		&friend.ListRequest{User: o.user, Cursor: cursor})
	for _, e := range page.Entries {
		items = append(items, struct {
			User     string          `json:"user"`
			State    string          `json:"state"`
			Since    time.Time       `json:"since"`
			Metadata json.RawMessage `json:"metadata,omitempty"`
		}{e.User.String(), FriendStates[e.State], time.UnixMicro(e.Updated).UTC(),
			json.RawMessage(e.Metadata)})
	}
	return items, page.Next, err
}

func (o exporter) notifications(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, notification.List,
		&notification.ListRequest{User: o.user, Cursor: cursor})
	for _, n := range page.Notifications {
		items = append(items, struct {
			Subject string          `json:"subject"`
			Content json.RawMessage `json:"content"`
			Code    int             `json:"code"`
			Time    time.Time       `json:"time"`
		}{n.Subject, json.RawMessage(n.Content), n.Code, time.UnixMicro(n.Created).UTC()})
	}
	if len(items) < notification.PageMax { // a short page is the last, even if it has a cursor
		page.Next = nil
	}
	return items, page.Next, err
}

// Ranks maps each group.State to its name in the export.
var Ranks = [...]string{
	group.Superadmin: "superadmin", group.Admin: "admin", group.Member: "member",
	group.Request: "wants to join", group.Banned: "banned"}

// groups lists a user's groups, followed by the groups that the user is banned from.
func (o exporter) groups(cursor []byte) (items []any, next []byte, err error) {
	r := &group.PlacesRequest{User: o.user, Cursor: cursor}
	for {
		page, err := read(o.source, group.Places, r)
		if err != nil {
			return nil, nil, err
		}
		for _, p := range page.Places {
			items = append(items, struct {
				Group string    `json:"group"`
				Name  string    `json:"name"`
				State string    `json:"state"`
				Since time.Time `json:"since"`
			}{p.Group.ID.String(), p.Group.Name, Ranks[p.State], time.UnixMicro(p.Since).UTC()})
		}
		switch r.Cursor = page.Next; {
		case page.Next != nil && r.State == group.None:
			return items, page.Next, nil
		case page.Next == nil && r.State == group.Banned:
			return items, nil, nil
		}
		r.State = group.Banned
	}
}

// matches lists a user's turn-based matches, with the state that is visible to the user.
func (o exporter) matches(cursor []byte) (items []any, next []byte, err error) {
	page, err := read(o.source, turn.List,
		&turn.ListRequest{User: o.user, Cursor: cursor})
	for _, v := range page.Matches {
		items = append(items, struct {
			ID    string          `json:"id"`
			Game  string          `json:"game"`
			Turn  uint64          `json:"turn"`
			Ended bool            `json:"ended"`
			View  json.RawMessage `json:"view,omitempty"`
		}{match.Name(v.Match), v.Game, v.Turn, len(v.Next) == 0, json.RawMessage(v.Data)})
	}
	return items, page.Next, err
}

// undelivered lists the payloads of the notifications that wait for their callbacks.
type undelivered struct {
	Payloads []string `json:"waiting_notifications,omitempty"`
}

// purchases returns the function that lists either one-time purchases or subscriptions.
func (o exporter) purchases(
	subscriptions bool, waiting Callbacks,
) func([]byte) ([]any, []byte, error) {
	return func(cursor []byte) (items []any, next []byte, err error) {
		page, err := read(o.source, purchase.List,
			&purchase.ListRequest{Subscriptions: subscriptions, User: o.user, Cursor: cursor})
		for _, p := range page.Purchases {
			notifications, err := waiting(&p)
			if err != nil {
				return nil, nil, err
			}
			var u undelivered
			for _, n := range notifications {
				u.Payloads = append(u.Payloads, n.Payload)
			}
			if subscriptions {
				items = append(items, struct {
					nakama.ValidatedSubscription
					undelivered
				}{nakama.NewValidatedSubscription(&p, time.Now().UnixMicro()), u})
			} else {
				items = append(items, struct {
					nakama.ValidatedPurchase
					undelivered
					Quantity  int  `json:"quantity,omitempty"`
					Ungranted bool `json:"ungranted,omitempty"`
				}{nakama.NewValidatedPurchase(&p), u, p.Quantity, p.Ungranted})
			}
		}
		return items, page.Next, err
	}
}
