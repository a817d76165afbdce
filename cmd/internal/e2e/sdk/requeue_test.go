package sdk_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// A player cancels a search while the game's callback runs, which then fails. The ticket must not stay in the
// pool. The Go SDK is left out, because its caller sees that the removal has failed.
func TestSearchIsCancelledWhileTheCallbackFails(t *testing.T) {
	each(t, gameSDKs, func(t *testing.T, d *driver) {
		var called atomic.Bool
		fail := make(chan struct{})
		backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !called.Swap(true) {
				select {
				case <-fail:
				case <-r.Context().Done():
				}
				w.WriteHeader(http.StatusInternalServerError)
			}
		}))
		t.Cleanup(backend.Close)
		modules := t.TempDir()
		writeFile(t, modules, "main.lua", fmt.Sprintf(`local nk = require("nakama")
			nk.register_matchmaker_matched(function() assert(nk.http_request(%q, "GET", {}, nil, 60000) == 200) end)`,
			backend.URL))
		addr := program.Serve(t, t.TempDir(), "--script-dir", modules, "--script-timeout", "1m",
			"--script-http-hosts", "127.0.0.1", "--log-level", "error")

		ada, bo := d.connect(t, addr), d.connect(t, addr)
		cancelled := ada.start("matchmake", "pool", "2")
		bo.start("matchmake", "pool", "2")
		program.Eventually(t, "the callback runs", called.Load)
		bo.do("close") // so that Ada's ticket cannot end by being matched
		ada.do("abort")
		cancelled.fails("CANCELLED", false)
		ada.do("op", "matchmaker.get", "{}") // follows the removal
		close(fail)
		ada.await(func() bool {
			status := ada.do("op", "matchmaker.get", "{}")
			return !strings.Contains(status, "-") && !strings.Contains(status, "true")
		}, func() string { return "the cancelled ticket waits again" })
	})
}
