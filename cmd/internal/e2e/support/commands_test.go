package support_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/audit"
)

// run runs "throng admin" with hugeValue as its input, and checks its exit code and a part of its output.
func (f fixture) run(t *testing.T, line string, code int, want string) {
	t.Helper()
	cmd := f.command(t, line)
	cmd.Stdin = strings.NewReader(hugeValue + "\n")
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
		t.Errorf("%s: %v, want exit code %d and %q:\n%s", line, err, code, want, out)
	}
}

func (f fixture) command(t *testing.T, line string) *exec.Cmd {
	return exec.CommandContext(t.Context(), "throng", append(strings.Fields("admin "+line),
		"--http-addr", f.Token.Addr, "--admin-token-file", secret.Admin.In("", f.Dir))...)
}

func (f fixture) dataCommands(t *testing.T) {
	id := newPlayer(t, f.Node, "cleo")
	f.run(t, "storage put saves one --value {}", 2, "either --user or --global")
	f.run(t, "storage put saves one --user cleo --value {} --read none --force", 0, "cleo")
	f.run(t, "storage put saves one --user cleo --value -", 1, "already exists")
	f.run(t, "storage put saves one --user cleo --value - --version old", 1, "has changed")
	f.run(t, "storage put saves one --user cleo --value - --force -o json", 0, `"read":"none"`)
	f.run(t, "storage get saves one --user cleo", 0, hugeValue)
	f.run(t, "storage collections", 0, "saves\n")
	f.run(t, "storage list --collection saves --global -o json", 0, `{"objects":[]}`)
	f.run(t, "storage delete saves one --user cleo", 1, `Permanently delete "one" in "saves" of cleo?`)
	f.run(t, "storage delete saves one --user cleo --yes", 0, "is deleted")

	f.run(t, "wallet update cleo coins=1.5", 2, "is not CURRENCY=AMOUNT")
	f.run(t, "wallet update cleo coins=9007199254740995 --request-id 1", 0, "9007199254740995")
	f.run(t, "wallet update cleo coins=9007199254740995 --request-id 1", 0, "9007199254740995")
	f.run(t, "wallet update cleo coins=-2 --reason typo", 0, "coins")
	f.run(t, "wallet show -o json id:"+id.String(), 0, `{"balances":{"coins":"9007199254740993"}}`)
	f.run(t, "wallet ledger cleo --limit 1", 0, "--cursor=")
}

func (f fixture) userCommands(t *testing.T) {
	id := newPlayer(t, f.Node, "uma")
	f.run(t, "user search UM -o json", 0, id.String())
	f.run(t, "user ban uma --expires-in 0", 2, "at least 1s")
	f.run(t, "user ban uma --expires-in 7", 2, "such as 12h or 7d")
	f.run(t, "user ban "+newPlayer(t, f.Node, "wes").String()+" --expires-in 7d", 0, "is banned until")
	f.run(t, "audit wes --since 7d", 0, "player.ban")
	for _, step := range [][3]string{
		{"ban uma --reason spam --expires-in 1h", "is banned until", "player.ban spam until"},
		{"export uma", `"ban_reason":"spam","ban_until":"`, "player.export"},
		{"unban uma -o json", `"banned":false,"shadowed"`, "player.unban"},
		{"shadow uma", "is shadow-banned", "player.shadow"},
		{"shadow uma --lift", "no longer", "player.unshadow"},
		{"delete uma --yes", "is deleted", "player.delete"},
	} {
		f.run(t, "user "+step[0], 0, step[1])
		expect(t, f.Audited(t, audit.OK, step[2]+" uma").Target, id.String())
	}
}
