package keys

import (
	"crypto/tls"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestKeysPair checks that a certificate and its key are generated or kept as a pair, so they always match.
func TestKeysPair(t *testing.T) {
	for _, lost := range []string{"", "tls.pem", "tls.key"} {
		dir := t.TempDir()
		again := func() error { return Make(dir, []string{"localhost"}, io.Discard, io.Discard) }
		program.Must(t, again())
		if lost != "" {
			program.Must(t, os.Remove(filepath.Join(dir, lost)))
			if err := again(); err == nil || !strings.Contains(err.Error(), "without "+filepath.Join(dir, lost)) {
				t.Errorf("without %s: %v", lost, err)
			}
			for _, base := range []string{"tls.pem", "tls.key"} {
				_ = os.Remove(filepath.Join(dir, base)) // the test has already removed one of these files
			}
		}
		program.Must(t, again())
		if _, err := tls.LoadX509KeyPair(filepath.Join(dir, "tls.pem"), filepath.Join(dir, "tls.key")); err != nil {
			t.Errorf("after the loss of %q: %v", lost, err)
		}
	}
}

// TestKeysHosts checks that 'throng keys --tls' normalizes valid host names and rejects invalid ones.
func TestKeysHosts(t *testing.T) {
	for given, want := range map[string]string{
		"localhost, 127.0.0.1":        "localhost 127.0.0.1",
		"[::1],::1, *.example.test.":  "::1 ::1 *.example.test",
		"xn--bcher-kva.test,4.a_b-c1": "xn--bcher-kva.test 4.a_b-c1",
		"":                            "",
		"localhost,":                  "",
		"localhost:7400":              "",
		"[::1]:7400":                  "",
		"https://localhost":           "",
		"local host":                  "",
		"127.0.0.300":                 "",
		"bücher.test":                 "",
		"*":                           "",
		"a..b":                        "",
	} {
		hosts, err := certHosts(strings.Split(given, ","))
		if got := strings.Join(hosts, " "); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v; want %q", given, got, err, want)
		}
		if err != nil && !strings.Contains(err.Error(), "localhost,127.0.0.1") {
			t.Errorf("%q: %v: want an example", given, err)
		}
	}
}

// TestKeysSpace checks that a directory name with a space causes a warning.
func TestKeysSpace(t *testing.T) {
	t.Chdir(t.TempDir())
	for dir, want := range map[string]bool{"keys": false, "my keys": true} {
		var said strings.Builder
		program.Must(t, Make(dir, nil, io.Discard, &said))
		if strings.Contains(said.String(), "has a space") != want {
			t.Errorf("for %q it says\n%s", dir, said.String())
		}
	}
}

// TestKeysKept checks that there is a warning if the existing certificate does not cover the requested hosts.
func TestKeysKept(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ hosts, missing string }{
		{"localhost ::1 *.a.test", ""},
		{"localhost ::1 b.a.test", ""},
		{"localhost example.test ::2", "example.test, ::2"},
	} {
		var out, said strings.Builder
		program.Must(t, Make("my/keys", strings.Fields(c.hosts), &out, &said))
		file := filepath.Join("my", "keys", "tls.pem")
		if !strings.Contains(out.String(), " --tls-cert-file "+file+" ") {
			t.Errorf("it prints %s: want paths as the directory was given", out.String())
		}
		note := file + " is not valid for " + c.missing + ": "
		if c.missing != "" != strings.Contains(said.String(), note) || strings.Count(said.String(), "not valid") > 1 {
			t.Errorf("for %s it says\n%s", c.hosts, said.String())
		}
	}
}
