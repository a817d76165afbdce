package abuse

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/credential"
)

// TestNoSecretIsPrinted passes valid and invalid secrets of every kind to the commands and to a server with debug
// logging. No secret may appear in their output, in HTTP responses, or in any file except its own. One server is then
// stopped normally, and another dumps its goroutines as in a crash.
func TestNoSecretIsPrinted(t *testing.T) {
	t.Parallel()
	for _, end := range []struct {
		format, last string
		signal       os.Signal
	}{
		{"json", `"msg":"stopping"`, os.Interrupt},
		{"text", "goroutine ", syscall.SIGQUIT},
	} {
		t.Run(end.format, func(t *testing.T) {
			t.Parallel()
			k := startSecretServer(t, end.format)
			k.logIn()
			k.logInWrong()
			k.breakHellos()
			k.askHTTP()
			k.backUp()
			if end.format == "text" { // once is enough, because commands ignore the log format
				k.runCommands()
			}
			k.reload()
			k.checkNoSecrets("the configuration", k.read(k.file))
			k.log.wait(t, "a request was slow")
			if err := k.process.Signal(end.signal); err != nil {
				t.Fatal(err)
			}
			_ = k.ended()
			log := k.log.wait(t, end.last)
			if !strings.Contains(log, "DEBUG") {
				t.Error("the server logs nothing at level debug")
			}
			k.checkNoSecrets("the log", log)
			k.checkFiles(k.dir)
		})
	}
}

// A secretServer holds a server, its clients and all their secrets.
type secretServer struct {
	*abuser
	vault
	base  string // the test directory; secret files go in its keys subdirectory
	file  string // path of the configuration file
	log   *transcript
	ended func() error

	webhook string // a URL that rejects all events and provider requests
}

// A transcript collects a process's output.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
	more chan struct{} // signals new output; capacity 1
}

func newTranscript() *transcript { return &transcript{more: make(chan struct{}, 1)} }

func (s *transcript) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	select {
	case s.more <- struct{}{}:
	default:
	}
	return s.text.Write(b)
}

// wait blocks until the output contains want, and returns the output.
func (s *transcript) wait(t *testing.T, want string) string {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), program.Patience)
	defer stop()
	for {
		s.mu.Lock()
		text := s.text.String()
		s.mu.Unlock()
		if strings.Contains(text, want) {
			return text
		}
		select {
		case <-s.more:
		case <-ctx.Done():
			t.Fatalf("%q was not printed, but\n%s", want, text)
		}
	}
}

func startSecretServer(t *testing.T, format string) *secretServer {
	t.Helper()
	k := &secretServer{
		abuser: &abuser{T: t, victim: &victim{t: t}}, base: t.TempDir(), log: newTranscript(),
	}
	k.dir, k.file = filepath.Join(k.base, "data"), filepath.Join(k.base, "throng.yaml")
	for _, dir := range []string{"data", "keys"} {
		if err := os.Mkdir(filepath.Join(k.base, dir), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	webhook := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(webhook.Close)
	k.webhook = webhook.URL
	k.configure("log_level: debug")
	out := newTranscript()
	cmd := exec.Command("throng", "serve", "--config", k.file, "--log-format", format)
	cmd.Stdout, cmd.Stderr = out, k.log
	wait, err := program.StartChild(cmd)
	if err != nil {
		t.Fatal(err)
	}
	k.process, k.ended = cmd.Process, sync.OnceValue(wait)
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = k.ended()
	})
	line, _, _ := strings.Cut(out.wait(t, "\n"), "\n")
	both, ready := strings.CutPrefix(line, "ready client=")
	k.addr, k.http, _ = strings.Cut(both, " http=")
	if !ready {
		t.Fatalf("the server said %q", line)
	}
	k.checkNoSecrets("stdout", line)
	return k
}

// key returns the path of the secret file with the given base name. The server key and token keys go in the data
// directory, so that backups can include them.
func (k *secretServer) key(base string) string {
	if slices.Contains([]string{secret.Server.Base, secret.TokenKeys}, base) {
		return filepath.Join(k.dir, base)
	}
	return filepath.Join(k.base, "keys", base)
}

