package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

// regular saves, is paid and chats, once each per step.
type regular struct {
	*client.Client
	room  *client.Room
	steps int
}

func (s *regular) step(ctx context.Context, backend *client.Client) error {
	s.steps++
	_, saved := s.WriteObjects(ctx, storage.Object{Collection: "saves", Key: fmt.Sprint(s.steps), Value: "{}"})
	_, paid := backend.UpdateWallets(ctx, wallet.Change{User: s.User(), Amounts: wallet.Amounts{"coins": 1}})
	_, sent := s.room.Send(ctx, fmt.Sprintf(`{"step":%d}`, s.steps))
	return errors.Join(saved, paid, sent)
}

func (o *testCluster) awaitStatus(check string) (text string) {
	o.Helper()
	program.Await(o, "the status reports "+check, func() error {
		s, err := o.Nodes[0].Status(o.Context())
		text = s.Says(check)
		if text == "" {
			return fmt.Errorf("its problems are %+v, %v", s.Problems, err)
		}
		return nil
	})
	return text
}

func (o *testCluster) awaitOK() {
	o.Helper()
	program.Await(o, "the status is OK", func() error { return o.Nodes[0].Healthy(o.Context()) })
}

func (o *testCluster) backend() *client.Client {
	c, err := o.Nodes[0].Dial(o.Context(), client.Options{})
	program.Must(o, err)
	o.Cleanup(func() { c.Close() })
	return c
}

func countRows(t *testing.T, url, from string, args ...any) (n int) {
	conn, err := pgx.Connect(t.Context(), url)
	program.Must(t, err)
	defer conn.Close(t.Context())
	program.Must(t, conn.QueryRow(t.Context(), "SELECT count(*) FROM "+from, args...).Scan(&n))
	return n
}

// TestDatabaseFailsOverToAnOldStandby loses the database's last 30 seconds, while players play and a checkpoint runs.
func TestDatabaseFailsOverToAnOldStandby(t *testing.T) {
	t.Parallel()
	database, ctx := postgres.StartOwn(t), t.Context()
	o := startCluster(t, "--database-url", database.URL())
	backend := o.backend()
	var all []*regular
	for i := range 7 {
		c, err := o.enter(i%3, fmt.Sprint("regular-", i))
		program.Must(t, err)
		defer c.Close()
		room, err := c.Join(ctx, fmt.Sprint("shop-", i), client.JoinOptions{})
		program.Must(t, err)
		all = append(all, &regular{Client: c, room: room})
	}
	play := func(steps int) {
		for range steps {
			program.Must(t, load.Each(ctx, len(all), len(all), func(i int) error { return all[i].step(ctx, backend) }))
			time.Sleep(500 * time.Millisecond)
		}
	}
	gift := func(name string) {
		o.says(0, "sent to", "gift", "send", name, "--everyone", "--amount", name+"=5", "--subject", name)
		for _, s := range all {
			program.Eventually(t, "the gift arrives", func() bool {
				w, _ := backend.Wallet(ctx, s.User())
				return w[name] == 5
			})
		}
	}
	const before, lost, after = 4, 60, 4
	play(before)
	gift("early")
	clan, err := all[1].CreateGroup(ctx, group.CreateRequest{Name: "Owls", Open: true})
	program.Must(t, err)
	channel, err := all[1].JoinGroupRoom(ctx, clan.ID, client.JoinOptions{})
	program.Must(t, err)
	copied := time.Now()
	program.Must(t, database.Process.MakeStandby(ctx))
	leaver := all[0].User()
	all = all[1:]
	program.Must(t, backend.DeleteAccount(ctx, leaver))
	program.Must(t, all[1].JoinGroup(ctx, clan.ID, grid.ID{}))
	_, err = all[1].JoinGroupRoom(ctx, clan.ID, client.JoinOptions{})
	program.Must(t, err)
	gift("lost")
	o.checkpoint(0)
	play(lost)
	logIn := httpLogins(t, o.Addrs())
	program.Must(t, load.Each(ctx, 500, 32, func(i int) error { return logIn(i, fmt.Sprint("crowd-", i)) }))
	chunks := countRows(t, database.URL(), "checkpoint_chunks")
	go o.Nodes[0].Admin(ctx, "checkpoint", "now", "--rate", "64KiB")
	program.Eventually(t, "a checkpoint runs",
		func() bool { return countRows(t, database.URL(), "checkpoint_chunks") != chunks })
	failed := time.Now()
	program.Must(t, database.Process.FailOver(ctx))
	t.Logf("%s (after %v)", o.awaitStatus("database_rollback"), time.Since(failed).Round(time.Millisecond))
	play(after)
	gift("sorry")
	o.awaitOK()
	m := program.Scrape(t, o.Nodes[1].Place.HTTP).Values
	from := time.Unix(int64(m["throng_database_lost_from_timestamp_seconds"]), 0)
	if from.Sub(copied).Abs() > 20*time.Second ||
		int64(m["throng_database_lost_until_timestamp_seconds"]) < failed.Unix() {
		t.Errorf("the loss is reported from %v, but lasted from %v to %v", from, copied, failed)
	}
	program.Eventually(t, "only the founder is in the group's channel", func() bool {
		n, _ := channel.Count(ctx)
		return n == 1
	})
	program.Eventually(t, "all chat is archived", func() bool {
		return countRows(t, database.URL(), history.Table.Name) == 1+before+len(all)*(before+lost+after)
	})
	if n := countRows(t, database.URL(), "storage_objects"); n != len(all)*(before+after) {
		t.Errorf("%d saves remain, want %d of each player and none of the deleted one", n, before+after)
	}
	t.Logf("of %d steps, each player has %d saves and every message", all[0].steps, before+after)
	o.restores(database.URL(), all, wallet.Amounts{"coins": before + after, "early": 5, "sorry": 5})
}

