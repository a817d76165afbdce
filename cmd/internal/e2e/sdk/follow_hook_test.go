package sdk_test

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestFollowWithAHook follows a status in a game whose hook makes the server refuse presence.follow.
func TestFollowWithAHook(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, dir, "main.lua", `require("nakama").register_rt_before(function(_, m) return m end, "StatusFollow")`)
	s := &server{addr: program.Serve(t, t.TempDir(), "--script-dir", dir, "--log-level", "error")}
	each(t, sdks, func(t *testing.T, d *driver) { statuses(t, d, s) })
}
