package disk

import "sync/atomic"

// Latch permanently records the first disk failure. The page cache cannot be trusted after a failed
// sync, so all later operations return that failure.
type Latch struct {
	first atomic.Pointer[error]
	armed atomic.Bool
	fatal func(error)
}

// NewLatch returns a latch that passes its first failure to the callback. Until Arm is called,
// failures are only recorded, so that a store that is still opening can return them as errors.
func NewLatch(fatal func(error)) *Latch { return &Latch{fatal: fatal} }

// Arm makes the latch pass its first failure to the callback given to NewLatch. Call it once the
// store is open.
func (l *Latch) Arm() { l.armed.Store(true) }

// Armed reports whether Arm was called, which means that the store has finished opening.
func (l *Latch) Armed() bool { return l.armed.Load() }

// Fail records err if it is the first failure, and returns the first failure. It may be called from
// any goroutine, even while Pebble's locks are held.
func (l *Latch) Fail(err error) error {
	if l.first.CompareAndSwap(nil, &err) && l.armed.Load() {
		l.fatal(err)
	}
	return l.Err()
}

// Err returns the first recorded failure, or nil.
func (l *Latch) Err() error {
	if f := l.first.Load(); f != nil {
		return *f
	}
	return nil
}

// CorruptionError reports damaged data on disk. Like a failed sync, it permanently fails the store.
// The damaged data is never returned.
type CorruptionError struct {
	What   string // names the damaged file or record
	Detail string // describes the damage
}

// Corrupt returns a *CorruptionError.
func Corrupt(what, detail string) error { return &CorruptionError{What: what, Detail: detail} }

func (e *CorruptionError) Error() string {
	return e.What + " is corrupt: " + e.Detail + "; " + Replace
}

// Replace is the advice for a data directory that cannot be used. It never deletes the directory,
// which may have the only copy of some writes.
const Replace = "keep the data directory aside; then let this node join its cluster with an " +
	"empty one, or restore a backup if it was the only node"