// configure writes the configuration file, and generates a secret file for each setting that needs one.
func (k *secretServer) configure(more string) {
	k.Helper()
	lines := []string{
		more, "data_dir: " + k.dir, "client_addr: 127.0.0.1:0", "http_addr: 127.0.0.1:0",
		// A tiny slow_request threshold makes the server log every request.
		"hello_timeout: 4s", "ballast_bytes: 1MiB", "slow_request: 1us",
		"events_url: " + k.webhook, "events_file: " + filepath.Join(k.dir, "events.jsonl"),
		"smtp_url: smtp://game@" + strings.TrimPrefix(k.webhook, "http://"), "mail_from: game@example.com",
	}
	tokens := credential.GenerateKeys() + credential.GenerateKeys()
	for _, s := range []struct{ key, base, text string }{
		{"server_key_file", "server.key", secret.Generate()},
		{"admin_token_file", "admin.token", secret.Generate()},
		{"token_keys_file", "token.keys", strings.Join(strings.Fields(tokens)[:2], "\n") + "\n"},
		{"jwt_key_file", "studio.secret", k.draw("the studio's secret") + "\n"},
		{"extra_jwt_key_file", "extra.secret", k.draw("its next secret") + "\n"},
		{"cluster_secret_file", "cluster.secret", secret.Generate()},
		{"nakama_session_key_file", "nakama-session.key", secret.Generate()},
		{"nakama_refresh_key_file", "nakama-refresh.key", secret.Generate()},
		{"oidc_client_secret_file", "oidc.secret", secret.Generate()},
		{"smtp_password_file", "smtp.password", secret.Generate()},
		{"events_secret_file", "events.secret", "whsec_" + base64.StdEncoding.EncodeToString([]byte(rand.Text()))},
	} {
		k.write(k.key(s.base), s.text)
		lines = append(lines, s.key+": "+k.key(s.base))
		for one := range strings.FieldsSeq(s.text) {
			k.add(s.key, one)
		}
	}
	text := strings.Join(append(lines, k.configureProviders()...), "\n")
	for _, key := range config.Default().Keys() {
		if key.File() && !strings.Contains(text, key.Name+": ") &&
			key.Name != "provider_roots_file" && key.Name != "smtp_ca_file" && // hold only public certificates
			// Skip TLS files, because a PEM key is not a single word that the test could search for.
			!strings.Contains(key.Name, "tls_") {
			k.Fatalf("the key %s names a secret: set it here, so that it is looked for", key.Name)
		}
	}
	k.write(k.file, text)
}

func (k *secretServer) write(file, text string) {
	k.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		k.Fatal(err)
	}
}

func (k *secretServer) read(file string) string {
	k.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		k.Fatal(err)
	}
	return string(text)
}

// secret returns the secret stored in the named key file.
func (k *secretServer) secret(base string) string {
	k.Helper()
	return strings.Fields(k.read(k.key(base)))[0]
}

// checkNoSecrets fails the test if text contains a secret.
func (k *secretServer) checkNoSecrets(where, text string) {
	k.Helper()
	for _, name := range k.find(text) {
		k.Errorf("%s holds a secret, %s", where, name)
	}
}

// checkStored fails the test if stored data contains a secret. Players' login ids are allowed: the server must store
// them so that GET /v2/account can return them.
func (k *secretServer) checkStored(where, text string) {
	k.Helper()
	for _, name := range k.find(text) {
		if !strings.HasPrefix(name, customID) && !strings.HasPrefix(name, deviceID) {
			k.Errorf("%s holds a secret, %s", where, name)
		}
	}
}

// checkFiles checks all files under dir for secrets, except key files.
func (k *secretServer) checkFiles(dir string) {
	k.Helper()
	n := 0
	err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() && name != k.key(d.Name()) {
			n++
			k.checkStored(name, k.read(name))
		}
		return err
	})
	if err != nil || n == 0 {
		k.Errorf("looked at %d files of %s: %v", n, dir, err)
	}
}

