package accountcache

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/packed"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/peer"
)

// defaultBytes is enough for about 600,000 accounts with one login each.
const defaultBytes = 64 << 20

// turnoverPeriod is how long an account should at least stay cached; see Cache.Turnover.
const turnoverPeriod = 10 * time.Minute

// Options configures a Cache or an Invalidator. All fields except BytesMax are required.
type Options struct {
	Host  Host
	Peers peer.Peers
	Clock clock.Clock
	// BytesMax limits the encoded accounts in a Cache. Every slot has an equal share, in which new
	// accounts displace arbitrary others.
	BytesMax int64
}

// Host is the part of host.Host that this package uses.
type Host interface {
	Origin() grid.Origin
	Table() *shard.Table
	MayGrant(shard int) bool
	Leaving() grid.SlotSet
}

// Cache holds the accounts that other nodes have returned to this one.
type Cache struct {
	o      Options
	slots  [grid.Slots]cachedSlot
	leases [shard.ShardsMax]atomic.Pointer[lease] // written under mu

	hits, misses atomic.Uint64
	bytes        atomic.Int64

	mu      sync.Mutex
	pollers map[uint32]*poller // one per connected node; nil after Close
}

var _ call.AccountCache = (*Cache)(nil)

// lease covers a shard for as long as one leader reports all changes to it.
type lease struct {
	leader grid.Origin
	term   uint64
	until  atomic.Int64 // in µs
}

type cachedSlot struct {
	sync.Mutex
	lease   *lease       // the lease under which the rows were read
	moved   uint64       // the slot's latest migration at that time
	barred  int64        // until then, in µs, the slot may be leaving and is not cached
	version uint64       // increases whenever a reply in flight may become outdated
	rows    packed.Table // user id → account
	added   meter.Window // bytes per turnoverPeriod
}

// poller is the sequence of polls on one connection.
type poller struct {
	node uint32
	seen position
}

// NewCache returns a Cache, which polls the nodes that connect from now on.
func NewCache(o Options) *Cache {
	o.BytesMax = cmp.Or(o.BytesMax, defaultBytes)
	c := &Cache{o: o, pollers: map[uint32]*poller{}}
	o.Peers.Watch(c.nodeChanged)
	return c
}

// Close ends the polls.
func (c *Cache) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pollers = nil
}

// lock returns a slot with its lock held, or nil if there is no lease on it.
func (c *Cache) lock(at grid.Slot) *cachedSlot {
	t := c.o.Host.Table()
	if t == nil {
		return nil
	}
	l := c.leases[t.Shard(at)].Load()
	if l == nil {
		return nil
	}
	now := clock.Latest(c.o.Clock)
	if now >= l.until.Load() {
		return nil
	}
	s := &c.slots[at]
	s.Lock()
	if now < s.barred {
		s.Unlock()
		return nil
	}
	if s.lease != l || s.moved != t.Since(at) {
		c.drop(s)
		s.lease = l
		s.moved = t.Since(at)
	}
	return s
}

// drop empties a locked slot, and outdates the replies in flight.
func (c *Cache) drop(s *cachedSlot) {
	c.bytes.Add(-s.rows.Bytes())
	s.rows = packed.Table{}
	s.version++
}

// bar excludes a slot from all leases that end by the given time.
func (c *Cache) bar(at grid.Slot, until int64) {
	s := &c.slots[at]
	s.Lock()
	defer s.Unlock()
	c.drop(s)
	s.barred = max(s.barred, until)
}

// Get implements call.AccountCache.
func (c *Cache) Get(user grid.ID) []byte {
	s := c.lock(grid.SlotOf(user[:]))
	if s == nil {
		return nil
	}
	defer s.Unlock()
	account, found := s.rows.Get(pack.View(user[:]))
	if !found {
		c.misses.Add(1)
		return nil
	}
	c.hits.Add(1)
	return []byte(account)
}

// Version implements call.AccountCache.
func (c *Cache) Version(at grid.Slot) uint64 {
	s := c.lock(at)
	if s == nil {
		return 0
	}
	defer s.Unlock()
	return s.version
}

