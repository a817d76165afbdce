package board_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestMain(m *testing.M) { program.Main(m) }

// operator runs "throng admin board" commands against one node.
type operator struct {
	*testing.T
	flags []string // the node's address and token file
}

// run returns a command's combined output and exit code.
func (o *operator) run(stdin string, args ...string) (said string, code int) {
	o.Helper()
	cmd := exec.CommandContext(o.Context(), "throng",
		append(append([]string{"admin", "board"}, args...), o.flags...)...)
	var out bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &out, &out
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		o.Fatal(err)
	}
	return out.String(), cmd.ProcessState.ExitCode()
}

// says checks a command's exit code and that its output contains want.
func (o *operator) says(code int, want string, args ...string) {
	o.Helper()
	if said, got := o.run("", args...); got != code || !strings.Contains(said, want) {
		o.Errorf("%.100q ends with %d, want %d and %q:\n%.1000s", args, got, code, want, said)
	}
}

// serve starts a node and returns a helper that runs admin commands against it.
func serve(t *testing.T, flags ...string) (_ *operator, addr, dir string) {
	t.Helper()
	dir = t.TempDir()
	addr, http := program.ServeHTTP(t, dir, flags...)
	return &operator{t, []string{"--http-addr", http,
		"--admin-token-file", filepath.Join(dir, secret.Admin.Base)}}, addr, dir
}

// TestCreate checks that creating a board is idempotent and applies the requested settings.
func TestCreate(t *testing.T) {
	o, _, _ := serve(t)
	weekly := []string{"create", "weekly laps", "--sort", "ascending", "--operator", "set",
		"--schedule", "0 0 * * MON", "--keep", "28d", "--authoritative", "--metadata", `{"a":"<b>"}`,
		"--stripes", "3", "--unranked"}
	o.says(0, `board "weekly laps" is created`, weekly...)
	o.says(0, `already exists with the same settings`, weekly...)
	o.says(0, `{"board":"weekly laps","created":false}`, append(weekly, "-o", "json")...)
	o.says(1, `it has --schedule "0 0 * * MON", but you asked for "@daily"`,
		append(weekly, "--schedule", "@daily")...)
	o.says(0, "is created", "create", "daily", "--schedule", "@daily")
	o.says(0, "all periods", "show", "daily")
	o.says(0, `"released":false`, "release", "daily", "2027-03-01T00:00:00Z", "--yes", "-o", "json")
	o.says(2, "not Unix seconds", "release", "daily", "monday", "--yes")
	said, code := o.run("", "show", "weekly laps", "-o", "json")
	var got map[string]any
	if err := json.Unmarshal([]byte(said), &got); err != nil || code != 0 {
		t.Fatalf("%v, %d: %s", err, code, said)
	}
	for name, want := range map[string]any{
		"board": "weekly laps", "sort": "ascending", "operator": "set", "schedule": "0 0 * * MON",
		"keep_seconds": 28 * 24 * 3600.0, "authoritative": true,
		"metadata": `{"a":"<b>"}`, "stripes": 3.0, "unranked": true, "total": 0.0,
	} {
		if got[name] != want {
			t.Errorf("%s is %v, want %v", name, got[name], want)
		}
	}
}

