package adminclient

import (
	"context"
	"io"
	"net/http"

	"github.com/thronggrid/throng/netio/admin"
)

// Import sends an importer's request to the node and returns the reply. It is safe for concurrent
// use.
func (t *Client) Import(ctx context.Context, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, admin.WriteTimeout)
	defer cancel()
	body, err := t.order(ctx, http.MethodPost, "/admin/import", request)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	return io.ReadAll(io.LimitReader(body, replyBytesMax))
}

// Export starts to download the snapshot for an export.
func (t *Client) Export(ctx context.Context) (io.ReadCloser, error) {
	return t.order(ctx, http.MethodPost, "/admin/export", nil)
}
