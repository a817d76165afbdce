package upgrade_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// refuses checks that an old program cannot be started on a node after the upgrade is finalised.
func (u *upgrade) refuses(old string) {
	t, last := u.T, u.cluster.Nodes[2]
	if err := last.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	last.Use(old)
	if err := last.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "feature level ") ||
		!strings.Contains(err.Error(), "run ") {
		t.Errorf("the old version after the upgrade was finalised: %v", err)
	}
}

// upgrade is a test cluster that players keep writing to while it is upgraded.
type upgrade struct {
	*testing.T
	cluster *process.Cluster
	player  *client.Client
	stream  *client.Stream
	writes  atomic.Int64 // acknowledged writes
	end     context.CancelFunc
	ended   sync.WaitGroup
}

const upgradeBoard = "scores"

func newUpgrade(t *testing.T, throng string, args ...string) *upgrade {
	t.Helper()
	u := &upgrade{T: t, cluster: program.StartCluster(t, program.Options{Binary: throng, Flags: args})}
	if err := u.cluster.Nodes[0].CreateBoards(t.Context(), upgradeBoard); err != nil {
		t.Fatal(err)
	}
	var err error
	u.player, err = client.Dial(t.Context(), strings.Join(u.cluster.Addrs(), ","),
		client.Options{Credential: client.Custom("upgrade-player"), First: u.cluster.Addrs()[0]})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { u.player.Close() })
	if u.stream, err = u.player.Track(t.Context(), "news", " 0 "); err != nil {
		t.Fatal(err)
	}
	var ctx context.Context
	ctx, u.end = context.WithCancel(t.Context())
	u.ended.Go(func() { u.write(ctx) })
	return u
}

// write keeps submitting scores and changing the player's status. Status changes are included because the test binary's
// simulated future feature level applies them differently.
func (u *upgrade) write(ctx context.Context) {
	for {
		_, err := u.player.Submit(ctx, leaderboard.SubmitRequest{Board: upgradeBoard, Score: u.writes.Load() + 1})
		if ctx.Err() != nil {
			return
		}
		if err == nil {
			err = u.stream.SetStatus(ctx, fmt.Sprintf(" %d ", u.writes.Add(1)))
		}
		if err != nil && ctx.Err() == nil {
			u.Errorf("after %d writes: %v", u.writes.Load(), err)
			return
		}
	}
}

// play runs the given binary's "throng demo" against the cluster. The demo verifies that it can read back all
// acknowledged writes.
func (u *upgrade) play(throng string) {
	u.Helper()
	key := filepath.Join(filepath.Dir(u.cluster.Nodes[0].Dir()), "keys", "server.key")
	out, err := exec.CommandContext(u.Context(), throng, "demo", "--bots", "10", "--seconds", "1",
		"--addr", strings.Join(u.cluster.Addrs(), ","), "--server-key-file", key).CombinedOutput()
	if err != nil {
		u.Errorf("bots of %s: %v\n%s", throng, err, out)
	}
}

// stop ends the writes and checks that the last one was applied.
func (u *upgrade) stop() {
	u.Helper()
	u.end()
	u.ended.Wait()
	page, err := u.player.Owners(u.Context(), leaderboard.OwnersRequest{
		Board: upgradeBoard, Owners: []grid.ID{u.player.User()}})
	if err != nil {
		u.Fatal(err)
	}
	// The write that was in flight when the writer was cancelled may have been applied, so allow one more point.
	if got, want := page.Records[0].Score, u.writes.Load(); got != want && got != want+1 {
		u.Errorf("a score of %d, and %d was acknowledged", got, want)
	}
}

// roll restarts the nodes one by one with the given binary.
func (u *upgrade) roll(to string, nodes []*process.Node) {
	u.Helper()
	session := u.player.Session()
	for _, n := range nodes {
		if err := n.Stop(u.Context()); err != nil {
			u.Fatal(err)
		}
		n.Use(to)
		if err := n.Start(u.Context()); err != nil {
			u.Fatal(err)
		}
		if err := u.cluster.Ready(u.Context()); err != nil {
			u.Fatal(err)
		}
		before := u.writes.Load()
		program.Eventually(u, "writes", func() bool { return u.writes.Load() > before })
		if now := u.player.Session(); now != session {
			u.Errorf("the player's session %v was replaced by %v", session, now)
		}
		u.compare()
		if got := u.status(); !strings.HasPrefix(got, " ") {
			u.Errorf("the status is %q before the upgrade is finalised", got)
		}
	}
}

// compare checks that all replicas of each shard are present and equal.
func (u *upgrade) compare() {
	u.Helper()
	program.Eventually(u, "all replicas", func() bool { return strings.Contains(u.admin("status"), "9 of 9") })
	if said := u.admin("shards", "--digests"); strings.Contains(said, "DIFFER") || strings.Count(said, " at ") != 4 {
		u.Errorf("the replicas differ, or do not say:\n%s", said)
	}
}

// status returns the player's presence status.
func (u *upgrade) status() string {
	u.Helper()
	page, err := u.stream.Presences(u.Context(), 0, 1)
	if err != nil || len(page.Members) != 1 {
		u.Fatalf("%+v, %v", page, err)
	}
	return page.Members[0].Status
}

// admin runs throng admin and returns its output, ignoring the exit code.
func (u *upgrade) admin(args ...string) string {
	token := filepath.Join(filepath.Dir(u.cluster.Nodes[0].Dir()), "keys", "admin.token")
	args = append([]string{"admin"}, args...)
	args = append(args, "--http-addr", u.cluster.Nodes[1].Place.HTTP, "--admin-token-file", token)
	out, _ := exec.CommandContext(u.Context(), program.Path(u.T), args...).CombinedOutput()
	return string(out)
}

func (u *upgrade) says(want string, args ...string) {
	u.Helper()
	if said := u.admin(args...); !strings.Contains(said, want) {
		u.Errorf("admin %s does not say %q:\n%s", strings.Join(args, " "), want, said)
	}
}
