package bench_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestTheLiveGameIsUntouched runs commands in an operator's shell, whose variables and files describe a game.
func TestTheLiveGameIsUntouched(t *testing.T) {
	t.Parallel()
	for _, args := range []string{
		"demo --bots 4 --seconds 1",
		"bench match --matches 1 --rate 5 --seconds 0.5",
	} {
		t.Run(args, func(t *testing.T) {
			t.Parallel()
			var requests atomic.Int64
			live := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
			defer live.Close()
			shell, backups := t.TempDir(), t.TempDir()
			file, secret := filepath.Join(shell, "throng.yaml"), filepath.Join(shell, "events.secret")
			program.Must(t, os.WriteFile(file, []byte("backup_url: "+backups+"\n"), 0o600),
				os.WriteFile(secret, []byte("whsec_"+strings.Repeat("BwcH", 11)), 0o600))

			cmd := exec.Command(program.Path(t), append(strings.Fields(args), "--dir", t.TempDir())...)
			cmd.Dir = shell
			cmd.Env = append(os.Environ(), "THRONG_CONFIG="+file, "THRONG_EVENTS_URL="+live.URL,
				"THRONG_EVENTS_SECRET_FILE="+secret, "THRONG_API_KEY=the-live-key")
			// A busy machine may fail one of the benchmark's checks, but only after it has run.
			if said, err := cmd.CombinedOutput(); err != nil && !strings.Contains(string(said), "a check failed") {
				t.Errorf("%v\n%s", err, said)
			}
			if left, _ := os.ReadDir(backups); len(left) > 0 || requests.Load() > 0 {
				t.Errorf("the game got the backups %v and %d requests", left, requests.Load())
			}
		})
	}
}
