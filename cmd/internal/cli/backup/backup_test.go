package backup

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
)

// TestAnInterruptedBackup checks that 'throng backup' exits with code 130 after Ctrl-C and leaves no files.
func TestAnInterruptedBackup(t *testing.T) {
	t.Parallel()
	ctx, interrupt := context.WithCancelCause(t.Context())
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).Flush()
		interrupt(exit.BySignal(os.Interrupt))
		<-r.Context().Done()
	}))
	defer node.Close()
	dir := t.TempDir()
	cmd := New("throng")
	cmd.SetArgs([]string{"--http-addr", node.Listener.Addr().String(), filepath.Join(dir, "today.throng")})
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	if err := cmd.ExecuteContext(ctx); exit.Code(err) != 130 {
		t.Errorf("exit code %d, %v", exit.Code(err), err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("it left %v, %v", left, err)
	}
}

func TestKeyAdvice(t *testing.T) {
	got := keyAdvice("data", []string{"server.key"})
	if !strings.Contains(got, filepath.Join("data", "token.keys")) || strings.Contains(got, "server_key_file") {
		t.Error(got)
	}
}

// TestRecordsAreAskedFor matters because a node of 0.7.0 sends the records only on request.
func TestRecordsAreAskedFor(t *testing.T) {
	for flag, want := range map[string]string{
		"--verify": "records=1", "--with-records": "records=1", "--with-records=false": "records=0",
		"--with-keys": "keys=1&records=1",
	} {
		queries := make(chan string, 1)
		node := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/admin/backup" {
				queries <- r.URL.RawQuery
			}
		}))
		_, _ = execute(t, New("throng"), "--http-addr", node.Listener.Addr().String(), flag,
			filepath.Join(t.TempDir(), "today.throng")) // the empty reply is not a backup
		node.Close()
		close(queries)
		if got := <-queries; got != want {
			t.Errorf("%s asks for %q, want %q", flag, got, want)
		}
	}
}

func TestMigrationBackupsAreMentioned(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"level-6-a.throng", "level-6-b.throng", "level-6-b.throng.unfinished"} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	listed, listErr := execute(t, New("throng"), "list", dir)
	_, restoreErr := execute(t, NewRestore("throng"), "--data-dir", t.TempDir(), dir)
	if listErr != nil || restoreErr == nil {
		t.Fatalf("list: %v; restore: %v", listErr, restoreErr)
	}
	for _, said := range []string{listed, restoreErr.Error()} {
		if !strings.Contains(said, filepath.Join(dir, "level-6-a.throng")) || strings.Contains(said, "level-6-b") {
			t.Errorf("want only the finished backup in %q", said)
		}
	}
}

// execute runs a command and returns its output.
func execute(t *testing.T, cmd *cobra.Command, args ...string) (string, error) {
	var said strings.Builder
	cmd.SetArgs(args)
	cmd.SetOut(&said)
	cmd.SetErr(&said)
	err := cmd.ExecuteContext(t.Context())
	return said.String(), err
}
