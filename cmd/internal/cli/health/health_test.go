package health

import (
	"bytes"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
)

// TestHealth runs the health check against a healthy node, a node that is not running, and wildcard addresses.
func TestHealth(t *testing.T) {
	t.Parallel()
	c := config.Default()
	c.Node.DataDir, c.Clients.Addr, c.HTTP.Addr = t.TempDir(), "127.0.0.1:0", "127.0.0.1:0"
	n, err := node.Start(t.Context(), node.Options{Config: c})
	program.Must(t, err)
	defer n.Stop(t.Context())
	http := n.HTTPAddr()
	_, port, _ := strings.Cut(http, ":")
	for _, addr := range []string{http, ":" + port, "0.0.0.0:" + port} {
		var out bytes.Buffer
		if err := health(t.Context(), &out, adminclient.Client{Addr: addr}, true); err != nil || out.Len() == 0 {
			t.Errorf("%s: %q, %v", addr, &out, err)
		}
	}
	if err := health(t.Context(), &bytes.Buffer{}, adminclient.Client{Addr: program.FreeAddr(t)}, false); err == nil {
		t.Error("nobody is well")
	}
	if err := health(t.Context(), &bytes.Buffer{}, adminclient.Client{Addr: "x"}, false); exit.Code(err) != exit.Usage {
		t.Error(err)
	}
}
