package swapfile

import (
	"log/slog"
	"runtime"
	"testing"
	"weak"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/swap"
)

// TestOwnerIsCollected checks that swapped values do not keep a stopped node in memory.
func TestOwnerIsCollected(t *testing.T) {
	node := new(struct {
		piece swap.Piece
		err   error
	})
	d, err := Open(vfs.NewMem(), "data", func(err error) { node.err = err }, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	node.piece = d.Put([]byte("idle"))
	stopped := weak.Make(node)
	runtime.GC()
	runtime.GC()
	if stopped.Value() != nil {
		t.Error("the node is still in memory")
	}
}