// restores checks the wallets and accounts after a new checkpoint and the loss of all nodes.
func (o *testCluster) restores(url string, all []*regular, want wallet.Amounts) {
	number, dir := o.checkpoint(0), o.TempDir()
	o.Kill()
	addr, admin := program.ServeHTTP(o, dir, "--restore", "--bootstrap", "--peer-addr", "127.0.0.1:0",
		"--database-url", url)
	restored := program.DialBackend(o, addr, dir)
	for _, s := range all {
		if w, err := restored.Wallet(o.Context(), s.User()); err != nil || !maps.Equal(w, want) {
			o.Errorf("a wallet holds %v, %v; want %v", w, err, want)
		}
	}
	n := program.Scrape(o, admin).Values[`throng_state_things{kind="accounts"}`]
	if o.Logf("checkpoint %d restores %v accounts, and wallets of %v", number, n, want); int(n) != 500+len(all) {
		o.Errorf("want %d accounts", 500+len(all))
	}
}

// TestDatabaseIsRestoredWhileTheNodesAreStopped also checks that a mere restart of the database raises no alarm.
func TestDatabaseIsRestoredWhileTheNodesAreStopped(t *testing.T) {
	t.Parallel()
	database, ctx := postgres.StartOwn(t), t.Context()
	o := startCluster(t, "--database-url", database.URL())
	program.Must(t, database.Process.MakeStandby(ctx))
	database.Process.Stop()
	program.Must(t, database.Process.Start(ctx))
	since := time.Now().Add(2 * time.Second).UnixMicro()
	program.Eventually(t, "the nodes are back",
		func() bool { return countRows(t, database.URL(), "throng_marks WHERE at > $1", since) == 3 })
	if s, err := o.Nodes[0].Status(ctx); err != nil || s.Says("database_rollback") != "" {
		t.Fatalf("after a restart: %v, %v", s.Problems, err)
	}
	o.says(0, "for 90 days", "retention", "set", "--chat-days", "90", "--yes")
	program.Must(t, o.Stop(ctx), database.Process.FailOver(ctx), o.StartTogether(ctx))
	o.awaitStatus("database_rollback")
	o.awaitStatus("retention")
}
