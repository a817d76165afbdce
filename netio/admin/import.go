package admin

import (
	"context"
	"io"
	"time"

	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

const (
	// ImportBytesMax is the maximum size of a request to /admin/import.
	ImportBytesMax = 8 << 20
	importTimeout  = time.Minute
)

// Import serves an encoded request from "throng import". See package grid/core/bulk.
type Import func(ctx context.Context, request []byte) (reply []byte, err error)

// An import sends thousands of batches, so only the changes of its state are audited. That is why
// it needs the admin token.
var importRoute = route.Raw[route.Empty, route.File](route.Spec{
	Name: "import.run", Pattern: "POST /admin/import", Scope: route.TokenOnly, Slow: true,
	Doc: "Import data (its start and end are audited)", BodyBytes: ImportBytesMax}, importBatch)

func importBatch(c *route.Call) (any, error) {
	s, w, r := serverOf(c), c.Writer, c.Request
	if s.options.Node.Import == nil {
		return nil, fault.New(fault.Unimplemented, "this node does not support imports")
	}
	ctx, cancel := context.WithTimeout(r.Context(), importTimeout)
	defer cancel()
	request, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, fault.New(fault.InvalidArgument, "read the body: %v", err)
	}
	if q, err := bulk.DecodeRequest(request); err == nil && q.Action == bulk.SetState {
		if err := c.BeginChange(); err != nil {
			return nil, err
		}
	}
	reply, err := s.options.Node.Import(ctx, request)
	if err != nil {
		return nil, err
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(reply) // fails only if the client has disconnected
	return nil, nil
}

// The snapshot has every player's password hash, so it needs the admin token too.
var exportRoute = route.Raw[route.Empty, route.File](route.Spec{
	Name: "export.snapshot", Pattern: "POST /admin/export", Scope: route.TokenOnly, Slow: true,
	Doc: "Download the snapshot for an export to Nakama", Export: true}, exportSnapshot)

func exportSnapshot(c *route.Call) (any, error) {
	s := serverOf(c)
	if s.options.Node.Export == nil {
		return nil, fault.New(fault.Unimplemented, "this node does not support exports")
	}
	err := s.options.Node.Export(c.Request.Context(), newStream(c, "throng.export"))
	if err != nil && c.Sent() {
		s.options.Logger.Warn("the snapshot for an export ended early", "error", err)
	}
	return nil, err
}
