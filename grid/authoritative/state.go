package authoritative

import (
	"unsafe"

	"github.com/tidwall/btree"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// Matches holds the records of the authoritative matches in one slot.
type Matches struct {
	byKey                btree.Map[string, *record]
	parts                btree.Map[string, parts] // only of the checkpoints that have any
	matches, checkpoints grid.Size
}

// New returns an empty Matches.
func New() *Matches { return &Matches{} }

// Clone returns an immutable copy of the slot's match records.
func (s *Matches) Clone() *Matches {
	return &Matches{byKey: *s.byKey.Copy(), parts: *s.parts.Copy()}
}

// Sizes returns how many matches there are, and how many of them have a checkpoint.
func (s *Matches) Sizes() (matches, checkpoints grid.Size) { return s.matches, s.checkpoints }

var errDeposed = fault.New(fault.FailedPrecondition, "another host has claimed the match")

var commands = grid.Handlers[*Matches]{
	kindStart:  grid.Action((*Matches).start),
	kindClaim:  grid.Command((*Matches).claim),
	kindUpdate: grid.Action((*Matches).update),
	kindEnd:    grid.Action((*Matches).end),
	kindPart:   grid.Action((*Matches).addPart),
	kindAppend: grid.Action((*Matches).appendToCheckpoint),
	kindClose:  grid.Action((*Matches).close),
}

var queries = grid.Handlers[*Matches]{
	KindGet:     grid.Query((*Matches).get),
	kindList:    grid.Query((*Matches).list),
	kindGetPart: grid.Query((*Matches).getPart),
}

// Apply executes a command from a host. All commands are idempotent, except for kindStart, which
// therefore has a request id.
func (s *Matches) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommandPrefix, t, kind, body, out)
}

// owned returns the match's record, if any. It also returns an error unless the command comes from
// the match's current host.
func (s *Matches) owned(key []byte, host grid.Origin, epoch uint64) (*record, error) {
	was, found := s.byKey.Get(string(key))
	switch {
	case !found:
		return nil, errNotFound
	case host != was.host || epoch != was.epoch:
		return was, errDeposed
	}
	return was, nil
}

func (s *Matches) start(t *grid.Turn, c keyedChange) error {
	if was, err := s.owned(c.key, c.host, c.epoch); was != nil {
		return err
	}
	if limit := slotLimit(t.FeatureLevel); s.byKey.Len() >= limit {
		return fault.New(fault.ResourceExhausted,
			"this slot has %d matches, the most it may: create another", limit)
	}
	s.put(t, nil, c.record)
	c.report(t)
	if e := t.Effects; e != nil {
		e.PushNodes(t, nil, c.key, kindStarted, pack.AppendArray(e.Begin(), 0))
	}
	t.Events().Add(matchCreated, event.ID(c.ID), event.Text(c.Module), event.Text(c.Label))
	return nil
}

//codec:generate reply
type claimReply struct {
	checkpoint []byte `codec:"view"`
	parts      int    `codec:"omitempty"` // how many come before it
}

func (s *Matches) claim(t *grid.Turn, c keyedChange) (claimReply, error) {
	was, err := s.owned(c.key, c.host, c.epoch)
	if was != nil && c.epoch == was.epoch+1 {
		s.put(t, was, record{Entry: was.Entry, host: c.host, epoch: c.epoch, version: 0,
			checkpoint: was.checkpoint, lobby: was.lobby, closed: was.closed,
			queuedTasks: was.queuedTasks})
		s.abandonParts(string(c.key))
		if !was.closed {
			t.Events().Add(matchMoved, event.ID(c.ID), event.Int(int(c.host.Node())))
		}
	} else if err != nil {
		return claimReply{}, err
	}
	p, _ := s.parts.Get(string(c.key))
	return claimReply{was.checkpoint, len(p.current)}, nil
}

func (s *Matches) update(t *grid.Turn, c keyedChange) error {
	was, err := s.owned(c.key, c.host, c.epoch)
	if err == nil && c.version > was.version {
		// A later update may have displaced this one's parts.
		p, _ := s.parts.Get(string(c.key))
		switch {
		case c.checkpoint == nil:
			c.checkpoint = was.checkpoint
		case p.version > c.version:
			c.checkpoint = was.checkpoint
			c.taskList = taskList{}
		default:
			s.completeParts(string(c.key), c.version)
		}
		c.queueTasks(t, was)
		c.closed = was.closed
		s.put(t, was, c.record)
		if c.seats.size > 0 && !was.closed {
			c.report(t)
		}
		c.remove(t)
	}
	return err
}

func (s *Matches) end(t *grid.Turn, c keyedChange) error {
	was, err := s.owned(c.key, c.host, c.epoch)
	if err != nil {
		return err
	}
	c.queueTasks(t, was)
	s.count(was, -1)
	s.byKey.Delete(string(c.key))
	s.setParts(string(c.key), parts{})
	if !was.closed {
		c.announceEnd(t)
	}
	return nil
}

// close is like end, but keeps the record.
func (s *Matches) close(t *grid.Turn, c keyedChange) error {
	was, err := s.owned(c.key, c.host, c.epoch)
	if err != nil || was.closed {
		return err
	}
	closed := *was
	closed.closed = true
	s.put(t, was, closed)
	c.announceEnd(t)
	return nil
}

// announceEnd tells the directory, the lobby, the players and the event stream.
func (c *keyedChange) announceEnd(t *grid.Turn) {
	directory.Remove(t, c.key)
	c.report(t)
	c.remove(t)
	t.Events().Add(matchEnded, event.ID(c.ID))
}

// remove removes the players in c.leave from the match's stream.
func (c *keyedChange) remove(t *grid.Turn) {
	for _, p := range c.leave {
		session.Dismiss(t, p.User, p.Session, c.key, c.ending)
	}
}

// put stores the match record r. The was argument is the record that r replaces, or nil. The
// match's directory entry is also updated, unless t is nil.
func (s *Matches) put(t *grid.Turn, was *record, r record) {
	key := match.Key(r.ID)
	if was != nil {
		s.count(was, -1)
	}
	s.count(&r, 1)
	s.byKey.Set(string(key), &r)
	if t == nil || r.closed {
		return
	}
	if was == nil || was.Entry != r.Entry {
		directory.Put(t, key, r.Entry)
	}
}

func (s *Matches) count(r *record, by int64) {
	const indexBytes = 48 // an estimate for the record's key and its place in byKey
	const recordBytes = int64(unsafe.Sizeof(record{})) + indexBytes
	s.matches.Count += by
	s.matches.Bytes += by * (recordBytes + int64(len(r.Module)+len(r.Label)+len(r.lobby)))
	if r.checkpoint != nil {
		s.checkpoints.Count += by
		s.checkpoints.Bytes += by * int64(len(r.checkpoint))
	}
}

// Query returns one match's directory entry (KindGet), or all of the slot's match records so that a
// new leader can take them over (kindList).
func (s *Matches) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "unknown authoritative match query", nil, kind, body, out)
}

//codec:generate reply bare
type getReply struct{ entry directory.Entry }

func (s *Matches) get(q getQuery) (getReply, error) {
	if r, found := s.byKey.Get(string(q.key)); found && !r.closed {
		return getReply{r.Entry}, nil
	}
	return getReply{}, errNotFound
}

//codec:generate reply
type listReply struct{ matches []keyedChange }

func (s *Matches) list(struct{}) (all listReply, _ error) {
	s.byKey.Scan(func(_ string, r *record) bool {
		c := (&change{record: *r}).keyed()
		c.checkpoint = nil
		all.matches = append(all.matches, c)
		return true
	})
	return all, nil
}
