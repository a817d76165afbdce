package disk

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gate"
)

// SpaceOptions configures a Space. FS, Dir and Clock are required.
type SpaceOptions struct {
	FS     vfs.FS
	Dir    string // the data directory, which must exist
	Clock  clock.Clock
	Gate   *gate.Gate   // closed to reject writes while space is low; may be nil
	Logger *slog.Logger // nil disables logging

	// FreeMin is the minimum free space, in bytes. Below it, writes that grow the state are
	// rejected until the free space is back at 120% of FreeMin. The default is 5% of the disk,
	// clamped to between 64 MiB and 1 GiB, and at most 25% of the disk. A negative value disables
	// the check.
	FreeMin int64
	// BallastBytes is the size of the reserve file that is deleted when the disk fills up. The
	// default is 1/16 of the disk, up to 128 MiB. A negative value disables it.
	BallastBytes int64
}

// Free space is polled every pollEvery, or every waitEvery while a write is waiting for space. If
// creating the ballast file fails, it is retried after restorePause.
const (
	pollEvery    = time.Second
	waitEvery    = 100 * time.Millisecond
	restorePause = 30 * time.Second
)

// The defaults of SpaceOptions grow with the disk. Their upper limits keep a large disk from
// wasting space, and a small one from being mostly reserve.
const (
	freeMinShare      = 20
	freeMinLeastBytes = 64 << 20
	freeMinMostBytes  = 1 << 30
	freeMinMostShare  = 4
	ballastShare      = 16
	ballastMostBytes  = 128 << 20
)

// recoveryShare puts the end of a shortage a fifth above FreeMin. Without that margin, the first
// accepted writes would close the gate again.
const recoveryShare = 5

// Space monitors the free space on the disk of a data directory, and rejects new writes while space
// is low (see "Full disks" in the package comment). It is safe for concurrent use. A nil *Space
// watches nothing.
type Space struct {
	o       SpaceOptions
	stop    chan struct{}
	reserve *Reserve

	mu struct {
		sync.Mutex
		ballast ballast
		known   bool          // the file system reports its free space
		free    int64         // free bytes at the last poll
		total   int64         // disk capacity in bytes
		low     bool          // space is low, so writes that add data are rejected
		full    bool          // a write is waiting for space, so all new writes are rejected
		sawFull bool          // a write found the disk full since the last poll
		waiting int           // number of writes waiting for space
		polled  chan struct{} // closed and replaced at each poll, to wake waiting writes
		since   int64         // when space became low, in µs
		// restoreAt is the earliest time to retry creating the ballast file, in µs.
		restoreAt int64
		timer     clock.Timer
		gaveUp    bool // GiveUp was called
		closed    bool
	}
}

// ErrGivenUp is wrapped by the error of a write that stopped waiting for space because of a
// shutdown. The disk is not broken: the write was never acknowledged, and the files are as after a
// power loss.
var ErrGivenUp = errors.New("the node was stopped while waiting for disk space")

