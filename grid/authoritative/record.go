package authoritative

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// record is the replicated state of one match.
type record struct {
	directory.Entry
	host       grid.Origin
	epoch      uint64 // incremented each time a host takes the match over
	version    uint64 // update number within the epoch; stale updates are ignored
	checkpoint []byte // the match's last saved state (see loop.save), or nil
	lobby      string `codec:"-"` // the key of its lobby, if Play created it; see seats.lobbyKey
	// closed means that the match has ended and has no players, but is not settled yet.
	closed bool `codec:"-"`
	// queuedTasks is the number of the latest task that the slot has passed to the job queue.
	queuedTasks uint64 `codec:"-"`
}

// change holds a match's new record and the players to remove.
type change struct {
	record `codec:"inline"`
	leave  []Player
	ending session.Ending `codec:"inline"` // why those players leave
	seats  seats          `codec:"inline"`
	// isClosed is record.closed, after the older fields.
	isClosed bool `codec:"omitempty"`
	// taskList has the tasks to queue. In a snapshot, it has only record.queuedTasks.
	taskList `codec:"inline"`
}

// seats is the part of a change that concerns the match's lobby.
type seats struct {
	lobbyKey string    `codec:"omitempty"`      // record.lobby, after the older fields
	size     int       `codec:"omitempty,size"` // 0 unless the change has a report for the lobby
	locked   bool      `codec:"omitempty"`
	users    []grid.ID `codec:"omitempty"`
}

// report sends the seats to the match's lobby. A size of 0 removes the match from it.
func (c *change) report(t *grid.Turn) {
	if c.lobby == "" {
		return
	}
	r := lobby.Report{Lobby: c.lobby, Match: c.ID, Size: c.seats.size, Locked: c.seats.locked,
		Users: c.seats.users}
	if t.FeatureLevel >= lobby.NodesLevel {
		r.Node = c.host.Node()
	}
	r.Send(t)
}

// keyedChange is the encoded form of a change. It starts with the match's stream key, which is the
// routing key.
//
//codec:generate command
type keyedChange struct {
	key    []byte `codec:"view"`
	change `codec:"inline"`
}

// checkpointBytesMax limits the checkpoint in a record, which holds the handler's state and the
// player lists. A larger checkpoint has further parts; see parts.go.
const checkpointBytesMax = 512 << 10

func (c *change) keyed() keyedChange {
	k := keyedChange{match.Key(c.ID), *c}
	k.seats.lobbyKey = c.lobby
	k.isClosed = c.closed
	return k
}

func (c *change) append(b []byte) []byte { return appendKeyedChange(b, c.keyed()) }

func (c *keyedChange) validate() error {
	c.lobby = c.seats.lobbyKey
	c.closed = c.isClosed
	if len(c.checkpoint) == 0 {
		c.checkpoint = nil
	}
	if !bytes.Equal(c.key, match.Key(c.ID)) || match.SortOf(c.ID) != match.Authoritative {
		return errNotFound
	}
	return cmp.Or(checkRate(c.Rate),
		checkSize("a module's name", len(c.Module), ModuleBytesMax),
		checkSize("a label", len(c.Label), LabelBytesMax),
		checkSize("a checkpoint", len(c.checkpoint), checkpointBytesMax))
}

func checkRate(rate int) error {
	if rate < 1 || rate > RateMax {
		return fault.New(fault.InvalidArgument, "%d ticks a second: use 1 to %d", rate, RateMax)
	}
	return nil
}

// Encode writes a snapshot of the slot's match records: [count], followed by each record in key
// order. Records use the same encoding as commands (see keyedChange). If some checkpoints have
// parts, the head is [count, count of those], and the parts follow the records.
func (s *Matches) Encode(e *pack.Encoder) {
	counts := []int{s.byKey.Len()}
	if s.parts.Len() > 0 {
		counts = append(counts, s.parts.Len())
	}
	head := pack.AppendArray(e.Begin(), len(counts))
	for _, n := range counts {
		head = pack.AppendUint(head, uint64(n))
	}
	e.End(head)
	s.byKey.Scan(func(_ string, r *record) bool {
		c := change{record: *r, lastTask: r.queuedTasks}
		e.End(c.append(e.Begin()))
		return e.Err() == nil
	})
	s.parts.Scan(func(key string, p parts) bool {
		p.encode(e, key)
		return e.Err() == nil
	})
}

// Decode reads a snapshot written by Encode, and consumes nothing after it.
func Decode(d *pack.Decoder) (*Matches, error) {
	head := d.Next()
	more := head.Fields(1)
	count := head.Uint()
	var split uint64
	if more > 0 {
		split = head.Uint()
		more--
	}
	if err := head.End(more); err != nil {
		return nil, fmt.Errorf("decode authoritative match count: %w", err)
	}
	s := New()
	last := grid.ID{}
	for i := range count {
		c, err := decodeKeyedChange(d.Next())
		if err == nil && bytes.Compare(c.ID[:], last[:]) <= 0 {
			err = fmt.Errorf("id is out of order after %v", last)
		}
		if err != nil {
			return nil, fmt.Errorf("match %d of %d: %w", i+1, count, err)
		}
		c.queuedTasks = c.lastTask
		s.put(nil, nil, c.record)
		last = c.ID
	}
	for range split {
		key, p, err := decodeParts(d)
		if err != nil {
			return nil, fmt.Errorf("decode the parts of a checkpoint: %w", err)
		}
		if _, found := s.byKey.Get(key); !found {
			return nil, fmt.Errorf("the checkpoint of %v has no match", idOf([]byte(key)))
		}
		s.setParts(key, p)
	}
	return s, nil
}
