package restore_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
)

// pastGame is a single node that runs testdata/past.
type pastGame struct {
	*testing.T
	dir, client, admin string
}

// withPastGame runs a node for the length of f.
func withPastGame(t *testing.T, name, dir string, flags []string, f func(g pastGame)) {
	isOK := t.Run(name, func(t *testing.T) {
		g := pastGame{T: t, dir: dir}
		g.client, g.admin = program.ServeHTTP(t, dir,
			append([]string{"--script-dir", "testdata/past", "--http-key", "secret"}, flags...)...)
		f(g)
	})
	if !isOK {
		t.FailNow()
	}
}

func (g pastGame) post(path, apiKey string, body any) (status int, reply []byte) {
	g.Helper()
	encoded, _ := json.Marshal(body)
	r := program.Caller{Addr: g.client, APIKey: apiKey}.Do(g, "POST", path, string(encoded))
	return r.Status, []byte(r.Body)
}

// nk calls a function of the scripts' API.
func nk[T any](g pastGame, name string, args ...any) (result T) {
	g.Helper()
	status, reply := g.post("/v2/rpc/nk?unwrap&http_key=secret", "", map[string]any{"name": name, "args": args})
	if status != http.StatusOK {
		g.Fatalf("%s: %s", name, reply)
	}
	program.Must(g, json.Unmarshal(reply, &result))
	return result
}

func (g pastGame) throng(args ...string) []byte {
	g.Helper()
	return program.Run(g, append(args, "--http-addr", g.admin, "--admin-token-file", g.dir+"/admin.token")...)
}

func (g pastGame) newUser(name string) string {
	user := nk[struct{ UserID string }](g, "authenticateCustom", "player-"+name, name, true).UserID
	nk[any](g, "walletUpdate", user, map[string]int{"coins": 100})
	return user
}

func (g pastGame) has(user, currency string) int {
	return nk[struct{ Wallet map[string]int }](g, "accountGetId", user).Wallet[currency]
}

func (g pastGame) awaitCoins(user string, want int) {
	g.Helper()
	program.Await(g, "the coins", func() error {
		if got := g.has(user, "coins"); got != want {
			return fmt.Errorf("got %d, want %d", got, want)
		}
		return nil
	})
}

func (g pastGame) newTable(players ...string) (match string) {
	match = nk[string](g, "matchCreate", "table")
	for _, user := range players {
		nk[any](g, "matchSignal", match, "stake "+user)
	}
	return match
}

type unsettledWork struct{ ID, Kind, Data, Error string }

// awaitUnsettled waits for work of exactly the given kinds, in the order of the list.
func (g pastGame) awaitUnsettled(kinds ...string) (all []unsettledWork) {
	g.Helper()
	program.Await(g, "the unsettled work", func() error {
		var list struct{ Work []unsettledWork }
		status, body := program.Fetch(g, g.admin, "/admin/unsettled", g.token())
		if err := json.Unmarshal([]byte(body), &list); err != nil || status != http.StatusOK {
			return fmt.Errorf("got %d %s", status, body)
		}
		all = list.Work
		if !slices.EqualFunc(all, kinds, func(w unsettledWork, kind string) bool { return w.Kind == kind }) {
			return fmt.Errorf("got %+v, want the kinds %q", all, kinds)
		}
		return nil
	})
	return all
}

func (g pastGame) token() string {
	token, err := os.ReadFile(g.dir + "/admin.token")
	program.Must(g, err)
	return strings.TrimSpace(string(token))
}

func (g pastGame) logIn(kind string, body map[string]string) (status int, token string) {
	status, reply := g.post("/v2/account/authenticate/"+kind, program.APIKey, body)
	var session struct{ Token string }
	_ = json.Unmarshal(reply, &session) // a refusal has none
	return status, session.Token
}

func (g pastGame) wantBanned(name string) {
	if status, _ := g.logIn("custom", map[string]string{"id": "player-" + name}); status != http.StatusForbidden {
		g.Errorf("%s is banned, but logs in with %d", name, status)
	}
}

// A rollback takes a game back, while its database survives. One of its first two functions keeps the state to go back
// to. The last one returns the data directory to continue with.
type rollback struct {
	whileRunning func(g pastGame, keep string)
	whileStopped func(t *testing.T, dir, keep string)
	apply        func(t *testing.T, dir, keep string) string
}

var rollbacks = map[string]rollback{
	"backup": {
		whileRunning: func(g pastGame, keep string) { g.throng("backup", "--with-keys", keep+"/file.throng") },
		apply: func(t *testing.T, _, keep string) string {
			program.Run(t, "restore", "--data-dir", keep+"/data", keep+"/file.throng")
			return keep + "/data"
		},
	},
	"old disk": {
		whileStopped: func(t *testing.T, dir, keep string) { program.Must(t, os.CopyFS(keep+"/data", os.DirFS(dir))) },
		apply:        func(_ *testing.T, _, keep string) string { return keep + "/data" },
	},
}

func TestARollbackRepeatsNothing(t *testing.T) {
	for name, r := range rollbacks {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testRollback(t, r)
		})
	}
}

