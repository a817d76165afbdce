package game

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/bench/process/program"
)

// Lasting describes state that reads the same however long a server has been stopped, unlike
// Fill's. The stored data of releases has it as JSON, together with that release's Modules. Finish
// must therefore keep working with old values and modules.
type Lasting struct {
	Tables  Tables
	Member  string           // the id of a player who logs in with the game's own provider
	Replies map[string]Reply // by read call
	Deploys DeployLog
}

// DeployLog is the part of the output of "throng script versions" that a later deploy leaves as it is.
type DeployLog struct {
	Versions []deploy // newest first
}

type deploy struct {
	Version    int
	Deployed   string
	SHA256     string
	RolledBack bool `json:"rolled_back"`
}

// retentionDays is long enough for the rules to remove nothing.
const retentionDays = "36500"

// WriteLasting writes the kinds of data that feature level 6 has added: a login and a purchase of
// the game's own providers, a corrected reversal, touches, retention rules, a rolled-back deploy
// and matches of defineMatch, with any further ones. The server must run version 1 of Modules.
func WriteLasting(t testing.TB, s Server, more ...Table) *Lasting {
	t.Helper()
	l := &Lasting{Member: logInMember(t, s.Node), Replies: map[string]Reply{}}
	l.call(t, s.Node, "buy")
	l.call(t, s.Node, "bonus")
	reverseBonus(t, s, "--instead", "gems=20")
	reverseBonus(t, s, "--instead", "gems=50")
	s.Admin(t, "retention", "set", "--chat-days", retentionDays, "--guest-days", retentionDays, "--yes")

	mistake := t.TempDir()
	program.Must(t, os.CopyFS(mistake, os.DirFS(Modules)))
	program.Must(t, os.WriteFile(filepath.Join(mistake, "mistake.lua"), []byte("return {}"), 0o600))
	s.run(t, "script", "deploy", mistake)
	s.run(t, "script", "rollback")
	l.Deploys = Deploys(t, s)

	for operation, text := range map[string]string{
		"account.find":  "game-guild",
		"purchase.list": "webshop",
		"wallet.get":    "gems:50]",
		"wallet.ledger": "reverses:",
	} {
		call := fmt.Sprintf(`%s {"user":%q}`, operation, l.Member)
		l.Replies[call] = s.AwaitText(t, call, text)
	}
	large := Table{Handler: "typescript_table", Code: "large", Padding: 600 << 10} // it needs two parts
	l.Tables = StartTables(t, s.Node, append(more, large)...)
	return l
}

// Finish verifies the state on a server that was started with KeepSeats, and then uses it. That
// changes the state, so call it once for each server.
func (l *Lasting) Finish(t testing.TB, s Server) {
	t.Helper()
	l.Tables.AwaitAway(t, s.Node)
	l.Tables.Finish(t, s.Node)
	s.AwaitReplies(t, l.Replies)
	// If this version builds the TypeScript differently, its start has added a deploy.
	log := Deploys(t, s).Versions
	earlier := log[max(0, len(log)-len(l.Deploys.Versions)):]
	if !slices.Equal(earlier, l.Deploys.Versions) {
		t.Errorf("the deploys are %v, want %v at the end", log, l.Deploys.Versions)
	}
	if got := s.Admin(t, "retention", "status", "-o", "json"); strings.Count(got, retentionDays) != 2 {
		t.Errorf("the retention rules have changed: %s", got)
	}
	if got := logInMember(t, s.Node); got != l.Member {
		t.Errorf("the provider's login leads to %s, want %s", got, l.Member)
	}
	l.call(t, s.Node, "buy") // the same order, which must not pay again
	reverseBonus(t, s, "--withdraw")
	s.AwaitText(t, fmt.Sprintf(`wallet.get {"user":%q}`, l.Member), "[coins:100 gems:500]")
}

func (l *Lasting) call(t testing.TB, n Node, function string) {
	t.Helper()
	n.Do(t, fmt.Sprintf(`function.call {"name":%q,"payload":%q}`, function, l.Member))
}

// logInMember logs a player in with the game's own provider, and returns the player's id.
func logInMember(t testing.TB, n Node) string {
	t.Helper()
	session, err := n.post("/v2/account/authenticate", "",
		`{"provider":"guild","payload":{"id":"42"}}`)
	program.Must(t, err)
	claims := jwt.MapClaims{}
	_, _, err = jwt.NewParser().ParseUnverified(fmt.Sprint(session["token"]), claims)
	program.Must(t, err)
	return fmt.Sprint(claims["uid"])
}

func reverseBonus(t testing.TB, s Server, rule ...string) {
	t.Helper()
	s.Admin(t, append([]string{"damage", "reverse", "--function", "bonus", "--version", "1"}, rule...)...)
}

// Deploys returns a server's log of deploys.
func Deploys(t testing.TB, s Server) (list DeployLog) {
	t.Helper()
	program.Must(t, json.Unmarshal([]byte(s.run(t, "script", "versions", "-o", "json")), &list))
	return list
}
