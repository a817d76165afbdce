package cluster_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	gifts "github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

var (
	giftAccounts = flag.Int("gift.accounts", 1000, "accounts in TestGiftWhileANodeIsKilled")
	giftLogins   = flag.Int("gift.logins", 300, "players who log in during that test")
)

// TestGiftWhileANodeIsKilled sends a gift to everyone. Players then log in on two nodes at once, while a third of
// those logins go to a node that is killed. Others stay connected throughout.
func TestGiftWhileANodeIsKilled(t *testing.T) {
	ctx := t.Context()
	c := program.StartCluster(t, program.Options{Database: postgres.Start(t).Empty(t),
		Flags: []string{"--shards", "3"}})
	dial := func(node int, as client.Credential) (*client.Client, error) {
		return program.Dial(ctx, strings.Join(c.Addrs(), ","),
			client.Options{Credential: as, Patience: program.Patience, First: c.Addrs()[node%len(c.Nodes)]})
	}
	backend, err := dial(0, client.ServerKey(c.Key))
	program.Must(t, err)
	defer backend.Close()
	id := func(i int) string { return fmt.Sprint("gift-player-", i) }
	post := httpLogins(t, c.Addrs())
	logIn := func(node, i int) error { return post(node, id(i)) }
	program.Must(t, load.Each(ctx, *giftAccounts, 128, func(i int) error { return logIn(i, i) }))
	const connected = 30
	for i := range connected {
		p, err := dial(i%3, client.Custom(id(i)))
		program.Must(t, err)
		defer p.Close()
	}
	for _, text := range []string{"a", "xq", "zzqx", "nobody here"} {
		began := time.Now()
		page, err := backend.SearchAccounts(ctx, account.SearchRequest{Text: text, Inside: true})
		program.Must(t, err)
		t.Logf("a search for %q finds %d in %v", text, len(page.Users), time.Since(began))
	}

	began := time.Now()
	_, err = backend.GiftSend(ctx, gifts.SendRequest{Name: "outage", Amounts: wallet.Amounts{"gems": 50},
		Subject: "Sorry", Everyone: true})
	program.Must(t, err)
	t.Logf("the gift to %d accounts was sent in %v", *giftAccounts, time.Since(began))
	delivered := func(players int) { // a backend's reads deliver nothing
		for i := range players {
			program.Eventually(t, id(i)+" has the gift", func() bool {
				has, _ := backend.Wallet(ctx, grid.UserID(account.Custom, id(i)))
				return has["gems"] > 0
			})
		}
	}
	delivered(connected)
	program.Must(t, load.Each(ctx, *giftLogins, 32, func(i int) error {
		if i == *giftLogins/3 {
			c.Nodes[2].Kill()
		}
		return load.Each(ctx, 2, 2, func(device int) error { return logIn(i+device, connected+i) })
	}))
	active := connected + *giftLogins
	delivered(active)
	program.Must(t, c.Nodes[2].Start(ctx), c.Ready(ctx))
	program.Must(t, load.Each(ctx, active, 32, func(i int) error { return logIn(2, i) }))
	program.Must(t, load.Each(ctx, active+1, 32, func(i int) error {
		has, err := backend.Wallet(ctx, grid.UserID(account.Custom, id(i)))
		if want := int64(min(active-i, 1)) * 50; err == nil && has["gems"] != want {
			err = fmt.Errorf("player %d has %d gems, want %d", i, has["gems"], want)
		}
		return err
	}))
	t.Logf("%d players have the gift once", active)
}

// httpLogins returns a function that logs a custom id in. After a failure, it tries the next node.
func httpLogins(t *testing.T, addrs []string) func(node int, id string) error {
	const tries = 600
	return func(node int, id string) (err error) {
		for try := range tries {
			c := program.Caller{Addr: addrs[(node+try)%len(addrs)], APIKey: program.APIKey, KeepAlive: true}
			_, err = c.Call(t.Context(), "POST", "/v2/account/authenticate/custom", `{"id":"`+id+`"}`)
			if err == nil {
				break
			}
			process.Pause(t.Context(), 100*time.Millisecond)
		}
		return err
	}
}
