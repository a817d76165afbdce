package admin

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

const (
	// ImportBytesMax is the maximum size of a request to /admin/import.
	ImportBytesMax = 8 << 20
	importTimeout  = time.Minute
)

// Import serves an encoded request from "throng import". See package grid/core/bulk.
type Import func(ctx context.Context, request []byte) (reply []byte, err error)

// importBatch handles /admin/import.
func (s *Server) importBatch(w http.ResponseWriter, r *http.Request) {
	if s.options.Node.Import == nil {
		fail(w, fault.New(fault.Unimplemented, "this node does not support imports"))
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), importTimeout)
	defer cancel()
	// A batch can take longer than ReadTimeout to arrive over a slow link.
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(importTimeout))
	request, err := io.ReadAll(r.Body)
	if err != nil {
		fail(w, fault.New(fault.InvalidArgument, "read the body: %v", err))
		return
	}
	reply, err := s.options.Node.Import(ctx, request)
	if err != nil {
		fail(w, err)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(reply) // fails only if the client has disconnected
}
