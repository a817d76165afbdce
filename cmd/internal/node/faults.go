package node

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
)

// Faults gives a node a wrong clock or a slow disk. Tests cannot do that to one process from the
// outside.
type Faults struct{ clockError, syncDelay atomic.Int64 } // in µs

// WatchFaults follows a file with two numbers of µs, the clock's error and the delay of each sync,
// until ctx ends.
func WatchFaults(ctx context.Context, file string) *Faults {
	f := new(Faults)
	read := func() {
		var clockError, syncDelay int64
		text, _ := os.ReadFile(file) // a missing or half-written file changes nothing
		if _, err := fmt.Sscanln(string(text), &clockError, &syncDelay); err == nil {
			f.clockError.Store(clockError)
			f.syncDelay.Store(syncDelay)
		}
	}
	read()
	go func() {
		for clock.Wait(clock.Real(), 100*time.Millisecond, ctx.Done()) {
			read()
		}
	}()
	return f
}

func (f *Faults) inject(n *Node) {
	n.clock = clock.Skewed(n.logClockJump, &f.clockError)
	delay := errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData {
			time.Sleep(time.Duration(f.syncDelay.Load()) * time.Microsecond)
		}
		return nil
	})
	n.files = disk.Owned(slowFS{errorfs.Wrap(vfs.Default, delay), delay}, n.config.Node.DataDir)
}

// slowFS also wraps Pebble's recycled log files, which errorfs leaves alone.
type slowFS struct {
	*errorfs.FS
	delay errorfs.Injector
}

func (s slowFS) ReuseForWrite(from, to string, c vfs.DiskWriteCategory) (vfs.File, error) {
	file, err := s.FS.ReuseForWrite(from, to, c)
	if err != nil {
		return nil, err
	}
	return errorfs.WrapFile(file, s.delay), nil
}
