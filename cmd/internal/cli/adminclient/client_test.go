package adminclient

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

// TestFind checks that Client.Find determines the node's HTTP address, even if the configuration file became invalid
// after the node started.
func TestFind(t *testing.T) {
	file := filepath.Join(t.TempDir(), "throng.yaml")
	for _, c := range []struct{ file, variable, want string }{
		{"", "", httpAddrDefault},
		{"http_addr: :8080", "", "127.0.0.1:8080"},
		{"http_addr: :8080", ":9090", "127.0.0.1:9090"},
		{"http_addr: ''", "", ""},
		{"http_adr: :8080", ":9090", "127.0.0.1:9090"},
		{"http_adr: :8080", "", httpAddrDefault},
	} {
		if err := os.WriteFile(file, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Setenv("THRONG_CONFIG", file)
		t.Setenv("THRONG_HTTP_ADDR", c.variable)
		if c.variable == "" {
			os.Unsetenv("THRONG_HTTP_ADDR")
		}
		var to Client
		if err := to.Find(); to.Addr != c.want || (exit.Code(err) == exit.Usage) != (c.want == "") {
			t.Errorf("with %q and %q it is %q, %v, want %q", c.file, c.variable, to.Addr, err, c.want)
		}
	}
}

// A command that reads before it writes calls Find twice, and must still ask the node for its token file.
func TestSecondFindKeepsTheTokenAutomatic(t *testing.T) {
	for _, flag := range []string{"", "my.token"} {
		to := Client{Addr: httpAddrDefault, tokenFile: flag}
		if err := errors.Join(to.Find(), to.Find()); err != nil {
			t.Fatal(err)
		}
		if to.tokenFromFlag != (flag != "") {
			t.Errorf("with the flag %q, tokenFromFlag is %v", flag, to.tokenFromFlag)
		}
	}
}

// TestAStrangerGetsNoToken checks that a command run by root does not send the admin token to another OS user who is
// listening on the node's port.
func TestAStrangerGetsNoToken(t *testing.T) {
	if os.Getuid() != 0 {
		needs.Met(t, errors.New("only root may give files away"))
	}
	const nobody = 7400
	file := filepath.Join(t.TempDir(), secret.Admin.Base)
	err := errors.Join(os.WriteFile(file, []byte(secret.Generate()), 0o600), os.Chown(file, nobody, nobody))
	if err != nil {
		t.Fatal(err)
	}
	var asked atomic.Int32
	stranger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if shown := r.Header.Get("Authorization"); shown != "" {
			t.Errorf("it is shown %s", shown)
		}
		w.WriteHeader(http.StatusUnauthorized)
		fmt.Fprintf(w, `{"error": {"code": "UNAUTHENTICATED", "message": "this path needs the admin token: `+
			`send the header 'Authorization: Bearer TOKEN' with the text of %s, a file on the node", `+
			`"token_file": %[1]q}}`, file)
	}))
	defer stranger.Close()
	ask := Client{Addr: stranger.Listener.Addr().String(), tokenFile: "none"}
	_, err = ask.AdminRequest(t.Context(), http.MethodGet, "/admin/cluster")
	if err == nil || !strings.Contains(err.Error(), "is in "+file+" on its machine: pass that") || asked.Load() != 1 {
		t.Errorf("asked %d times: %v", asked.Load(), err)
	}
	if err := os.Chown(file, 0, 0); err != nil {
		t.Fatal(err)
	}
	if data, err := readIfListenerOwns(file, ask.Addr); err != nil || len(data) == 0 {
		t.Errorf("a file of who listens: %q, %v", data, err)
	}
}
