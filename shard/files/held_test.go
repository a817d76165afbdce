package files

import (
	"io"
	"syscall"
	"testing"
	"testing/iotest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
)

// A new leader's offer replaces a transfer, which then runs out of space in its last write.
func TestReplacedTransferFreesNoFiles(t *testing.T) {
	var noReserve *disk.Reserve
	n := NewNode(Options{FS: vfs.NewMem(), Dir: "data", Clock: clock.Real(), Room: noReserve.Room})
	r := n.NewReplica(ReplicaOptions{Machine: shard.NewMachine()})
	defer r.Close()
	files := shard.SlotFiles{Files: []segment.Info{{Name: segment.Name{1}, Size: 100}}}
	offer := shard.FileOffer{Slots: []shard.SlotFiles{files}, Sources: []uint32{2}}
	old := &transfer{replica: r, offer: offer, status: shard.FileStatus{Credit: 100}}
	n.options.Fetch = func(uint32, Want) io.Reader {
		return readerAfter{func() { r.hold(files, &transfer{replica: r, offer: offer}) },
			iotest.ErrReader(syscall.ENOSPC)}
	}
	wanted := r.hold(files, old)
	if err := old.fetchAll([]wantedFile{{File: wanted[0]}}); !disk.IsFull(err) {
		t.Fatalf("the transfer ended with %v", err)
	}
	if len(r.held.offeredFiles()) != 1 {
		t.Error("the newer offer has lost its file")
	}
}

// readerAfter calls a function before each read.
type readerAfter struct {
	before func()
	io.Reader
}

func (r readerAfter) Read(b []byte) (int, error) {
	r.before()
	return r.Reader.Read(b)
}
