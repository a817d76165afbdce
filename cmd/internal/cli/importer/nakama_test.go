package importer

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

func TestResolvedConflictsHaveNoRemedy(t *testing.T) {
	for _, verified := range []bool{false, true} {
		var out strings.Builder
		report := &importer.Report{Verified: verified, Conflicts: []importer.Finding{{Remedy: "--overwrite"}}}
		program.Must(t, printReport(&out, report, false))
		if strings.Contains(out.String(), "Overwritten") != verified ||
			strings.Contains(out.String(), "Remedy") == verified {
			t.Errorf("verified is %v:\n%s", verified, &out)
		}
	}
}

// The commands run in order, against one node's admin port. None of them prints the password.
func TestNakamaCommand(t *testing.T) {
	s, n, closed := importtest.NewSource(t), importtest.StartNode(t), program.FreeAddr(t)
	s.Exec(`insert into storage (collection, key, value)
		values ('c', 'large', jsonb_build_object('a', repeat('x', 2000000))), ('', e'\033[2J', '{}')`)
	console := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "<html>")
	}))
	defer console.Close()
	from := "nakama --from " + s.URL
	for _, test := range []struct {
		args, want string
		ok         bool
	}{
		{"nakama", "--from is required", false},
		{"nakama ann:hunter2@" + closed, "with --from", false},
		{"nakama --from ann:hunter2@" + closed, "connect to Nakama's database", false},
		{"nakama --from ann:1/hunter2@" + closed, "percent-encode", false},
		{from + " --http-addr " + closed, "is it running?", false},
		{from + " --http-addr " + console.Listener.Addr().String(), "not Nakama's console", false},
		{from + " --dry-run --http-addr " + closed, "1 do not fit", false},
		{from + " -o json", `"problem":"the collection or key is empty"`, false},
		{from + " --skip-misfits", "Left out 1 row that did not fit.\nVerified", true},
		{from + " --skip-misfits -o json", `"written":0,"deleted":0,"verified":true`, true},
		{"finish --yes", "finished", true},
		{from, "throng import finish", false},
	} {
		var out strings.Builder
		cmd, args := Command(), strings.Fields(test.args)
		cmd.SetOut(&out)
		cmd.SetErr(&out)
		cmd.SilenceUsage = true
		cmd.SetArgs(append([]string{args[0], "--http-addr", n.HTTPAddr(),
			"--admin-token-file", filepath.Join(n.Dir, secret.Admin.Base)}, args[1:]...))
		err := cmd.ExecuteContext(t.Context())
		has := func(text string) bool { return strings.Contains(out.String(), text) }
		if (err == nil) != test.ok || !has(test.want) || has("hunter2") || has("\x1b") {
			t.Errorf("%s: want %q, got %v and\n%s", test.args, test.want, err, &out)
		}
	}
}
