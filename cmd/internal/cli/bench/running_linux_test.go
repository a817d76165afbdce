package bench_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/perf/presences"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/bench/runner"
)

func TestMain(m *testing.M) { program.Main(m) }

// A benchmark can use an already running server and leaves that server unchanged. If only the benchmark or only the
// server uses TLS, the error explains the mismatch.
func TestOnARunningServer(t *testing.T) {
	t.Parallel()
	keys := t.TempDir()
	program.Run(t, "keys", "--tls", "127.0.0.1", keys)
	cert, key := filepath.Join(keys, "tls.pem"), filepath.Join(keys, "tls.key")
	for _, c := range []struct {
		args        []string
		ca, otherCA string
		says        string // the expected error if the TLS settings do not match
	}{
		{nil, "", cert, "does not use TLS"},
		{[]string{"--tls-cert-file", cert, "--tls-key-file", key}, cert, "", "this port, client_addr, speaks TLS"},
	} {
		o := presences.Defaults()
		o.Members, o.Seconds = 5, 0.5
		data := t.TempDir()
		var server runner.Config
		server.Addr = program.Serve(t, data, c.args...)
		server.ServerKeyFile, server.TLSCAFile = filepath.Join(data, "server.key"), c.ca
		for range 2 {
			r, err := runner.Do(t.Context(), "presence", server, o.Run)
			if err != nil || !r.OK {
				t.Fatalf("%v, %+v", err, r)
			}
		}
		server.TLSCAFile = c.otherCA
		_, err := runner.Do(t.Context(), "presence", server, o.Run)
		if err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("where one side alone speaks TLS: %v, want %q", err, c.says)
		}
	}
}
