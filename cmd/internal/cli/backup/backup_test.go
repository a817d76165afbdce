package backup

import (
	"context"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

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
	got := keyAdvice([]string{"server.key"})
	if !strings.Contains(got, "server.key was restored") || !strings.Contains(got, "token.keys is not in the backup") {
		t.Error(got)
	}
}
