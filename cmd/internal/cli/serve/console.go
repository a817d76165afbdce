package serve

import (
	"context"
	"fmt"
	"io"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/netio/admin/access"
)

// printConsoleLink prints a link that logs in to the node's console. A failure is only logged,
// because the node is serving.
func printConsoleLink(ctx context.Context, stdout io.Writer, n *node.Node, o *node.Options) {
	if n.HTTPAddr() == "" {
		return
	}
	c := o.Config
	addr, _ := config.LocalAddr(n.HTTPAddr()) // the listener's own address is valid
	client := adminclient.New(addr, secret.Admin.In(c.HTTP.AdminTokenFile, c.Node.DataDir))
	link, err := adminclient.Send(ctx, client, access.CreateLink, &access.CreateLinkRequest{})
	if err != nil {
		o.Logs.Warn("failed to create a login link for the console", "error", err)
		return
	}
	fmt.Fprintln(stdout, "console", link.URL)
}
