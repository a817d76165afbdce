package backend_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

func must[Q grid.Request, R any](t *testing.T, c backend.Client, op grid.Operation[Q, R], q Q) {
	t.Helper()
	if _, err := backend.Do(t.Context(), c, op, q); err != nil {
		t.Fatalf("%s: %v", op.Name, err)
	}
}

// addPlayer creates player number n, with rows in the tables of each feature. All players share a group and a room.
func addPlayer(t *testing.T, c backend.Client, archive grid.Archive, n int, previous grid.ID) grid.ID {
	identity := account.Identity{Provider: account.Custom, ID: fmt.Sprint("player-000", n)}
	user, accounts := identity.User(), account.Client{Calls: c.Calls}
	if _, _, err := accounts.Login(t.Context(), account.Registration{Identity: identity}, true); err != nil {
		t.Fatal(err)
	}
	must(t, c, group.Create, &group.CreateRequest{ID: grid.ID{1, byte(n)}, User: user, Name: identity.ID, Open: true})
	if n > 0 {
		must(t, c, group.Join, &group.OneRequest{Group: grid.ID{1}, User: user})
		must(t, c, friend.Add, &friend.ChangeRequest{For: user, Users: []grid.ID{previous}})
	}
	must(t, c, storage.Write,
		&storage.WriteRequest{Objects: []storage.Object{{Collection: "saves", Key: "one", Owner: user, Value: "{}"}}})
	must(t, c, wallet.Update,
		&wallet.UpdateRequest{Changes: []wallet.Change{{User: user, Amounts: wallet.Amounts{"coins": 1}}}})
	must(t, c, notification.Send, &notification.SendRequest{Users: []grid.ID{user},
		Notification: notification.Notification{Subject: "hi", Content: "{}", Code: 1, Sender: previous,
			Persistent: true}})
	e := chat.MessageEvent{Key: string(grid.AppendKey(nil, grid.StreamRoom, "lobby")),
		Message: chat.Message{Seq: uint64(n + 1), Time: 1, Sender: user, Content: "archived"}}
	in := pack.NewCursor(e.Append(nil))
	in.Array()
	in.Skip()
	if err := archive.Store([]grid.ArchiveRow{{Key: e.Key, Seq: e.Message.Seq, Message: in.Raw()}}); err != nil {
		t.Fatal(err)
	}
	return user
}

// The rows that an export, a shadow ban and a deletion read do not depend on the number of other players.
func TestOnlyThePlayersRowsAreRead(t *testing.T) {
	measure := func(players int) (rows [3]int64) {
		var store gridtest.CountingStore
		archive := history.New(&store)
		c := backend.Client{Calls: slottest.New().Client(func(s *grid.Services) {
			store.Store, s.Records, s.Archive = s.Records, &store, archive
		})}
		var user grid.ID
		for n := range players {
			user = addPlayer(t, c, archive, n, user)
		}
		store.Rows.Store(0)
		export, err := c.ExportAccount(t.Context(), user, 1<<20)
		if err != nil || strings.Count(string(export), "archived") != 1 {
			t.Fatalf("%s, %v", export, err)
		}
		rows[0] = store.Rows.Swap(0)
		must(t, c, account.Shadow, &account.ShadowRequest{User: user, Shadowed: true})
		rows[1] = store.Rows.Swap(0)
		must(t, c, account.Delete, &account.DeleteRequest{User: user})
		rows[2] = store.Rows.Swap(0)
		return rows
	}
	if few, many := measure(3), measure(60); few != many || few[0] == 0 || few[2] == 0 {
		t.Errorf("export, shadow ban and deletion read %v rows among 3 players, and %v among 60", few, many)
	}
}
