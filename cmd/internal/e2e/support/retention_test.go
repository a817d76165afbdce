package support_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// startSkewed starts a node, and returns a function that moves its clock ahead.
func startSkewed(t *testing.T, dir string, configure ...func(*config.Config)) (*admintest.Node, func(time.Duration)) {
	const anyPort = "127.0.0.1:0"
	c, file := config.Default(), filepath.Join(t.TempDir(), "faults")
	c.Node.DataDir = dir
	c.Clients.Addr, c.HTTP.Addr, c.Cluster.PeerAddr = anyPort, anyPort, anyPort
	c.Resources.DiskFreeMin, c.Resources.BallastBytes = 1<<20, 1<<20
	for _, change := range configure {
		change(c)
	}
	n, err := node.Start(t.Context(), node.Options{Config: c, Cores: 1, Faults: node.WatchFaults(t.Context(), file)})
	program.Must(t, err)
	t.Cleanup(func() { program.Must(t, n.Stop(context.Background())) })
	return admintest.Connect(t, n.ClientAddr(), n.HTTPAddr(), c.Node.DataDir), func(d time.Duration) {
		program.Must(t, os.WriteFile(file, fmt.Appendln(nil, d.Microseconds(), 0), 0o600))
	}
}

func TestRetention(t *testing.T) {
	if testing.Short() {
		t.Skip("waits 15 seconds before it removes a guest")
	}
	t.Parallel()
	n, skew := startSkewed(t, t.TempDir())
	f := fixture{Node: n, staff: n.Token}
	logIn := func(name string) bool {
		var session struct{ Created bool }
		r := app(n).Do(t, http.MethodPost, "/v2/account/authenticate/device", `{"id":"device-of-`+name+`"}`)
		expect(t, r.Status, http.StatusOK)
		program.Must(t, json.Unmarshal([]byte(r.Body), &session))
		return session.Created
	}
	status := func() game.Retention { return admintest.Must(t, n.Token, game.GetRetention, &route.Empty{}) }
	logIn("ann")
	logIn("bob")
	f.player(t, "cy").join(t, "inn", "one", "two")
	expect(t, status().State, "off")
	f.run(t, "retention set --guest-days 3 --yes", 2, "cannot keep guests for 3 days")
	f.run(t, "retention set --chat-days 30", 1, "not confirmed")
	f.run(t, "retention set --chat-days 30 --guest-days 30 --yes", 0, "for 30 days")
	n.Audited(t, audit.OK, "token retention.set chat_days=30 guest_days=30")
	n.Audited(t, audit.OK, "system retention.finish messages=0 guests=0")

	skew(40 * 24 * time.Hour)
	n.Audited(t, audit.OK, "system retention.pause")
	f.run(t, "retention status", 0, "retention is paused")
	f.run(t, "retention preview", 0, "would remove 2 messages and 0 guests")
	f.run(t, "retention set --yes", 0, "for 30 days")
	n.Audited(t, audit.OK, "system retention.finish messages=2 guests=0")
	if messages := get(t, n.Token, "/admin/messages?channel=room:inn"); strings.Contains(messages, "two") {
		t.Errorf("an old message is left: %s", messages)
	}

	// Without rules, nothing pauses, so the next days count as idle time.
	f.run(t, "retention set --chat-days 0 --guest-days 0 --yes", 0, "")
	skew(80 * 24 * time.Hour)
	program.Eventually(t, "two guests are idle", func() bool { return idleGuests(t, n, 30) == 2 })
	expect(t, logIn("bob"), false)
	program.Eventually(t, "the login over HTTP is recorded", func() bool { return idleGuests(t, n, 30) == 1 })

	f.run(t, "retention set --guest-days 030 --yes", 0, "for 30 days")
	n.Audited(t, audit.OK, "system retention.finish messages=0 guests=1")
	expect(t, status().Removed, game.RetentionCounts{Guests: 1})
	expect(t, logIn("bob"), false)
	expect(t, logIn("ann"), true)
}

func TestRestorePausesRetention(t *testing.T) {
	t.Parallel()
	throng := func(args ...string) {
		if out, err := exec.CommandContext(t.Context(), "throng", args...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
	}
	file, dir := filepath.Join(t.TempDir(), "today.throng"), t.TempDir()
	n, _ := startSkewed(t, t.TempDir())
	fixture{Node: n}.run(t, "retention set --guest-days 18 --yes", 0, "for 18 days")
	throng("backup", file, "--http-addr", n.Token.Addr, "--admin-token-file", secret.Admin.In("", n.Dir))
	throng("restore", "--data-dir", dir, file)

	n, _ = startSkewed(t, dir)
	f := fixture{Node: n}
	f.run(t, "status", 0, "retention is paused, because the data was restored")
	f.run(t, "status -o json", 0, `"retention"`)
	n.Audited(t, audit.OK, "system retention.pause")
	if !strings.Contains(get(t, n.Token, "/metrics"), "throng_retention_paused 1") {
		t.Error("the metrics do not show the pause")
	}
	f.run(t, "retention set", 1, "would remove 0 messages and 0 guests now")
	f.run(t, "retention status", 0, "retention is paused")
	f.run(t, "retention set --guest-days 180 --yes", 0, "unless they return within 180 days")
	if status := get(t, n.Token, "/admin/cluster"); strings.Contains(status, "retention") {
		t.Errorf("the confirmed rules are still paused: %s", status)
	}
	n.Audited(t, audit.OK, "system retention.start chat_days=0 guest_days=180")
}

// idleGuests returns the number of guests that a rule would remove.
func idleGuests(t *testing.T, n *admintest.Node, days int) (guests int64) {
	q := new(game.RetentionPreviewRequest)
	q.GuestDays = &days
	for {
		page := admintest.Must(t, n.Token, game.PreviewRetention, q)
		guests += page.Guests
		if page.Cursor == "" {
			return guests
		}
		q.Cursor = page.Cursor
	}
}