// OpenSpace starts monitoring the free space until Close. It creates the ballast (the reserve file)
// if there is room.
func OpenSpace(o SpaceOptions) (*Space, error) {
	if o.FS == nil || o.Dir == "" || o.Clock == nil {
		return nil, errors.New("watch the disk: FS, Dir and Clock must be set")
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	s := &Space{o: o, stop: make(chan struct{})}
	s.mu.polled = make(chan struct{})
	s.measure()
	if s.o.FreeMin == 0 {
		wanted := max(s.mu.total/freeMinShare, freeMinLeastBytes)
		s.o.FreeMin = min(wanted, freeMinMostBytes, s.mu.total/freeMinMostShare)
	}
	if s.o.BallastBytes == 0 {
		s.o.BallastBytes = min(s.mu.total/ballastShare, ballastMostBytes)
	}
	s.o.FreeMin = max(0, s.o.FreeMin)
	s.o.BallastBytes = max(0, s.o.BallastBytes)
	s.reserve = newReserve(o.FS, o.Dir, Room{Min: s.o.FreeMin})
	s.mu.ballast = ballast{
		fs: o.FS, path: o.FS.PathJoin(o.Dir, ballastName), bytes: s.o.BallastBytes,
	}
	if err := s.mu.ballast.find(); err != nil {
		return nil, fmt.Errorf("watch the disk: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.timer = o.Clock.AfterFunc(pollEvery, s.poll)
	s.update()
	return s, nil
}

// Reserve returns the reserve through which background work writes to the disk.
func (s *Space) Reserve() *Reserve {
	if s == nil {
		return nil
	}
	return s.reserve
}

// measure reads the free space. If the file system does not report it, a full disk is detected only
// by failing writes.
func (s *Space) measure() {
	usage, err := s.o.FS.GetDiskUsage(s.o.Dir)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.known = err == nil
	s.mu.free = int64(usage.AvailBytes)
	s.mu.total = int64(usage.TotalBytes)
}

// poll measures the free space, updates which writes are rejected, and wakes the writes that are
// waiting for space.
func (s *Space) poll() {
	s.measure()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		return
	}
	if !s.mu.sawFull && s.mu.waiting == 0 {
		s.setFull(false)
	}
	s.mu.sawFull = false
	s.update()
	close(s.mu.polled)
	s.mu.polled = make(chan struct{})
	every := pollEvery
	if s.mu.full {
		every = waitEvery
	}
	s.mu.timer.Reset(every)
}

// update recreates the ballast (reserve) file if there is room. It then starts or stops rejecting
// writes, depending on the free space. The caller holds mu.
func (s *Space) update() {
	recovered := s.o.FreeMin + s.o.FreeMin/recoveryShare
	keep := s.o.FreeMin
	if s.mu.low {
		keep = recovered
	}
	b := &s.mu.ballast
	needsBallast := b.bytes > 0 && !b.there
	hasRoom := !s.mu.full && s.enough(keep+b.bytes)
	if needsBallast && hasRoom {
		s.restore()
	}
	var missing int64
	if !b.there {
		missing = b.bytes
	}
	s.setLow(!s.enough(keep) || missing > 0)
	// Background work must not take the space that would end a shortage.
	s.reserve.kept.Store(recovered + missing)
}

// restore creates the ballast (reserve) file. After a failure, such as an exceeded quota, it does
// nothing for restorePause. The caller holds mu.
func (s *Space) restore() {
	now := s.o.Clock.Micros()
	if now < s.mu.restoreAt {
		return
	}
	if err := s.mu.ballast.make(); err != nil {
		s.mu.restoreAt = now + restorePause.Microseconds()
		s.o.Logger.Warn("failed to create the ballast file", "tried_again_in", restorePause,
			"error", err)
		return
	}
	s.mu.free -= s.mu.ballast.bytes
}

func (s *Space) enough(bytes int64) bool { return !s.mu.known || s.mu.free >= bytes }

// retry reports whether a failed write should be retried, which is only the case if the disk was
// full. It first tries to make room by deleting the ballast (reserve) file. If that is not possible
// and patient is true, it waits until the free space is next polled.
func (s *Space) retry(err error, patient bool) bool {
	if s == nil || !IsFull(err) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		return false
	}
	if b := &s.mu.ballast; b.there {
		err := b.remove()
		s.setLow(true)
		s.o.Logger.Warn("the disk is full: deleted the ballast file to complete a write",
			"dir", s.o.Dir, "bytes", b.bytes, "error", err)
		if err == nil {
			return true
		}
	}
	if !patient || s.mu.gaveUp {
		return false
	}
	s.setFull(true)
	s.mu.sawFull = true
	s.mu.waiting++
	news := s.mu.polled
	s.mu.Unlock()
	select {
	case <-news:
	case <-s.stop:
	}
	s.mu.Lock()
	s.mu.waiting--
	return !s.mu.gaveUp
}

// explain wraps a disk-full error with ErrGivenUp if the node has stopped waiting for space in
// order to shut down.
func (s *Space) explain(err error) error {
	if s == nil || !IsFull(err) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.gaveUp {
		return fmt.Errorf("%w: %w", ErrGivenUp, err)
	}
	return err
}

// GiveUp makes writes stop waiting for disk space, so that the node can shut down. Waiting writes
// fail with ErrGivenUp. Later writes to a full disk fail the same way once the ballast file is used
// up.
func (s *Space) GiveUp() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.giveUp()
}

// giveUp implements GiveUp. The caller holds mu.
func (s *Space) giveUp() {
	if !s.mu.gaveUp {
		s.mu.gaveUp = true
		close(s.stop)
	}
}

// Close stops polling, fails the waiting writes and stops rejecting new writes. It keeps the
// ballast file.
func (s *Space) Close() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.mu.closed {
		return
	}
	s.mu.closed = true
	s.mu.timer.Stop()
	s.giveUp()
	s.o.Gate.Open(gate.DiskLow)
	s.o.Gate.Open(gate.DiskFull)
}

// IsFull reports whether err means that the disk is full, a quota is exceeded, or a Reserve has
// refused a write.
func IsFull(err error) bool {
	_, refused := errors.AsType[*NoRoomError](err)
	return refused || vfs.IsNoSpaceError(err) || errors.Is(err, syscall.EDQUOT)
}
