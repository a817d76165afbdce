package server_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// parts runs a backup or restore command, and returns the size, log position and digest that it reports for each part
// of the backup file.
func parts(t *testing.T, args ...string) string {
	t.Helper()
	var said struct {
		Parts []struct {
			Part                     string
			Term, Index, Bytes, Rows uint64
			Digest                   string
		}
	}
	if err := json.Unmarshal(program.Run(t, append(args, "-o", "json")...), &said); err != nil {
		t.Fatal(err)
	}
	return fmt.Sprint(said.Parts)
}

// digests extracts the digests from a list of backup parts, dropping the log positions.
func digests(t *testing.T, parts string) string {
	t.Helper()
	found := regexp.MustCompile(`[0-9a-f]{16,}`).FindAllString(parts, -1)
	if len(found) == 0 {
		t.Fatalf("no digest in %s", parts)
	}
	return fmt.Sprint(found)
}

const (
	backupBoard = "race"
	backupRoom  = "lobby"
)

// load counts the sent and acknowledged writes to a board and a room.
type load struct{ sent, acked [2]atomic.Int64 }

func (l *load) count(i int, write func() error) error {
	l.sent[i].Add(1)
	err := write()
	if err == nil {
		l.acked[i].Add(1)
	}
	return err
}

// TestBackup backs up a node under load. The restored node must have every write acknowledged before the backup began.
// It may also have later writes, but without gaps.
func TestBackup(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	data, other, file := filepath.Join(dir, "a"), filepath.Join(dir, "b"), filepath.Join(dir, "file")
	var low, high [2]int64
	var taken string
	var last chat.Message // a message that is sent after the backup was taken
	t.Run("under load", func(t *testing.T) {
		addr, http := program.ServeHTTP(t, data)
		c := program.DialBackend(t, addr, data)
		taken, low, high = backUpUnderLoad(t, c, http, data, file)
		last = sayLast(t, c)
	})
	if got := parts(t, "backup", "verify", file); got != taken {
		t.Errorf("the file has %s, the node said %s", got, taken)
	}
	if got := parts(t, "restore", "--data-dir", other, file); got != taken {
		t.Errorf("restored were %s, want %s", got, taken)
	}
	t.Run("restored", func(t *testing.T) {
		addr := program.Serve(t, other)
		c := program.DialBackend(t, addr, other) // uses the server key restored from the backup
		board, err := c.Owners(t.Context(), leaderboard.OwnersRequest{Board: backupBoard, Owners: []grid.ID{{1}}})
		if err != nil || len(board.Records) != 1 {
			t.Fatalf("the board has %v, %v", board.Records, err)
		}
		r, err := c.Join(t.Context(), backupRoom,
			client.JoinOptions{FromStart: true, After: last.Seq, AfterTime: last.Time})
		if err != nil {
			t.Fatal(err)
		}
		page, err := r.History(t.Context(), 0, 1, true)
		if err != nil {
			t.Fatal(err)
		}
		for i, got := range []int64{board.Records[0].Score, int64(page.Last)} {
			if got < low[i] || got > high[i] {
				t.Errorf("%d writes are there; %d were acknowledged before, %d sent in all", got, low[i], high[i])
			}
		}
		checkRollback(t, r, page.Last)
	})
	stopped := parts(t, "backup", "--data-dir", other, file+"2")
	if again := parts(t, "backup", "--data-dir", other, file+"3"); digests(t, again) != digests(t, stopped) {
		t.Errorf("a node at rest had %s, and then %s", stopped, again)
	}
	if got := parts(t, "restore", "--data-dir", filepath.Join(dir, "c"), file+"2"); got != stopped {
		t.Errorf("restored were %s, the node at rest had %s", got, stopped)
	}
	if err := exec.Command("throng", "restore", "--data-dir", other, file).Run(); err == nil {
		t.Error("a restore over a data directory was not refused")
	}
	if err := os.WriteFile(filepath.Join(other, backup.Unfinished), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if said := program.Refused(t, "--data-dir", other); !strings.Contains(said, "restore again") {
		t.Errorf("serve after an unfinished restore printed: %s", said)
	}
}

// sayLast sends a message to the room and returns it.
func sayLast(t *testing.T, c *client.Client) chat.Message {
	t.Helper()
	said, err := c.Room(backupRoom).Send(t.Context(), "the last")
	if err != nil {
		t.Fatal(err)
	}
	return chat.Message{Seq: said.Seq, Time: said.Time}
}

// checkRollback checks a client whose last seen message was lost in the restore. The client must be notified that the
// room's history was rolled back, and must then receive new messages.
func checkRollback(t *testing.T, r *client.Room, has uint64) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), program.Patience)
	defer stop()
	if said, err := r.Send(ctx, "again"); err != nil || said.Seq != has+1 {
		t.Fatalf("the restored node gives number %d to a message, %v, and has %d", said.Seq, err, has)
	}
	for reset := false; ; {
		e, err := r.Next(ctx)
		switch {
		case err != nil:
			t.Fatal(err)
		case e.Kind == client.NumbersReset && e.After == has:
			reset = true
		case e.Kind == client.MessageSent:
			if !reset || e.Message.Seq != has+1 || e.Message.Content != "again" {
				t.Errorf("told %v, and then given %+v; want message %d", reset, e.Message, has+1)
			}
			return
		}
	}
}

func backUpUnderLoad(
	t *testing.T, c *client.Client, http, data, file string,
) (taken string, low, high [2]int64) {
	ctx, stop := context.WithCancel(t.Context())
	create := leaderboard.CreateRequest{Board: backupBoard, Operator: leaderboard.Incr}
	if _, err := c.CreateBoard(ctx, create); err != nil {
		t.Fatal(err)
	}
	var l load
	var all sync.WaitGroup
	warm := make(chan struct{}, 2)
	for i, write := range [](func() error){func() error {
		_, err := c.Submit(ctx, leaderboard.SubmitRequest{Board: backupBoard, Owner: grid.ID{1}, Score: 1})
		return err
	}, func() error {
		key := string(grid.AppendKey(nil, grid.StreamRoom, backupRoom))
		_, err := c.Say(ctx, chat.SendRequest{Key: key, Content: "hello"})
		return err
	}} {
		all.Go(func() {
			for n := 0; l.count(i, write) == nil; n++ {
				if n == 200 {
					warm <- struct{}{}
				}
			}
		})
	}
	<-warm
	<-warm
	for i := range low {
		low[i] = l.acked[i].Load()
	}
	taken = parts(t, "backup", "--http-addr", http, "--admin-token-file", filepath.Join(data, secret.Admin.Base),
		"--with-keys", file)
	for i := range high {
		high[i] = l.sent[i].Load()
	}
	stop()
	all.Wait()
	return taken, low, high
}
