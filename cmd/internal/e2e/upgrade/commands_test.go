package upgrade_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid/leaderboard"
	admingame "github.com/thronggrid/throng/netio/admin/game"
)

// Operators use this version's commands from the first upgraded node on, and also during a rollback.
func TestCommandsOnTheLastRelease(t *testing.T) {
	t.Parallel()
	s := game.Serve(t, lastRelease(t), t.TempDir())
	program.Must(t, s.Login("tester"))
	run := func(command string) (m admingame.Maintenance) {
		t.Helper()
		s.Admin(t, strings.Fields("maintenance "+command)...)
		program.Must(t, json.Unmarshal([]byte(s.Admin(t, "maintenance", "status", "-o", "json")), &m))
		return m
	}
	plan := run("close --at 72h --until 73h --grace 40s --tester tester")
	m := run("close --message Edited")
	if !m.Starts.Equal(plan.Starts) || !m.Ends.Equal(plan.Ends) || *m.GraceSeconds != 40 || len(m.Testers) != 1 {
		t.Errorf("a new message has changed the plan from %+v to %+v", plan, m)
	}
	if m := run("close --now --grace 0s"); m.State != "closed" || m.Message != "" {
		t.Errorf("after --now: %+v", m)
	}
	run("require 1.4 --url https://example.com/new")
	if m := run("require 1.5"); m.UpdateURL == "" {
		t.Error("a new version has removed the link")
	}
	if m := run("require none"); m.MinimumVersion != "" {
		t.Errorf("the minimum version is still %s", m.MinimumVersion)
	}

	s.Admin(t, "board", "create", "weekly", "--schedule", "@weekly")
	var board struct {
		Keep time.Duration `json:"keep_seconds"`
	}
	program.Must(t, json.Unmarshal([]byte(s.Admin(t, "board", "show", "weekly", "-o", "json")), &board))
	if keep := board.Keep * time.Second; keep != leaderboard.KeepForever {
		t.Errorf("a new board keeps its periods for %v", keep)
	}
}