// Put implements call.AccountCache.
func (c *Cache) Put(version uint64, user grid.ID, account []byte) {
	s := c.lock(grid.SlotOf(user[:]))
	if s == nil {
		return
	}
	defer s.Unlock()
	slotBytesMax := c.o.BytesMax / grid.Slots
	size := int64(len(user) + len(account))
	isOutdated := s.version != version  // invariant I3 in doc.go
	isTooLarge := size > slotBytesMax/2 // it would displace most of the slot's accounts
	if isOutdated || isTooLarge {
		return
	}
	key := string(user[:])
	before := s.rows.Bytes()
	for s.rows.Bytes()+size > slotBytesMax {
		next := s.rows.Seek(key) // user ids are random, so a neighbour is as good as any
		if next == "" {
			next = s.rows.Seek("")
		}
		s.rows.Delete(next[:len(user)])
	}
	s.rows.Set(key, pack.View(account))
	c.bytes.Add(s.rows.Bytes() - before)
	s.added.Advance(c.o.Clock.Micros(), turnoverPeriod)
	s.added.Current += size
}

// Turnover returns how many of the cached bytes were added within one turnoverPeriod, if every slot
// were like the busiest. Any cache fills up in time, but it is too small only if this approaches
// its size. A nil Cache returns 0.
func (c *Cache) Turnover() (bytes int64) {
	if c == nil {
		return 0
	}
	now := c.o.Clock.Micros()
	for i := range c.slots {
		s := &c.slots[i]
		s.Lock()
		s.added.Advance(now, turnoverPeriod)
		added := max(s.added.Current, s.added.Last)
		bytes = max(bytes, min(added, s.rows.Bytes()))
		s.Unlock()
	}
	return bytes * grid.Slots
}

func (c *Cache) nodeChanged(e peer.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &poller{node: e.Node.Node()}
	delete(c.pollers, p.node)
	if e.State == peer.Up && c.pollers != nil {
		c.pollers[p.node] = p
		c.o.Clock.AfterFunc(0, func() { c.poll(p) })
	}
}

// poll keeps polling a node until its connection ends.
func (c *Cache) poll(p *poller) {
	c.mu.Lock()
	connected := c.pollers[p.node] == p
	c.mu.Unlock()
	retry := func() { c.o.Clock.AfterFunc(tick, func() { c.poll(p) }) }
	if !connected {
		return
	}
	sent := c.o.Clock.Micros()
	c.o.Peers.Call(p.node, peer.Accounts, appendPosition(nil, p.seen), func(b []byte, err error) {
		r, err := call.Reply[renewal](b, err)
		if err != nil || len(r.changed)%len(grid.ID{}) != 0 {
			retry()
			return
		}
		c.renew(&r, sent+leaseTime.Microseconds())
		// The next poll confirms the changes, so the accounts must have been dropped by now.
		p.seen = r.at
		c.poll(p)
	})
}

// renew drops the accounts that have changed, and then extends the leases.
func (c *Cache) renew(r *renewal, until int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for user := range slices.Chunk(r.changed, len(grid.ID{})) {
		if grid.ID(user) == grid.AllAccounts {
			c.endLeases(r.at.origin)
			continue
		}
		s := &c.slots[grid.SlotOf(user)]
		s.Lock()
		s.version++
		c.bytes.Add(-int64(len(s.rows.Delete(pack.View(user)))))
		s.Unlock()
	}
	for _, at := range r.leaving {
		c.bar(grid.Slot(at%grid.Slots), until)
	}
	// With an outdated table, a slot that has moved could be cached under its former shard's lease.
	if t := c.o.Host.Table(); t == nil || t.Version < r.table {
		return
	}
	for _, g := range r.grants {
		if int(g.shard) >= len(c.leases) {
			continue
		}
		l := c.leases[g.shard].Load()
		if l == nil || l.leader != r.at.origin || l.term != g.term {
			l = &lease{leader: r.at.origin, term: g.term}
			c.leases[g.shard].Store(l)
		}
		l.until.Store(until)
	}
}

func (c *Cache) endLeases(leader grid.Origin) {
	for i := range c.leases {
		if l := c.leases[i].Load(); l != nil && l.leader == leader {
			c.leases[i].Store(nil)
		}
	}
}

// Metrics adds the cache's metrics to r. A single node has a nil Cache.
func (c *Cache) Metrics(r *metrics.Registry) {
	var hits, misses uint64
	var bytes int64
	if c != nil {
		hits = c.hits.Load()
		misses = c.misses.Load()
		bytes = c.bytes.Load()
	}
	r.Counter("throng_account_cache_hits_total",
		"Lookups of another node's accounts, as in token checks, that needed no message.", hits)
	r.Counter("throng_account_cache_misses_total",
		"Lookups of another node's accounts that were not cached, despite a lease.", misses)
	r.Gauge("throng_account_cache_bytes", "Encoded size of the cached accounts.", bytes)
}
