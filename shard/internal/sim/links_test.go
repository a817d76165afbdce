package sim

import (
	"maps"
	"sync"
)

// links records a disk's hard links, which vfs.MemFS does not report.
type links struct {
	// mu also keeps a power loss out of MemFS.Link, which would deadlock: it takes its read lock twice.
	mu       sync.Mutex
	original map[string]string // by the path of the link
}

func (f faultyFS) Link(original, name string) error {
	if err := f.d.noSpace(); err != nil {
		return err
	}
	l := &f.d.links
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := f.FS.Link(original, name); err != nil {
		return err
	}
	if l.original == nil {
		l.original = map[string]string{}
	}
	l.original[name] = original
	return nil
}

func (f faultyFS) Rename(from, to string) error {
	l := &f.d.links
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.original, to)
	if original, isLink := l.original[from]; isLink {
		delete(l.original, from)
		l.original[to] = original
	}
	return f.FS.Rename(from, to)
}

// isLink reports whether a file was made without writing its bytes.
func (d *simDisk) isLink(path string) bool {
	d.links.mu.Lock()
	defer d.links.mu.Unlock()
	return d.links.original[path] != ""
}

// usedBytes returns the size of all files. A file with two names counts once.
func (d *simDisk) usedBytes() int64 {
	d.links.mu.Lock()
	all := maps.Clone(d.links.original)
	d.links.mu.Unlock()
	bytes := d.bytesBelow("/")
	for name, original := range all {
		info, err := d.mem.Stat(name)
		_, errOriginal := d.mem.Stat(original)
		// A file that has moved there and back is a link in both places.
		isCountedThere := all[original] == name && original < name
		if err == nil && errOriginal == nil && !isCountedThere {
			bytes -= info.Size()
		}
	}
	return bytes
}
