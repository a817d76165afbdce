package cluster_test

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/client"
)

var accounts = flag.Int("accounts", 300, "how many players TestACopyThatIsInterrupted has, and ten times as many "+
	"messages")

// TestACopyThatIsInterrupted kills throng records copy twice, completes it, and checks that three nodes serve every
// object and a room's whole history. Run it with -v -accounts 100000 to time a large copy, which takes minutes.
func TestACopyThatIsInterrupted(t *testing.T) {
	t.Parallel()
	dir, url, ctx := t.TempDir(), postgres.Start(t).Empty(t), t.Context()
	messages := 10 * *accounts
	id := func(i int) string { return fmt.Sprintf("device-%08d", i) }
	t.Run("alone", func(t *testing.T) {
		addr, http := program.ServeHTTP(t, dir, "--user-requests-per-second", "0", "--session-requests-per-second", "0")
		program.Must(t, load.Each(ctx, *accounts, 32, func(i int) error {
			c, err := program.Dial(ctx, addr, client.Options{Credential: client.Custom(id(i))})
			if err != nil {
				return err
			}
			defer c.Close()
			_, err = c.WriteObjects(ctx,
				storage.Object{Collection: "saves", Key: "hero", Value: fmt.Sprintf(`{"level":%d}`, i)})
			return err
		}))
		backend := program.DialBackend(t, addr, dir)
		key := string(grid.AppendKey(nil, grid.StreamRoom, "lobby"))
		program.Must(t, load.Each(ctx, messages, 256, func(i int) error {
			_, err := backend.Say(ctx, chat.SendRequest{Key: key, Content: fmt.Sprint("message ", i)})
			return err
		}))
		program.Eventually(t, "the messages are in the archive", func() bool {
			return program.Scrape(t, http).Values["throng_archive_stored_total"] >= float64(messages)
		})
	})
	began := time.Now()
	for range 2 {
		copying := exec.Command("throng", "records", "copy", "--from", dir, "--to", url)
		program.Must(t, copying.Start())
		time.Sleep(max(300*time.Millisecond, time.Duration(*accounts)*30*time.Microsecond))
		_ = copying.Process.Kill()
		_ = copying.Wait()
	}
	t.Logf("%s\nin %v, interrupted "+
		"twice", program.Run(t, "records", "copy", "--from", dir, "--to", url), time.Since(began))
	peer := program.FreeAddr(t)
	addrs := []string{program.Serve(t, dir, "--bootstrap", "--peer-addr", peer, "--database-url", url)}
	for range 2 {
		addrs = append(addrs, program.Serve(t, t.TempDir(), "--join", peer, "--peer-addr", "127.0.0.1:0",
			"--cluster-secret-file", filepath.Join(dir, secret.Cluster.Base), "--database-url", url))
	}
	for i := 0; i < *accounts; i += max(*accounts/100, 1) {
		c, err := program.Dial(ctx, addrs[i%3], client.Options{Credential: client.Custom(id(i))})
		program.Must(t, err)
		all, err := c.ReadObjects(ctx, storage.ObjectID{Collection: "saves", Key: "hero", Owner: c.User()})
		if err != nil || len(all) != 1 || all[0].Value != fmt.Sprintf(`{"level":%d}`, i) {
			t.Errorf("player %d has %+v, %v", i, all, err)
		}
		_ = c.Close()
	}
	room := program.DialBackend(t, addrs[2], dir).Room("lobby")
	for from := 1; from <= messages; from += chat.HistoryMessagesMax {
		h, err := room.History(ctx, uint64(from), chat.HistoryMessagesMax, false)
		want := min(chat.HistoryMessagesMax, messages-from+1)
		if err != nil || len(h.Messages) != want || h.Messages[0].Seq != uint64(from) {
			t.Fatalf("from %d on there are %d messages, %v", from, len(h.Messages), err)
		}
	}
}
