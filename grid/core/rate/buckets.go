package rate

import (
	"net/netip"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/arena"
)

const (
	// RestingMax limits how many token buckets are kept while no connection uses them. Such a
	// bucket is normally kept until it has refilled.
	RestingMax = 1 << 16

	shards = 64
	swept  = 4 // buckets examined for eviction per insertion
)

// Key identifies a bucket: a user id or a network address.
type Key [16]byte

// Network returns the key for a client address. IPv6 addresses share one key per /64, because one
// client usually controls the whole prefix.
func Network(from netip.Addr) Key {
	from = from.Unmap()
	if from.Is6() {
		network, _ := from.Prefix(64)
		from = network.Addr()
	}
	return from.As16()
}

// Bucket is a token bucket shared by several connections and HTTP requests. It is safe for
// concurrent use.
type Bucket struct {
	full    atomic.Int64
	holders int32  // number of unreleased Hold calls; guarded by the shard's mutex
	at      uint32 // index in the shard's arena
}

// Take atomically charges one request to the bucket. See Limit.Take for the results.
func (b *Bucket) Take(l *Limit, now int64) (after, over int64) { return b.Charge(l, now, Whole) }

// Charge is like Take, for a request that may cost less than a token.
func (b *Bucket) Charge(l *Limit, now int64, cost Cost) (after, over int64) {
	for {
		before := b.full.Load()
		after, over = l.Charge(before, now, cost)
		if b.full.CompareAndSwap(before, after) {
			return after, over
		}
	}
}

// Buckets maps keys to buckets. The zero value is ready and safe for concurrent use. A connection
// holds its bucket while it is open, so that its requests need no lock.
type Buckets struct{ shards [shards]shard }

// shard stores its buckets in an arena, so that the garbage collector has no object to mark per
// user. Connections refer to their buckets directly.
type shard struct {
	sync.Mutex
	byKey   map[Key]uint32 // indexes in buckets
	buckets arena.Arena[Bucket]
	resting int // number of buckets that no connection is using
}

// add creates a full bucket and returns its index.
func (s *shard) add(k Key) uint32 {
	at := s.buckets.Add()
	if s.byKey == nil {
		s.byKey = make(map[Key]uint32)
	}
	s.byKey[k], *s.buckets.At(at) = at, Bucket{at: at}
	return at
}

func (s *shard) drop(k Key, b *Bucket) {
	delete(s.byKey, k)
	s.buckets.Free(b.at)
}

func (t *Buckets) shard(k Key) *shard { return &t.shards[(k[7]^k[15])%shards] }

// Hold returns the token bucket for a key. The bucket is not evicted until Release is called.
func (t *Buckets) Hold(k Key, now int64) *Bucket {
	s := t.shard(k)
	s.Lock()
	defer s.Unlock()
	return s.hold(k, now)
}

func (s *shard) hold(k Key, now int64) *Bucket {
	at, found := s.byKey[k]
	if !found {
		s.sweep(now)
		at = s.add(k)
	}
	b := s.buckets.At(at)
	if found && b.holders == 0 {
		s.resting--
	}
	b.holders++
	return b
}

// Release undoes a call to Hold, after which the caller must not use the bucket. An unused bucket
// is dropped only once it has refilled, so that a client cannot reset its limit by reconnecting.
func (t *Buckets) Release(k Key, b *Bucket, now int64) {
	s := t.shard(k)
	s.Lock()
	defer s.Unlock()
	s.release(k, b, now)
}

func (s *shard) release(k Key, b *Bucket, now int64) {
	b.holders--
	switch {
	case b.holders > 0:
	case b.full.Load() <= now:
		s.drop(k, b)
	default:
		s.resting++
		if s.resting > RestingMax/shards {
			s.sweep(now)
		}
	}
}

// Take charges one request to a key's bucket, for callers that have not called Hold. It returns an
// error if the limit is exceeded.
func (t *Buckets) Take(k Key, l *Limit, now int64) error {
	if !l.Bounds() {
		return nil
	}
	s := t.shard(k)
	s.Lock()
	defer s.Unlock()
	b := s.hold(k, now)
	_, over := b.Take(l, now)
	s.release(k, b, now)
	if over == 0 {
		return nil
	}
	e := l.Refusal(over)
	return &e
}

// Refund undoes a successful Take, for a request that was not served.
func (t *Buckets) Refund(k Key, l *Limit) {
	s := t.shard(k)
	s.Lock()
	defer s.Unlock()
	if at, found := s.byKey[k]; found {
		s.buckets.At(at).full.Add(-l.interval)
	}
}

// sweep examines a few random buckets and drops the unused ones that have refilled. If there are
// too many unused buckets, it also drops some that are still refilling.
func (s *shard) sweep(now int64) {
	if s.resting == 0 {
		return
	}
	looked := 0
	for k, at := range s.byKey {
		b := s.buckets.At(at)
		full := b.full.Load() <= now || s.resting > RestingMax/shards
		if b.holders == 0 && full {
			s.drop(k, b)
			s.resting--
		}
		if looked++; looked >= swept && s.resting <= RestingMax/shards {
			return
		}
	}
}
