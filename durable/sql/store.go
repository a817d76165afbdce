package sql

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/striped"
	"github.com/thronggrid/throng/grid/record"
)

// Options configures a Store. URL, Tables, Clock and Random are required.
type Options struct {
	URL    string // postgres://user:password@host:port/database?…
	Tables []*record.Table
	Clock  clock.Clock
	Random func(n int64) int64 // returns a random number in [0, n)
	Reads  bool                // open for reading only, and skip the ownership check
	Logger *slog.Logger        // nil disables logging
	Cores  int                 // the node's CPU cores; optional

	// AllowStandby permits connecting to a standby or a read-only database. Store.Status works on
	// such a connection.
	AllowStandby bool

	// Admits reports whether transactions may begin and be acknowledged on a server, given its
	// Server.ID. It must be quick. If it is nil, the store uses any server that accepts writes.
	Admits func(server string) bool
	// CheckWrite, if set, returns an error while Store.Update must be refused. It must be quick.
	CheckWrite func() error

	// LookUp returns the addresses of a host name. If it is nil, the system's resolver is used.
	LookUp func(ctx context.Context, name string) ([]string, error)
}

// Store is a record.Store. It is safe for concurrent use.
type Store struct {
	options  Options
	pool     *pool
	expected grid.ID                 // required database ID; set by Expect before SetOwner
	id       atomic.Pointer[grid.ID] // the database's ID; nil until it has been read
	takes    atomic.Bool             // replace the cluster that now owns the database
	owner    atomic.Pointer[grid.ID] // this cluster's ID; nil before SetOwner
	level    atomic.Uint64           // target feature level of the tables

	migrating chan struct{} // lock for migrations
	stored    atomic.Pointer[shapes]
	away      atomic.Bool // the last transaction found the database unavailable
	noCopy    atomic.Bool // the database rejects our COPY statements
	rounds    *striped.Set[rounds]
	recent    recentCommits
	upgraded  sync.Map // the set of owners whose shared rows get written; see tx.useWritten

	refusals  chan struct{} // see Refusals
	waitUntil atomic.Int64  // see noteRefusal; 0 if nothing was refused since the last heartbeat

	running   context.Context // cancelled by Close
	stop      context.CancelFunc
	nextSweep atomic.Int64 // next cleanup of throng_commits, in Unix µs

	nextFenceLog atomic.Int64 // in Unix µs
}

// shapes holds the layouts of all tables at a feature level.
type shapes struct {
	level uint64
	of    map[*record.Table]*shape

	openings [3][]string // by isolation
}

var _ record.Store = (*Store)(nil)

// Open returns a Store without connecting. Transactions fail until the database is reachable and
// SetOwner has been called.
func Open(ctx context.Context, o Options) (*Store, error) {
	if o.Clock == nil || o.Random == nil {
		return nil, errors.New("open a database: Clock and Random must be set")
	}
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	s := &Store{options: o, migrating: make(chan struct{}, 1), refusals: make(chan struct{}, 1)}
	s.recent.last = make(map[[16]byte]Commit)
	s.level.Store(1)
	for _, t := range o.Tables {
		if err := t.Check(); err != nil {
			return nil, err
		}
	}
	var err error
	if s.pool, err = openPool(ctx, &o); err != nil {
		return nil, err
	}
	s.rounds = s.newRounds()
	s.running, s.stop = context.WithCancel(context.WithoutCancel(ctx))
	return s, nil
}

// SetOwner sets the cluster that uses the store. A database belongs to one cluster.
func (s *Store) SetOwner(cluster grid.ID) { s.owner.Store(&cluster) }

// TakeOver is like SetOwner, but the given cluster becomes the database's owner even if another
// cluster owns it now.
func (s *Store) TakeOver(cluster grid.ID) {
	s.takes.Store(true)
	s.SetOwner(cluster)
}

// Expect makes the store reject any database whose ID is not id. A zero ID accepts any database.
func (s *Store) Expect(id grid.ID) { s.expected = id }

// expectedID returns the ID that the database must have, or zero.
func (s *Store) expectedID() grid.ID { return cmp.Or(s.expected, s.ID()) }

// ID returns the database's random ID, or zero until the store has connected and read it.
func (s *Store) ID() grid.ID {
	if id := s.id.Load(); id != nil {
		return *id
	}
	return grid.ID{}
}

// Close waits for all connections to be released and closes them.
func (s *Store) Close() {
	s.stop()
	s.pool.conns.Close()
}

// View implements record.Store.
func (s *Store) View(ctx context.Context, f func(record.Reader) error) error {
	return s.run(ctx, nil, func(x *tx) error { return f(x) })
}

// Update implements record.Store.
func (s *Store) Update(ctx context.Context, f func(record.Tx) error) error {
	if s.options.CheckWrite != nil {
		if err := s.options.CheckWrite(); err != nil {
			return err
		}
	}
	return s.run(ctx, new(needs), func(x *tx) error { return f(x) })
}