func testRollback(t *testing.T, r rollback) {
	dir, keep := t.TempDir(), t.TempDir()
	flags := []string{"--database-url", postgres.Start(t).Empty(t)}
	oldLogin := map[string]string{"email": "eve@example.com", "password": "first password"}
	newLogin := map[string]string{"email": "eve@example.com", "password": "second password"}
	var winner, loser, idle, raiser, late, cheat, leaver, eve string
	var finished, untouched, raised, tipping, revoked, room string
	withPastGame(t, "before", dir, flags, func(g pastGame) {
		for name, user := range map[string]*string{"winner": &winner, "loser": &loser, "idle": &idle,
			"raiser": &raiser, "late": &late, "cheat": &cheat, "leaver": &leaver} {
			*user = g.newUser(name)
		}
		finished = g.newTable(winner, loser)
		untouched = g.newTable(idle)
		raised = g.newTable(raiser)
		tipping = g.newTable()
		eve = nk[struct{ UserID string }](g, "authenticateEmail", oldLogin["email"], oldLogin["password"], "eve").UserID
		_, revoked = g.logIn("custom", map[string]string{"id": "player-idle"})
		room = nk[string](g, "channelIdBuild", "", "lobby", 1)
		nk[any](g, "channelMessageSend", room, map[string]string{"text": "first"})
		if r.whileRunning != nil {
			r.whileRunning(g, keep)
		}
	})
	if r.whileStopped != nil {
		r.whileStopped(t, dir, keep)
	}
	withPastGame(t, "forgotten", dir, flags, func(g pastGame) {
		nk[any](g, "matchSignal", finished, "win "+winner)
		nk[any](g, "matchSignal", tipping, "tip "+winner)
		nk[any](g, "matchSignal", tipping, "refund")
		g.awaitCoins(winner, 111)
		nk[any](g, "matchSignal", raised, "stake "+raiser)
		g.newTable(late)
		nk[any](g, "usersBanId", []string{cheat, g.newUser("newcheat")})
		nk[any](g, "accountDeleteId", leaver, false)
		nk[any](g, "linkEmail", eve, newLogin["email"], newLogin["password"])
		nk[any](g, "sessionLogout", idle, revoked)
		nk[any](g, "channelMessageSend", room, map[string]string{"text": "second"})
	})
	withPastGame(t, "after", r.apply(t, dir, keep), flags, func(g pastGame) {
		work := g.awaitUnsettled("lost", "match")
		if want := late + " coins -10"; work[0].Data != want {
			g.Errorf("the lost match has the stakes %q, want %q", work[0].Data, want)
		}
		if want := raiser + " coins -20"; work[1].ID != raised || !strings.Contains(work[1].Error, want) {
			g.Errorf("got %+v, want the match %s with %q", work[1], raised, want)
		}
		program.Eventually(g, "the table that has paid through a task is gone",
			func() bool { return nk[any](g, "matchGet", tipping) == nil })
		nk[any](g, "matchSignal", untouched, "refund")
		g.awaitCoins(idle, 100)
		for user, want := range map[string]int{winner: 111, loser: 90, raiser: 80, late: 90} {
			g.awaitCoins(user, want)
		}
		g.throng("admin", "unsettled", "discard", work[0].ID, "--yes")
		g.awaitUnsettled("match")

		g.wantBanned("cheat")
		g.wantBanned("newcheat")
		oldStatus, _ := g.logIn("email", oldLogin)
		newStatus, _ := g.logIn("email", newLogin)
		if oldStatus != http.StatusUnauthorized || newStatus != http.StatusOK {
			g.Errorf("the old password gets %d, and the new one %d", oldStatus, newStatus)
		}
		if status, _ := program.Fetch(g, g.client, "/v2/account", revoked); status != http.StatusUnauthorized {
			g.Errorf("a revoked token gets %d", status)
		}
		if users := nk[[]any](g, "usersGetId", []string{leaver}); len(users) > 0 {
			g.Errorf("a deleted player is back: %v", users)
		}
		nk[any](g, "channelMessageSend", room, map[string]string{"text": "third"})
		if messages := nk[struct{ Messages []any }](g, "channelMessagesList", room).Messages; len(messages) != 3 {
			g.Errorf("the room has %v, want three messages", messages)
		}
	})
}

// Nothing can tell whether the table has paid since the backup.
func TestRestoredWorkWaitsWithoutAWitness(t *testing.T) {
	t.Parallel()
	r, dir, keep := rollbacks["backup"], t.TempDir(), t.TempDir()
	var player, table string
	withPastGame(t, "before", dir, nil, func(g pastGame) {
		player = g.newUser("ada")
		table = g.newTable(player)
		r.whileRunning(g, keep)
	})
	restored := r.apply(t, dir, keep)
	withPastGame(t, "closed", restored, []string{"--closed"}, func(g pastGame) {
		g.awaitUnsettled("match")
	})
	withPastGame(t, "restarted", restored, nil, func(g pastGame) {
		g.awaitUnsettled("match")
		g.throng("admin", "maintenance", "open")
		g.awaitCoins(player, 90)
		g.throng("admin", "unsettled", "retry", table)
		g.awaitCoins(player, 100)
	})
}

func TestACopyKeepsTheOriginalsBackups(t *testing.T) {
	t.Parallel()
	dir, copied, backups := t.TempDir(), t.TempDir(), t.TempDir()
	flags := []string{"--backup-url", backups, "--backup-interval", "1s", "--backups-kept", "2"}
	list := func() []string {
		names, _ := filepath.Glob(backups + "/*.throng")
		return names
	}
	withPastGame(t, "original", dir, flags, func(g pastGame) {
		program.Eventually(g, "two backups", func() bool { return len(list()) >= 2 })
	})
	originals := list()
	program.Must(t, os.CopyFS(copied, os.DirFS(dir)))
	withPastGame(t, "copy", copied, flags, func(g pastGame) {
		seen := map[string]bool{}
		program.Eventually(g, "four more backups", func() bool {
			for _, name := range list() {
				seen[name] = true
			}
			return len(seen) >= len(originals)+4
		})
	})
	if left := list(); slices.ContainsFunc(originals, func(name string) bool { return !slices.Contains(left, name) }) {
		t.Errorf("of the original's backups %q, the copy has left %q", originals, left)
	}
}
