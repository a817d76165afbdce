// Package closed lets a replica copy and repair closed objects without knowing their feature. A
// closed object is a finished part of a slot's state that may be in a segment, such as a past
// period of a leaderboard. An object whose segment is damaged or missing is a gap. See decision 55.
//
// A feature's state implements State, and slot.Slot.Closed returns it. Leaderboards are the only
// such feature, so messages call every object a period.
package closed

import (
	"errors"

	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/pack"
)

// ID identifies a closed object on all replicas and in backups. Only its feature interprets it.
// For a message, use slot.Describe.
type ID struct {
	Key string // the routing key, which selects the object's slot
	End int64  // when the object closed, in Unix seconds
}

// Gap describes a closed object whose file is damaged or missing.
type Gap struct {
	ID       ID
	Records  int // how many it had when it was suspended
	File     segment.Info
	Deferred int // how many changes wait for its repair
}

// Errors of a Repair.
var (
	ErrNoGap = errors.New("the period is not damaged")
	// ErrOlderCopy means that the copy may be missing changes, such as deletions of players.
	ErrOlderCopy = errors.New("the copy is older than the damaged file")
	// ErrNewerCopy means that the copy has changes that this replica has not applied yet.
	ErrNewerCopy = errors.New("the copy is newer than this replica")
)

// State is the state of a feature with closed objects, in one slot. A stamp is the slot's logical
// time. Suspend, Copy, Commit and DropClosed need exclusive access to the slot, which may be a
// clone. The other methods need the same access as a query.
type State interface {
	// Gaps appends the suspended objects.
	Gaps(all []Gap) []Gap
	// Suspend turns the objects with a damaged file into gaps, and reports whether there were any.
	Suspend(stamp int64, isDamaged func(segment.Name) bool) bool
	// Copy returns a copy of an object, or nil if it is missing or a gap. The copy was up to date
	// at asOf, in Unix seconds.
	Copy(id ID, stamp, asOf int64) Copy
	// Repair starts to repair a gap, or returns ErrNoGap.
	Repair(id ID) (Repair, error)
	// Commit ends a gap with a prepared repair, which the same feature must have started. After
	// ErrNewerCopy, it can be called again.
	Commit(r Repair, stamp int64) error
	// DropClosed deletes an object, whether or not it is a gap.
	DropClosed(id ID)
	// SealedBytes returns the size of the records that are in segments, and the size of the files.
	SealedBytes() (records, files int64)
	// Due returns the time of the state's next scheduled work, which a repair can bring forward.
	Due() int64
}

// Copy is one object as a replica or a backup has it. It needs no lock.
type Copy interface {
	// File returns the segment that has the copy's records, or nil if they are in memory.
	File() segment.File
	// Encode writes the input of Repair.UseCopy.
	Encode(*pack.Encoder)
}

// Repair builds an intact object for a gap. Call UseOwnFile or UseCopy, and then State.Commit. Its
// methods need no lock, and call pause often.
type Repair interface {
	// ID returns the object that is being repaired.
	ID() ID
	// UseOwnFile prepares the repair from the object's own file, which must be intact again.
	UseOwnFile(pause func() error) error
	// UseCopy prepares the repair from an encoded Copy. Unless acceptOlder is set, it fails with
	// ErrOlderCopy if the result could differ from the object on intact replicas.
	UseCopy(d *pack.Decoder, acceptOlder bool, pause func() error) error
	// AcceptNewer lets State.Commit use a copy that is newer than the replica.
	AcceptNewer()
}
