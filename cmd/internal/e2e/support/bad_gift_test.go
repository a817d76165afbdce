package support_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
)

const goodGifts = `
local nk = require("nakama")
local function send(name, coins, users) nk.gift_send(name, {coins = coins}, name, "{}", 1, 30, users, not users) end
nk.register_rpc(function() send("good", 1) end, "thanks")
`

const badGifts = goodGifts + `
nk.run_once(function() send("spring", 5000) end)
nk.register_rpc(function(_, user) send("prize", 700, {user}) end, "event")
`

// TestGiftsOfABadVersion follows the runbook for gifts that a bad version has sent.
func TestGiftsOfABadVersion(t *testing.T) {
	t.Parallel()
	t.Run("embedded", func(t *testing.T) { repairGifts(t) })
	t.Run("database", func(t *testing.T) { repairGifts(t, "--database-url", postgres.Start(t).Empty(t)) })
}

func repairGifts(t *testing.T, flags ...string) {
	modules := t.TempDir()
	write := func(source string) {
		program.Must(t, os.WriteFile(filepath.Join(modules, "game.lua"), []byte(source), 0o600))
	}
	write(goodGifts)
	s := game.Serve(t, "throng", t.TempDir(), append(flags, "--script-dir", modules)...)
	run := func(command string, want ...string) string {
		t.Helper()
		said, err := exec.Command("throng", append(strings.Fields(command), "--http-addr", s.HTTP,
			"--admin-token-file", s.Dir+"/admin.token")...).CombinedOutput()
		text := strings.Join(strings.Fields(string(said)), " ")
		for _, part := range want {
			if !strings.Contains(text, part) {
				t.Errorf("%s: %q is missing in\n%s", command, part, said)
			}
		}
		if err != nil {
			t.Fatalf("%s: %v\n%s", command, err, said)
		}
		return text
	}
	wallet := func(name string, coins int) {
		t.Helper()
		var session struct{ Token string }
		reply, err := program.API(s.Addr, "").Call(t.Context(), "POST", "/v2/account/authenticate/custom",
			`{"id":"`+name+`"}`)
		program.Must(t, err, json.Unmarshal([]byte(reply), &session))
		// A player's own read waits for the gifts.
		got, err := program.API(s.Addr, session.Token).Call(t.Context(), "GET", "/v2/account", "")
		program.Must(t, err)
		if !strings.Contains(strings.ReplaceAll(got, " ", ""), fmt.Sprintf(`{\"coins\":%d}`, coins)) {
			t.Errorf("%s should have %d coins: %s", name, coins, got)
		}
	}
	program.Must(t, s.Login("player-ann"))
	program.Must(t, s.Login("player-bo"))
	s.Do(t, `function.call {"name":"thanks"}`)
	write(badGifts)
	run("script reload")
	bo := grid.UserID("custom", "player-bo").String()
	s.Do(t, `function.call {"name":"event","payload":"`+bo+`"}`)
	run("admin damage list --version 2", "spring startup: 2 5000 coins", "everyone still pays", "1 player still pays")
	wallet("player-ann", 5001)

	run("script rollback", `"spring" (startup:, version 2), "prize" (event, version 2)`)
	wallet("player-bo", 1)
	run("admin damage list --version 2", "startup: 2 (wallets) 1 1", "stopped by a rollback")
	run("admin damage reverse --function startup: --version 2 --yes", "players changed: 1")
	run("admin gift send spring-2 --everyone --amount coins=50 --subject Spring --yes")
	wallet("player-ann", 51)
	wallet("player-bo", 51)

	run("admin damage report --version 2", "prize event 2", "account metadata", "SQL")
	var report struct {
		Gifts []struct {
			State string
			Users []string `json:"user_ids"`
		}
		BlindSpots []struct{ Kind string } `json:"blind_spots"`
	}
	program.Must(t, json.Unmarshal([]byte(run("admin damage report --version 2 -o json")), &report))
	if got := fmt.Sprint(report.Gifts); got != "[{rolled_back []} {rolled_back ["+bo+"]}]" || report.BlindSpots == nil {
		t.Errorf("the report has %+v", report)
	}

	run("script rollback 2") // its run_once repeats the stopped gift
	wallet("player-bo", 51)
}
