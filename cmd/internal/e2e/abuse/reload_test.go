package abuse

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// TestReloadRates checks that a rate limit takes effect on SIGHUP.
func TestReloadRates(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := filepath.Join(dir, "throng.yaml")
	write := func(text string) {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("session_requests_per_second: 0\nuser_requests_per_second: 0")
	v := &victim{t: t, dir: filepath.Join(dir, "data")}
	v.addr, v.process = program.Start(t, v.dir, "--config", file)
	g := (&abuser{T: t, victim: v}).login()
	for range 100 {
		g.ping()
	}
	write("session_requests_per_second: 1\nsession_requests_burst: 1")
	if err := v.process.Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	// a read timeout ends the loop if the rate limit never applies
	for code := fault.OK; code != fault.ResourceExhausted; {
		code = g.code(g.reply(g.send(wire.KindPing, []byte{0x90})))
	}
}
