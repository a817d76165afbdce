package hosted

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// Request names a hosted match, to get its host, to load its snapshot or to close it.
//
//codec:generate request read=.read
type Request struct{ ID grid.ID }

// Host says who hosts a match, and with which settings. It is pushed when it changes, and to a
// session that enters or returns. Keep the host with the highest term, and the settings with the
// highest revision.
//
//codec:generate reply append=appendHost decode=DecodeHost
type Host struct {
	Key string `is:"stream"`
	// the host's session; none while the host has left and all guests are away
	Session grid.SessionID `codec:"nil"`
	Term    uint64         // 1 for the creator, and higher after each change of the host
	// higher after each change of the settings; 0 if the following fields are missing
	Revision uint64 `codec:"omitempty"`
	Open     bool   `codec:"grouped"` // new players may join
	Public   bool   `codec:"grouped"`
	Label    string `codec:"grouped"`
	Limit    int    `codec:"size,grouped"`
}

// StoreRequest replaces the snapshot that the next host can load. Only the host may send it.
//
//codec:generate request read=.read
type StoreRequest struct {
	ID   grid.ID
	Term uint64 `sdk:"required"` // the term in which the caller is the host
	Data []byte `sdk:"required"` // up to 60 KiB, which the server never decodes
}

// Snapshot holds what a host has stored last.
//
//codec:generate reply
type Snapshot struct {
	Data     []byte           // empty if there is no snapshot
	Approved []grid.SessionID // the guests that earlier hosts have approved
}

// ApproveRequest lets a guest become a later host. Only the host or a backend may send it.
//
//codec:generate request read=.read
type ApproveRequest struct {
	ID      grid.ID
	Session grid.SessionID `sdk:"required"`
}

// RemoveRequest takes a player out of a match. Only the host or a backend may send it.
//
//codec:generate request read=.read
type RemoveRequest struct {
	ID      grid.ID
	Session grid.SessionID `sdk:"required"`
}

// command is a request about one match, with its sender.
//
//codec:generate command
type command struct {
	key       []byte
	by        grid.SessionID `codec:"nil"`
	isBackend bool
	target    grid.SessionID `codec:"nil"` // for KindApprove and KindRemove
	term      uint64         // for KindStore
	data      []byte         // for KindStore
}

func newCommand(c *grid.Caller, id grid.ID) command {
	return command{key: match.Key(id), by: c.Session, isBackend: c.Server}
}

func prepare(c *grid.Caller, r Request) (command, error) { return newCommand(c, r.ID), nil }

func prepareRemove(c *grid.Caller, r RemoveRequest) (command, error) {
	cmd := newCommand(c, r.ID)
	cmd.target = r.Session
	return cmd, nil
}

func prepareApprove(c *grid.Caller, r ApproveRequest) (command, error) {
	return prepareRemove(c, RemoveRequest(r))
}

func (g *gateway) prepareStore(c *grid.Caller, r StoreRequest) (command, error) {
	cmd := newCommand(c, r.ID)
	if len(r.Data) > SnapshotBytesMax {
		return cmd, fault.OverLimit("a snapshot of %d bytes: use up to %d",
			len(r.Data), SnapshotBytesMax)
	}
	cmd.term = r.Term
	cmd.data = r.Data
	return cmd, g.admitStore(c.User)
}

// take limits a user's rate on the gateway, so that a refused request never reaches the log.
func (g *gateway) take(buckets *rate.Buckets, limit *rate.Limit, user grid.ID) error {
	if g.Clock == nil {
		return nil
	}
	return buckets.Take(rate.Key(user), limit, g.Clock.Micros()*int64(time.Microsecond))
}

func (g *gateway) admitStore(user grid.ID) error {
	err := g.take(&g.stores, &g.storeLimit, user)
	if err == nil {
		return nil
	}
	e := fault.New(fault.ResourceExhausted,
		"a player may store %d snapshots at once, and then one every %v",
		StoreBurstMax, storeInterval)
	e.Retry = fault.Of(err).Retry
	return e
}

func (s *Matches) getHost(r command) (Host, error) {
	m := s.get(r.key)
	switch {
	case m == nil:
		return Host{}, ErrEnded
	case !r.isBackend && m.seatOf(r.by) == nil:
		return Host{}, grid.ErrOutside
	}
	return m.hostState(), nil
}

// asHost returns a command's match, if its sender is the host.
func (s *Matches) asHost(r *command) (*record, error) {
	m := s.get(r.key)
	switch {
	case m == nil:
		return nil, ErrEnded
	case m.host == 0 || r.by != m.host:
		return nil, ErrNotHost
	}
	return m, nil
}

// asModerator is like asHost, but also accepts a backend.
func (s *Matches) asModerator(r *command) (*record, error) {
	if m := s.get(r.key); m != nil && r.isBackend {
		return m, nil
	}
	return s.asHost(r)
}

var errSnapshots = fault.New(fault.ResourceExhausted,
	"the snapshots in this match's slot may have %d bytes: store a smaller one",
	SnapshotsPerSlotBytesMax)

func (s *Matches) store(_ *grid.Turn, r command) error {
	m, err := s.asHost(&r)
	switch {
	case err != nil:
		return err
	case r.term != m.term: // the request was delayed, and its sender has become the host again
		return ErrNotHost
	case s.snapshotBytes-len(m.snapshot)+len(r.data) > SnapshotsPerSlotBytesMax:
		return errSnapshots
	}
	m = m.clone()
	m.snapshot = r.data
	s.put(m)
	return nil
}

func (s *Matches) load(r command) (Snapshot, error) {
	m, err := s.asHost(&r)
	if err != nil {
		return Snapshot{}, err
	}
	loaded := Snapshot{Data: m.snapshot}
	for _, guest := range m.seats {
		if guest.isApproved && guest.session != m.host {
			loaded.Approved = append(loaded.Approved, guest.session)
		}
	}
	return loaded, nil
}

func (s *Matches) approve(t *grid.Turn, r command) error {
	m, err := s.asModerator(&r)
	if err != nil {
		return err
	}
	m = m.clone()
	target := m.seatOf(r.target)
	if target == nil {
		return nil // the player has just left
	}
	target.isApproved = true
	s.update(t, m)
	return nil
}

// remove dismisses a player. The seat stays taken until the session has left the stream (I2).
func (s *Matches) remove(t *grid.Turn, r command) error {
	m, err := s.asModerator(&r)
	if err != nil {
		return err
	}
	m = m.clone()
	target := m.seatOf(r.target)
	if target == nil || !target.isOnStream() {
		return nil // the player has just left
	}
	target.state = removed
	session.Dismiss(t, target.user, target.session, r.key, session.Ending{Cause: session.Kicked})
	s.update(t, m)
	return nil
}

func (s *Matches) close(t *grid.Turn, r command) error {
	m, err := s.asModerator(&r)
	if err != nil {
		return err
	}
	s.end(t, m, session.Finished)
	return nil
}
