package swapfile

import (
	"fmt"

	"github.com/thronggrid/throng/durable/disk"
)

// EraseFreed overwrites the values that are no longer referenced, since they may hold data that was
// deleted.
func (d *Disk) EraseFreed() error {
	for {
		found, err := d.eraseOne()
		if !found || err != nil {
			return err
		}
	}
}

// eraseOne holds the lock for only one write, because Put runs under a shard's lock.
func (d *Disk) eraseOne() (found bool, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, f := range d.files {
		for at, size := range f.unerased {
			// This takes no further space, so a low disk must not delay it.
			_, err := disk.Unreserved(f.File).WriteAt(make([]byte, size), at)
			if err != nil {
				return true, fmt.Errorf("erase freed space in %s: %w", f.path, err)
			}
			delete(f.unerased, at)
			return true, nil
		}
	}
	return false, nil
}
