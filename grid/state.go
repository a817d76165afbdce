package grid

import (
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/pack"
)

// State is the state of one feature in one slot. Only the goroutine that applies entries modifies
// it; read-only methods may run concurrently with each other. It may also implement the optional
// interfaces NamedState, TimedState, SweptState, AnnouncedState, ArchivedState, SwappedState,
// PersonalState, StepState, Members, Channels, Users and Sessions.
type State interface {
	// Apply executes one command and appends its reply, one msgpack array, to out. It must be
	// deterministic. On failure it returns a *fault.Error and changes nothing.
	Apply(t *Turn, kind Kind, body, out []byte) ([]byte, error)
	// Query appends the reply to one query to out. It only reads.
	Query(kind Kind, body, out []byte) ([]byte, error)
	// Encode serialises the state. Equal states must produce equal bytes.
	Encode(e *pack.Encoder)
	// Sizes returns the size of the feature's objects (such as boards) and of their parts (such as
	// records). It must be cheap and read-only.
	Sizes() (things, parts Size)
}

// NamedState is a State whose query replies include usernames.
type NamedState interface {
	// QueryNamed is like Query, with access to the slot's users.
	QueryNamed(users Users, kind Kind, body, out []byte) ([]byte, error)
}

// TimedState is a State with scheduled work.
type TimedState interface {
	// Due returns the logical time of the next scheduled work, or math.MaxInt64 if there is none.
	Due() int64
	// Tick does a bounded amount of the work that is due at t.Stamp.
	Tick(t *Turn)
}

// RewoundState is a State that holds logical times. Every TimedState must be one.
type RewoundState interface {
	// Rewind is called when an operator has set the slot's time back to t.Stamp. It was ahead by
	// the given number of µs, which differs between slots. Shift deadlines that players see by that
	// amount, clamp other timers, and drop things whose time is their id or their order.
	Rewind(t *Turn, by int64)
}

// PrefetchedState is a State so large that its commands spend most of their time on CPU cache
// misses. Prefetching lets the CPU load the memory for many commands in parallel.
type PrefetchedState interface {
	// Prefetch touches the memory that upcoming commands will probably read. It must not change the
	// state or retain the bodies, which have not been validated.
	Prefetch(kind Kind, bodies [][]byte)
}

// SweptState is a State with resources that must be released when their gateway dies.
type SweptState interface {
	// Sweep releases the resources of dead gateways (see Turn.Fences) after a grace period, given
	// in microseconds.
	Sweep(t *Turn, grace int64)
}

// AnnouncedState is a State that can resend stream information to gateways, because pushes may be
// lost when a leader or connection fails.
type AnnouncedState interface {
	// Announce pushes the current information about a stream to the given gateway nodes. It does
	// not change the state.
	Announce(t *Turn, key []byte, to []uint32)
}

// ArchivedState is a State whose messages can be evicted from memory once they are archived.
type ArchivedState interface {
	// Pending reports whether any message is waiting to be archived. It must be cheap.
	Pending() bool
	// ToArchive returns roughly bytesMax bytes of rows that are not archived yet, and commands that
	// mark those rows as archived. The caller must store the rows and then commit the commands in
	// order. ToArchive is read-only, and its results are immutable.
	ToArchive(bytesMax int) (rows []ArchiveRow, done []Done)
	// Waiting returns the size of the archive backlog and the logical time of its oldest message,
	// or 0 if that is unknown. It is read-only.
	Waiting() (waiting Size, since int64)
}

// SwappedState is a State that can move unused data to disk.
type SwappedState interface {
	// Swap moves all data that can leave memory to the given disk, whether or not it is idle.
	Swap(swap.Disk)
}

// PersonalState is a State that holds personal data, such as scores or messages, which must be
// deleted when its user is deleted. The user may belong to any slot.
type PersonalState interface {
	// HasUser reports whether the state holds any of the user's data. It is read-only.
	HasUser(user ID) bool
	// DeleteUser removes the user's data.
	DeleteUser(t *Turn, user ID)
}

// Done is a command that a node sends to a state after using the archive, for example to notify an
// ArchivedState that its rows have been stored.
type Done struct {
	Kind Kind
	Body []byte
}

// StateType holds the constructors of a feature's State.
type StateType struct {
	New    func() State
	Clone  func(State) State
	Decode func(*pack.Decoder) (State, error)
}

// StateOf builds the StateType for S. S.Clone must be cheap and return an immutable snapshot. The
// clone is used only for Encode, on any goroutine, while the original keeps changing.
func StateOf[S interface {
	State
	Clone() S
}](empty func() S, decode func(*pack.Decoder) (S, error)) StateType {
	return StateType{
		New:    func() State { return empty() },
		Clone:  func(s State) State { return s.(S).Clone() },
		Decode: func(d *pack.Decoder) (State, error) { return decode(d) },
	}
}

// Subject describes the type of object that a feature's commands change. A routing key identifies
// each object.
type Subject struct {
	Name string // the object type in the singular, such as "board"
	// Key reads the routing key at the start of a command's body. The result aliases the input.
	Key func(*pack.Cursor) []byte
	// Text formats a key for display. It is nil if keys are already readable.
	Text func(key string) string
}

// Size is a count of objects and their estimated memory use, which is the length of their strings
// plus a measured average overhead.
type Size struct{ Count, Bytes int64 }

// Plus returns the sum of two sizes.
func (s Size) Plus(o Size) Size { return Size{s.Count + o.Count, s.Bytes + o.Bytes} }
