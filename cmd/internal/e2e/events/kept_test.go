package events

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/client"
)

// TestDeletionsAndPurchasesOutliveTheBuffer kills a server whose webhook refuses everything, and deletes its buffers.
// A start without receivers in between must not lose the events either.
func TestDeletionsAndPurchasesOutliveTheBuffer(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var received bytes.Buffer
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/refuses" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		_, _ = io.Copy(&received, r.Body)
	}))
	t.Cleanup(hook.Close)
	dir, secret, file := t.TempDir(), filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "events")
	program.Must(t, os.WriteFile(secret, []byte("whsec_"+strings.Repeat("A", 32)), 0o600))
	admin := program.FreeAddr(t)
	start := func(path string) *process.Throng {
		o := process.ThrongOptions{Program: program.Path(t), Dir: dir, HTTP: admin}
		if path != "" {
			o.Args = []string{"--events-url", hook.URL + path, "--events-secret-file", secret, "--events-file", file}
		}
		server := must(process.StartThrong(t.Context(), o))
		t.Cleanup(server.Kill)
		return server
	}
	awaitKept := func(forWebhook string) {
		program.Eventually(t, forWebhook+" events wait for the webhook, and none for the file", func() bool {
			_, metrics := program.Fetch(t, admin, "/metrics", "")
			return strings.Contains(metrics, `throng_events_kept{to="webhook"} `+forWebhook+"\n") &&
				strings.Contains(metrics, `throng_events_kept{to="file"} 0`)
		})
	}
	count := func(text string) int {
		return strings.Count(text, `"account.deleted"`) + strings.Count(text, `"purchase.changed"`)
	}

	server := start("/refuses")
	ada := must(server.Dial(t.Context(), client.Options{Credential: client.Custom("hush-ada")}))
	studio := must(server.Dial(t.Context(), client.Options{}))
	p := purchase.Purchase{User: ada.User(), Transaction: "t1", Product: "gems", Environment: purchase.Production}
	must(studio.RecordPurchases(t.Context(), purchase.RecordRequest{Purchases: []purchase.Purchase{p}}))
	program.Must(t, ada.Close(), studio.DeleteAccount(t.Context(), p.User), studio.Close())
	program.Eventually(t, "the file has both", func() bool { return count(string(must(os.ReadFile(file)))) == 2 })
	awaitKept("2")
	server.Kill()
	program.Must(t, os.RemoveAll(filepath.Join(dir, "events")), start("").Stop(t.Context()))

	start("/accepts")
	program.Eventually(t, "the webhook has both", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return count(received.String()) == 2
	})
	awaitKept("0")
	mu.Lock()
	defer mu.Unlock()
	for line := range strings.Lines(string(must(os.ReadFile(file)))) {
		if count(line) > 0 && !strings.Contains(received.String(), strings.TrimSpace(line)) {
			t.Errorf("the file has %s, but the webhook has %s", line, &received)
		}
	}
}