// run runs a command with an extra environment variable and checks its output for secrets. It ignores the exit code.
func (k *secretServer) run(env string, args ...string) string {
	k.Helper()
	ctx, stop := context.WithTimeout(k.Context(), program.Patience)
	defer stop()
	cmd := exec.CommandContext(ctx, "throng", args...)
	cmd.Env, cmd.Dir = append(os.Environ(), env), k.base
	said, _ := cmd.CombinedOutput()
	what := fmt.Sprintf("what throng %.40q printed", args)
	if len(said) == 0 {
		k.Errorf("%s is nothing", what)
	}
	k.checkNoSecrets(what, string(said))
	return string(said)
}

// backUp checks that a backup contains the keys only when taken with --with-keys.
func (k *secretServer) backUp() {
	token, without := k.key("admin.token"), filepath.Join(k.base, "without")
	k.run("", "backup", "--http-addr", k.http, "--admin-token-file", token, without)
	k.run("", "backup", "--http-addr", k.http, "--admin-token-file", token, "--with-keys", k.key("backup"))
	k.run("", "backup", "verify", k.key("backup"))
	if k.find(k.read(k.key("backup"))) == nil {
		k.Error("a backup with keys holds none, or they are not found")
	}
	k.checkStored("a backup without keys", k.read(without))
	restored := filepath.Join(k.base, "restored")
	k.run("", "restore", "--data-dir", restored, without)
	k.checkFiles(restored)
	k.run("", "restore", "--data-dir", filepath.Join(k.base, "keys", "restored"), k.key("backup"))
	k.write(k.key("wrong.token"), k.drawKey("a wrong admin token"))
	k.run("", "backup", "--http-addr", k.http, "--admin-token-file", k.key("wrong.token"), without+"2")
}

// drawKey generates a secret in the server key's format and adds it to the secrets to search for.
func (k *secretServer) drawKey(name string) string {
	key := strings.TrimSpace(secret.Generate())
	k.add(name, key)
	return key
}

// runCommands runs commands that print the configuration, and commands that are mistakenly given a secret instead of a
// file name.
func (k *secretServer) runCommands() {
	for _, flags := range [][]string{nil, {"--origin"}, {"-o", "json"}} {
		k.run("", append([]string{"config", "show", "--config", k.file}, flags...)...)
	}
	k.run("", "keys", filepath.Join(k.base, "keys", "made"))
	k.run("", "health", "--http-addr", k.http)
	key, pem := k.secret("server.key"), "-----BEGIN PRIVATE KEY-----\n"+k.draw("a key in PEM")+"\n"
	wrong := filepath.Join(k.base, "keys", "wrong.yaml")
	for _, c := range config.Default().Keys() {
		if !c.File() {
			continue
		}
		for _, secret := range []string{key, pem} {
			k.run(c.Variable()+"="+secret, "config", "show")
			k.run("", "serve", "--data-dir", "other", "--"+c.Flag(), secret)
			k.write(wrong, fmt.Sprintf("%s: %q\nkey: %q\n%s\n", c.Name, secret, secret, secret))
			k.run("", "config", "check", wrong)
		}
	}
	for _, base := range []string{"server.key", "token.keys", "admin.token", "studio.secret"} {
		k.run("", "config", "check", k.key(base))
	}
	k.run("THRONG_SERVER_KEY="+key, "config", "show")
	k.run("", "serve", "--server-key="+key)
	k.run("", "backup", "--http-addr", k.http, "--admin-token-file", k.secret("admin.token"), "file")
}

// reload makes the server reload a configuration with invalid secret settings, and then one with new secrets.
func (k *secretServer) reload() {
	old := k.read(k.file)
	hangUp := func(want string) {
		k.Helper()
		if err := k.process.Signal(syscall.SIGHUP); err != nil {
			k.Fatal(err)
		}
		k.log.wait(k.T, want)
	}
	k.write(k.file, strings.Replace(old, k.key("server.key"), k.drawKey("a key in the configuration"), 1))
	hangUp("was not reloaded")
	k.configure("log_repeats_max: 0\nlog_level: debug")
	k.write(k.file, strings.NewReplacer("/server.key", "/new-server.key", "/token.keys", "/new-token.keys").
		Replace(k.read(k.file)))
	hangUp("new-token.keys")
}
