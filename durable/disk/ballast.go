package disk

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// ballastName is the name of the file that reserves disk space in the data directory.
const ballastName = "ballast"

// ballast is a file that reserves disk space and is deleted when a write finds the disk full. It is
// not safe for concurrent use.
//
// Its blocks are preallocated where possible. Some file systems report success without allocating
// anything, so the allocated size is checked, and the file is filled with incompressible data if
// necessary. Zeros would take no space on ZFS or compressed btrfs.
type ballast struct {
	fs    vfs.FS
	path  string
	bytes int64 // desired size; 0 disables the ballast
	there bool
}

// find adopts an existing ballast file. It removes one that has the wrong size or is not fully
// allocated.
func (b *ballast) find() error {
	info, err := b.fs.Stat(b.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("look for %s: %w", b.path, err)
	}
	if b.bytes > 0 && info.Size() == b.bytes {
		if b.there = b.holds(info); !b.there {
			b.there, err = b.filled()
		}
		if b.there || err != nil {
			return err
		}
	}
	return b.remove()
}

// holds reports whether the ballast file's disk blocks appear to be allocated. A compressing file
// system may report the allocation late or never.
func (b *ballast) holds(info fs.FileInfo) bool {
	taken, known := spaceOf(info)
	return !known || taken >= b.bytes-b.bytes/16
}

// filled reports whether the existing ballast file was completely filled with random data.
func (b *ballast) filled() (bool, error) {
	f, err := b.fs.Open(b.path)
	if err != nil {
		return false, fmt.Errorf("read %s: %w", b.path, err)
	}
	var last [1]byte
	_, err = f.ReadAt(last[:], b.bytes-1)
	if err = errors.Join(err, f.Close()); err != nil {
		return false, fmt.Errorf("read %s: %w", b.path, err)
	}
	return last[0] == fillEnd, nil
}

// make creates the ballast and allocates its blocks. On failure it removes the file.
func (b *ballast) make() error {
	f, err := b.fs.Create(b.path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return fmt.Errorf("create %s: %w", b.path, err)
	}
	held, err := b.preallocate(f)
	if !held && !IsFull(err) {
		err = b.fill(f)
	}
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(fmt.Errorf("create %s: %w", b.path, err), b.remove())
	}
	b.there = true
	return nil
}

// preallocate asks the file system to reserve the file's blocks, and reports whether that worked.
func (b *ballast) preallocate(f vfs.File) (held bool, err error) {
	if err := f.Preallocate(0, b.bytes); err != nil {
		return false, err
	}
	// Extend the file to its full size. After a restart, the size shows that the file is complete.
	if _, err := f.WriteAt([]byte{0}, b.bytes-1); err != nil {
		return false, err
	}
	info, err := f.Stat()
	return err == nil && b.holds(info), err
}

// fillEnd is the last byte of a ballast file that was filled with random data. A preallocated file
// ends in 0.
const fillEnd = 1

// fill writes pseudo-random bytes, which cannot be compressed or deduplicated.
func (b *ballast) fill(f vfs.File) error {
	block := make([]byte, 1<<20)
	for n, seed := int64(0), uint64(0); n < b.bytes; n += int64(len(block)) {
		for i := 0; i < len(block); i += 8 { // generate bytes with the splitmix64 algorithm
			seed += 0x9e3779b97f4a7c15
			x := (seed ^ seed>>30) * 0xbf58476d1ce4e5b9
			x = (x ^ x>>27) * 0x94d049bb133111eb
			binary.LittleEndian.PutUint64(block[i:], x^x>>31)
		}
		if left := b.bytes - n; left <= int64(len(block)) {
			block = block[:left]
			block[left-1] = fillEnd
		}
		if _, err := f.Write(block); err != nil {
			return err
		}
	}
	return nil
}

// remove deletes the ballast to free its space.
func (b *ballast) remove() error {
	b.there = false
	if err := b.fs.Remove(b.path); err != nil {
		return fmt.Errorf("remove %s: %w", b.path, err)
	}
	return nil
}
