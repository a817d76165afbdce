package gridtest

import (
	"bytes"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/swap"
)

// Disk is a swap.Disk in memory that counts its reads. Only reads may be concurrent.
type Disk struct {
	Full   bool // makes Put fail
	Reads  atomic.Int64
	OnRead func() // if set, is called during each read
	values [][]byte
}

// Erase frees all stored data, so that a test can measure the rest of the heap.
func (d *Disk) Erase() { d.values = nil }

// Put implements swap.Disk.
func (d *Disk) Put(b []byte) swap.Piece {
	if d.Full {
		return nil
	}
	d.values = append(d.values, bytes.Clone(b))
	return piece{d, len(d.values) - 1}
}

type piece struct {
	disk  *Disk
	index int
}

func (p piece) Bytes() []byte {
	if p.disk.Reads.Add(1); p.disk.OnRead != nil {
		p.disk.OnRead()
	}
	return p.disk.values[p.index]
}