// TestListShowDelete checks that boards can be listed, shown and deleted, and that text from players is escaped.
func TestListShowDelete(t *testing.T) {
	o, addr, dir := serve(t)
	studio := program.DialBackend(t, addr, dir)
	for i, board := range []string{"a b", "b", `"b"`, "cc", "c\u200bc", "wide"} {
		_, err := studio.CreateBoard(t.Context(), leaderboard.CreateRequest{Board: board, Stripes: 1 + i/5})
		program.Must(t, err)
	}
	for i := range 12 {
		for _, board := range []string{"b", "wide"} {
			_, err := studio.Submit(t.Context(), leaderboard.SubmitRequest{
				Board: board, Owner: grid.ID{1, byte(i)}, Score: int64(i), Metadata: "<\x1b[31m\ttab>"})
			program.Must(t, err)
		}
	}
	for _, state := range []string{"off", "on"} {
		o.says(0, "are "+state, "ranks", "cc", state)
		o.says(0, fmt.Sprint(`"unranked":`, state == "off"), "show", "cc", "-o", "json")
	}
	o.says(2, "on or off", "ranks", "cc")
	said, _ := o.run("", "list")
	var names []string
	for line := range strings.Lines(said) {
		names = append(names, strings.TrimSpace(strings.Split(line, "  ")[0]))
	}
	if want := []string{"board", `"\"b\""`, "a b", "b", "cc", `"c\u200bc"`, "wide"}; !slices.Equal(names, want) {
		t.Errorf("listed %q, want %q:\n%s", names, want, said)
	}
	o.says(0, `{"board":"wide","records":12,`, "list", "--prefix", "w", "-o", "json")
	o.says(0, "there are more", "list", "--limit", "2")
	o.says(0, `"<\x1b[31m\ttab>"`, "show", "b")
	o.says(0, `"metadata":"\u003c\u001b[31m\ttab\u003e"`, "show", "b", "-o", "json")
	if said, _ := o.run("", "show", "b", "--limit", "3"); strings.Count(said, "tab>") != 3 {
		t.Errorf("three records: %s", said)
	}

	if said, code := o.run("no\n", "delete", "b"); code != 1 || !strings.Contains(said, `"b" and its 12 records`) {
		t.Errorf("not sure: %d %s", code, said)
	}
	if said, code := o.run("yes\n", "delete", "b"); code != 0 || !strings.Contains(said, "12 records with it") {
		t.Errorf("sure: %d %s", code, said)
	}
	o.says(0, `{"board":"wide","records":12}`, "delete", "wide", "--yes", "-o", "json")
	o.says(1, `there is no board "b"`, "delete", "b", "--yes")
	o.says(1, `there is no board "b"`, "show", "b")
}

// TestRefused checks that a rejected request fails promptly, with a stable exit code and a reason.
func TestRefused(t *testing.T) {
	o, _, _ := serve(t, "--disk-free-min", "1000TiB")
	o.says(1, "RESOURCE_EXHAUSTED", "create", "weekly")
	o.says(0, "board  records", "list")
	o.says(2, "want the name of one board", "show")
	o.says(2, "want the name of one board", "show", "two", "names")
	o.says(2, "has a control character", "create", "a\tb")
	o.says(2, "is not UTF-8", "create", "\xff")
	o.says(2, "of 513 bytes: use 1 to 512", "create", strings.Repeat("x", 513))
	o.says(2, "the limit is 65536", "show", strings.Repeat("x", 100_000))
	o.says(2, "not UTF-8", "create", "x", "--metadata", "\xff")
	o.says(2, "--sort", "create", "x", "--sort", "up")
	o.says(2, "--operator", "create", "x", "--operator", "add")
	o.says(2, "--keep", "create", "x", "--keep", "7")
	o.says(2, "give a schedule too", "create", "x", "--keep", "7d")
	o.says(2, "schedule", "create", "x", "--schedule", "weekly")
	o.says(2, "1 to 64", "create", "x", "--stripes", "65")
	o.says(2, "--limit -1", "show", "x", "--limit", "-1")
	o.says(2, "--limit", "list", "--limit", "-1")

	other := filepath.Join(t.TempDir(), "other.token")
	program.Must(t, os.WriteFile(other, []byte(secret.Generate()), 0o600))
	o.flags[3] = other
	o.says(1, "rejected the token", "list")
	gone := program.FreeAddr(t)
	o.flags[1] = gone
	o.says(1, "contact the node at "+gone, "list")
}

// TestCluster checks that every node can serve every board, even while another node is down.
func TestCluster(t *testing.T) {
	c := program.StartCluster(t, program.Options{})
	at := func(i int) *operator { return &operator{t, c.Nodes[i].AdminFlags()} }
	var want []string
	for i := range 12 {
		name := fmt.Sprintf("board %02d", i)
		want = append(want, name)
		at(i%3).says(0, "is created", "create", name, "--stripes", fmt.Sprint(1+i%2))
	}
	same := func(i int) {
		t.Helper()
		said, code := at(i).run("", "list")
		for _, name := range want {
			if code != 0 || strings.Count(said, name) != 1 {
				t.Fatalf("node %d lists %d: %s", i+1, code, said)
			}
		}
		at(i).says(0, "board 07", "show", "board 07")
	}
	for i := range c.Nodes {
		same(i)
	}
	c.Nodes[0].Kill()
	program.Eventually(t, "the others serve all", func() bool {
		_, code := at(1).run("", "list")
		return code == 0
	})
	same(1)
	same(2)
	at(2).says(0, "is deleted", "delete", "board 07", "--yes")
	at(1).says(1, "there is no board", "show", "board 07")
}
