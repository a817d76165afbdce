package game

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/tombstone"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// TestImportWithoutTombstone imports a player whose tombstone has expired.
func TestImportWithoutTombstone(t *testing.T) {
	shards := slottest.New()
	c := &route.Call{Context: t.Context()}
	for _, g := range route.Grants {
		c.Actor.Scopes = append(c.Actor.Scopes, g.Scope)
	}
	calls := shards.Client(func(s *grid.Services) {
		c.Records = s.Records
		c.Services = []any{s}
	})
	c.Calls = calls
	ann, bob := slottest.SignUp(t, calls, "ann").User, slottest.SignUp(t, calls, "bob").User
	exported := func() string {
		var file strings.Builder
		who, err := route.Do(c, account.Find, &account.FindRequest{User: ann})
		slottest.Must(t, err)
		slottest.Must(t, export.Write(&file, sourceOf(c), nil, &who))
		return file.String()
	}
	slottest.Must(t, errorOf(route.Do(c, friend.Add,
		&friend.ChangeRequest{For: ann, Users: []grid.ID{bob}, Provider: "steam"})))
	slottest.Must(t, accounts(c).Ban(c, ann, true))
	file := exported()
	slottest.Must(t, errorOf(route.Do(c, account.Delete, &account.DeleteRequest{User: ann})))
	slottest.Must(t, slot.Expire(c, c.Records, time.Now().Add(tombstone.KeptFor+time.Hour).UnixMicro()))
	for _, trust := range []bool{false, true} {
		left, cancel := context.WithCancel(c) // the client has gone
		cancel()
		call := &route.Call{Context: left, Env: c.Env, Actor: c.Actor}
		slottest.Must(t, errorOf(importPlayer(call, &ImportPlayerRequest{Export: file, Trust: trust})))
		now := exported()
		for part, want := range map[string]bool{`"ann"`: trust, `"provider"`: trust, `"banned":true`: true,
			bob.String(): false} {
			if strings.Contains(now, part) != want {
				t.Errorf("trust %v: want %s to be there: %v\n%s", trust, part, want, now)
			}
		}
	}
}

func TestImportReopensLaterPurchases(t *testing.T) {
	c := &route.Call{Context: t.Context()}
	for _, g := range route.Grants {
		c.Actor.Scopes = append(c.Actor.Scopes, g.Scope)
	}
	calls := slottest.New().Client(func(s *grid.Services) {
		c.Records = s.Records
		c.Services = []any{s}
	})
	c.Calls = calls
	ann := slottest.SignUp(t, calls, "ann").User
	record := func(id string, grant bool) (isNew bool) {
		reply, err := route.Do(c, purchase.Record, &purchase.RecordRequest{OnlyNew: grant,
			Purchases: []purchase.Purchase{{Transaction: id, User: ann, Product: "gems", Store: purchase.Google}}})
		return err == nil && !reply.Purchases[0].SeenBefore
	}
	record("earlier", true)
	record("granted later", false)
	who, err := route.Do(c, account.Find, &account.FindRequest{User: ann})
	slottest.Must(t, err)
	var file strings.Builder
	noCallbacks := func(*purchase.Purchase) ([]*purchase.Notification, error) { return nil, nil }
	slottest.Must(t, export.Write(&file, sourceOf(c), noCallbacks, &who))
	record("granted later", true)
	record("later", true)
	record("granted by the game", false)

	slottest.Must(t, errorOf(importPlayer(c, &ImportPlayerRequest{Export: file.String()})))
	if record("earlier", true) {
		t.Error("a purchase whose goods are in the export was granted again")
	}
	for id, grant := range map[string]bool{"granted later": true, "later": true, "granted by the game": false} {
		if first, second := record(id, grant), record(id, grant); !first || second {
			t.Errorf("the purchase %q pays: %v, and then %v", id, first, second)
		}
	}
}
