// Package catalog is the sorted index of all tournaments. Tournaments are spread over thousands of
// slots and games list them often, so one slot keeps a copy of the immutable fields used for
// filtering and sorting.
//
// # Invariants
//
//	I1  The catalog follows creations and deletions with a delay of a few milliseconds. The
//	    messages from a tournament's slot arrive in order and exactly once.
//	I2  Entries are ordered by start time, then by descending end time with endless ones last,
//	    then by category and name.
//
// # Concurrency, failure and limits
//
// The slot's lock guards a Catalog. While that slot has no leader, listings fail but tournaments
// keep working. Once FinishedMax tournaments are listed, new ones displace those that ended
// first. Tournaments beyond EntriesMax work, but are not listed.
package catalog

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// EntriesMax is the maximum number of listed tournaments. A search may scan all of them.
	EntriesMax = 500_000
	// FinishedMax is the catalog size at which new tournaments start to displace finished ones.
	// Below feature level 3, the catalog instead rejects new tournaments at this size.
	FinishedMax = 100_000
	// displacedMax is how many finished tournaments one new tournament can displace.
	displacedMax = 64
)

// nameBytesMax limits a tournament's name. It must be at least the limit for leaderboard names.
const nameBytesMax = 512

// The kinds of internal messages.
const (
	KindTell   grid.Kind = 0x2381 // adds or removes a tournament
	kindSearch grid.Kind = 0x2391 // a query that returns the entries matching a Search
)

// UnknownCommandPrefix is the prefix of the error for an unknown command.
const UnknownCommandPrefix = "the catalog of tournaments has no command"

// home returns the slot that stores the catalog.
func home() grid.Slot { return grid.SlotOf([]byte("\x00tournaments")) }

// Entry holds a tournament's indexed fields.
//
//codec:generate append=.Append decode=ReadEntry
type Entry struct {
	Name       string
	Start, End int64 // seconds since 1970; End is 0 for an endless tournament
	Category   int
}

func (e *Entry) validate() error {
	if len(e.Name) > nameBytesMax {
		return fault.New(fault.InvalidArgument, "a tournament's name of %d bytes", len(e.Name))
	}
	return nil
}

func (e Entry) before(o Entry) bool {
	return cmp.Or(cmp.Compare(e.Start, o.Start), cmp.Compare(o.End, e.End),
		cmp.Compare(e.Category, o.Category), strings.Compare(e.Name, o.Name)) < 0
}

func (e Entry) endsBefore(o Entry) bool { return e.End < o.End || e.End == o.End && e.before(o) }

//codec:generate command
type tellCommand struct {
	entry  Entry
	listed bool
}

// Tell sends the catalog a message to add or remove a tournament. Any slot may call it.
func Tell(t *grid.Turn, e Entry, listed bool) {
	t.Outbox.Send(home(), KindTell, appendTellCommand(nil, tellCommand{e, listed}))
}

// Catalog is the slot state that lists all tournaments.
type Catalog struct {
	entries *btree.BTreeG[Entry]
	byEnd   *btree.BTreeG[Entry] // the entries that have an end time, earliest first
}

// New returns an empty Catalog.
func New() *Catalog {
	o := btree.Options{NoLocks: true}
	return &Catalog{btree.NewBTreeGOptions(Entry.before, o),
		btree.NewBTreeGOptions(Entry.endsBefore, o)}
}

// Clone returns an immutable copy of the catalog.
func (c *Catalog) Clone() *Catalog { return &Catalog{entries: c.entries.Copy()} }

// Sizes returns how many tournaments are listed.
func (c *Catalog) Sizes() (tournaments, _ grid.Size) {
	const entryBytes = 160 // assumes a typical name length
	n := int64(c.entries.Len())
	return grid.Size{Count: n, Bytes: n * entryBytes}, grid.Size{}
}

var (
	commands = grid.Handlers[*Catalog]{KindTell: grid.Action((*Catalog).update)}
	queries  = grid.Handlers[*Catalog]{kindSearch: grid.Query((*Catalog).search)}
)

// Apply adds a tournament to the catalog, or removes one. On error it returns a *fault.Error and
// leaves the catalog unchanged.
func (c *Catalog) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(c, UnknownCommandPrefix, t, kind, body, out)
}

func (c *Catalog) update(t *grid.Turn, m tellCommand) error {
	switch {
	case !m.listed:
		c.remove(m.entry)
	case !c.makeRoom(t):
		return fault.New(fault.ResourceExhausted, "%d tournaments are listed", c.entries.Len())
	default:
		c.add(m.entry)
	}
	return nil
}

func (c *Catalog) add(e Entry) {
	if c.entries.Set(e); e.End != 0 {
		c.byEnd.Set(e)
	}
}

func (c *Catalog) remove(e Entry) {
	c.entries.Delete(e)
	c.byEnd.Delete(e)
}

// makeRoom removes finished tournaments from a large catalog, and reports whether another
// tournament fits.
func (c *Catalog) makeRoom(t *grid.Turn) bool {
	if t.FeatureLevel < 3 {
		return c.entries.Len() < FinishedMax
	}
	for range displacedMax {
		first, found := c.byEnd.Min()
		if c.entries.Len() < FinishedMax || !found || first.End > t.Stamp/1_000_000 {
			break
		}
		c.remove(first)
	}
	return c.entries.Len() < EntriesMax
}

// Encode writes a snapshot: [count], followed by each entry.
func (c *Catalog) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(c.entries.Len())))
	c.entries.Scan(func(x Entry) bool {
		e.End(x.Append(e.Begin()))
		return e.Err() == nil
	})
}

// Decode reads a snapshot written by Encode, and consumes nothing after it.
func Decode(d *pack.Decoder) (*Catalog, error) {
	c, in := New(), d.Next()
	more := in.Fields(1)
	count := in.Uint()
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("decode catalog header: %w", err)
	}
	for i := range count {
		e, err := ReadEntry(d.Next())
		if err != nil {
			return nil, fmt.Errorf("tournament %d of %d: %w", i+1, count, err)
		}
		if last, some := c.entries.Max(); some && !last.before(e) || i >= EntriesMax {
			return nil, fmt.Errorf("tournament %q is out of order or exceeds the limit", e.Name)
		}
		c.add(e)
	}
	return c, nil
}
