package grid

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// LoadTimeMax is the longest that a request waits for an evicted object to be read.
const LoadTimeMax = 2 * time.Second

// EvictingState is a State whose idle objects leave memory once they are archived. A command that
// needs such an object fails with Turn.Missed. The shard's leader then loads the object with a
// Loader and proposes the command again, so callers notice only a delay.
type EvictingState interface {
	// Idle returns the commands that evict the objects which have been unused since the given
	// logical time. Each command's reply is [number of objects evicted]. The caller must first pass
	// the rows to Loader.BeforeEvict. Idle is read-only.
	Idle(members Members, since int64) (rows []ArchiveRow, evict []Done)
	// Evicted returns the number of objects that exist only in the archive.
	Evicted() int64
}

// Loader is implemented by an Archive that supports eviction. Its methods may block until ctx is
// done, and are safe for concurrent use.
type Loader interface {
	// BeforeEvict stores the rows from EvictingState.Idle. Even without rows it fails if the
	// archive is unavailable, so that objects stay in memory during an outage.
	BeforeEvict(ctx context.Context, rows []ArchiveRow) error
	// Load reads the object that a Miss.Request describes, and returns the command that puts it
	// back into its slot. The slot must ignore that command if the data has become outdated.
	Load(ctx context.Context, request []byte) (Done, error)
}

// Miss describes the evicted object that a command needs.
type Miss struct {
	Key     string // identifies the object; commands with the same key share one load
	Request []byte // the argument for Loader.Load
	Body    []byte // the body with which the command is proposed again
}

// ErrEvicted is the error that a caller receives if an evicted object could not be loaded.
var ErrEvicted = &fault.Error{Code: fault.Unavailable, Retry: time.Second,
	Message: "the data is not in memory and cannot be read from the archive at the moment; " +
		"nothing was changed, so retry later"}

// Missed records that the command needs an evicted object, and returns the error that Apply must
// return. Outbox messages cannot use it, because they are not retried.
func (t *Turn) Missed(m Miss) error {
	if t.Effects != nil {
		t.Effects.Miss = &m
	}
	return ErrEvicted
}
