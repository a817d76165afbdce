package power

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
)

// Limits and settings of a disk.
const (
	ImageBytes    = 2 << 30 // default size of the sparse image
	CommitSeconds = 300     // ext4's commit interval
	CopiesMax     = 50      // attempts to copy the image per power cut

	loopControl = "/dev/loop-control"
)

var errUnsupported = errors.New("power cuts and full disks need Linux")

// Disk is a mounted file system whose power can be cut.
type Disk struct {
	filler *Filler // the file that fills the disk, between Fill and Free
	dir    string  // holds the image and the mount point
	loop   string  // path of the loop device, such as "/dev/loop3"
	image  string
	count  int // power cuts so far
}

// Check returns an error if this machine cannot create a Disk.
func Check() error {
	if runtime.GOOS != "linux" {
		return errUnsupported
	}
	if !mayMount() {
		return errors.New("cutting the power needs root to mount a disk image; run with sudo, " +
			"outside containers")
	}
	if _, err := exec.LookPath("mkfs.ext4"); err != nil {
		return errors.New("cutting the power needs mkfs.ext4: apt-get install e2fsprogs")
	}
	f, err := os.OpenFile(loopControl, os.O_RDWR, 0)
	if err != nil { // most containers have no loop devices
		return fmt.Errorf("cutting the power needs loop devices: %w", err)
	}
	return f.Close()
}

// New creates, formats and mounts a disk image in dir, with no blocks reserved for root.
func New(ctx context.Context, dir string, size int64) (*Disk, error) {
	d := &Disk{dir: dir, image: filepath.Join(dir, "disk-0")}
	if err := os.Mkdir(d.Mount(), 0o700); err != nil {
		return nil, fmt.Errorf("create a disk: %w", err)
	}
	f, err := os.Create(d.image)
	if err == nil {
		err = errors.Join(f.Truncate(size), f.Close())
	}
	if err != nil {
		return nil, fmt.Errorf("create a disk: %w", err)
	}
	mkfs := exec.CommandContext(ctx, "mkfs.ext4", "-q", "-F", "-m", "0", d.image)
	if said, err := mkfs.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("create a disk: mkfs.ext4: %w: %s", err, bytes.TrimSpace(said))
	}
	if err := d.mount(); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

// Mount returns the mount point, which stays the same across power cuts.
func (d *Disk) Mount() string { return filepath.Join(d.dir, "mount") }

func (d *Disk) mount() error {
	device, err := attach(d.image)
	if err != nil {
		return fmt.Errorf("mount a disk: %w", err)
	}
	defer device.Close()
	if err := mount(device.Name(), d.Mount()); err != nil {
		return fmt.Errorf("mount a disk: mount %s: %w", device.Name(), err)
	}
	d.loop = device.Name()
	return nil
}

func (d *Disk) unmount() error {
	if d.loop == "" {
		return nil
	}
	if err := unmount(d.Mount()); err != nil {
		return fmt.Errorf("unmount %s: %w", d.loop, err)
	}
	d.loop = ""
	return nil
}

// Close unmounts the disk and removes its image.
func (d *Disk) Close() error {
	return errors.Join(d.Free(), d.unmount(), os.Remove(d.image))
}

// Cut describes a completed power cut.
type Cut struct {
	Copies int   // attempts needed to get a consistent copy of the image
	Bytes  int64 // amount of data on the disk
}

// Cut simulates a power cut. It calls the kill function, which must immediately stop all processes
// that use the disk. It then remounts the disk without the data that was only in the page cache.
func (d *Disk) Cut(ctx context.Context, kill func()) (Cut, error) {
	d.count++
	next := filepath.Join(d.dir, "disk-"+strconv.Itoa(d.count))
	kill()
	var c Cut
	for consistent := false; !consistent; {
		if err := ctx.Err(); err != nil {
			return c, err
		}
		if c.Copies == CopiesMax {
			return c, fmt.Errorf("cut the power: the disk was written to during each of %d copies",
				CopiesMax)
		}
		var err error
		if consistent, c.Bytes, err = d.copyTo(next); err != nil {
			return c, errors.Join(err, os.Remove(next))
		}
		c.Copies++
	}
	if err := d.unmount(); err != nil {
		return c, errors.Join(err, os.Remove(next))
	}
	old := d.image
	d.image = next
	return c, errors.Join(os.Remove(old), d.mount())
}

// Fill fills the disk to the last block. It stays full until Free or Close is called.
func (d *Disk) Fill(ctx context.Context) (err error) {
	if d.filler, err = NewFiller(d.Mount()); err != nil {
		return err
	}
	return d.filler.Fill(ctx, AtOnce)
}

// Free releases the disk space that Fill took. It does nothing if the disk was not filled.
func (d *Disk) Free() (err error) {
	if d.filler != nil {
		err, d.filler = d.filler.Release(), nil
	}
	return err
}

// copyTo copies the disk image to path. The copy is consistent if the loop device was not written
// meanwhile.
func (d *Disk) copyTo(path string) (consistent bool, n int64, err error) {
	before, err := d.writes()
	if err != nil {
		return false, 0, err
	}
	if n, err = copySparse(path, d.image); err != nil {
		return false, 0, fmt.Errorf("copy the disk: %w", err)
	}
	after, err := d.writes()
	if err != nil {
		return false, 0, err
	}
	return before == after && after.running == 0, n, nil
}

type counters struct {
	finished uint64 // completed writes
	sectors  uint64 // sectors written
	running  uint64 // reads and writes not yet finished
}

func (d *Disk) writes() (counters, error) {
	b, err := os.ReadFile(filepath.Join("/sys/block", filepath.Base(d.loop), "stat"))
	if err != nil {
		return counters{}, fmt.Errorf("read the device's counters: %w", err)
	}
	return parseStat(string(b))
}

// parseStat parses /sys/block/X/stat; see the kernel's Documentation/block/stat.rst.
func parseStat(s string) (c counters, err error) {
	var skip uint64
	_, err = fmt.Sscan(s, &skip, &skip, &skip, &skip, // skip the four read counters
		&c.finished, &skip, &c.sectors, &skip, &c.running)
	if err != nil {
		return c, fmt.Errorf("parse the device's counters %q: %w", s, err)
	}
	return c, nil
}
