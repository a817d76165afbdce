package rate

import (
	"encoding/binary"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// keyNumber returns the nth test key. All multiples of 256 fall in the same shard of Buckets.
func keyNumber(n int) (k Key) {
	binary.BigEndian.PutUint64(k[:], uint64(n))
	return k
}

func (t *Buckets) len() (all, resting int) {
	for i := range t.shards {
		all += len(t.shards[i].byKey)
		resting += t.shards[i].resting
	}
	return all, resting
}

// Calls to Hold with the same key share one bucket. After the last Release, the bucket is kept until it has refilled.
func TestHoldersShareABucket(t *testing.T) {
	var all Buckets
	r := perSecond(1000, 3)
	id, now := keyNumber(1), int64(1)
	a, b := all.Hold(id, now), all.Hold(id, now)
	for i, u := range []*Bucket{a, b, a, b} {
		if _, over := u.Take(&r, now); (over == 0) != (i < 3) {
			t.Fatalf("request %d of a burst of 3 is over by %d", i, over)
		}
	}
	all.Release(id, a, now)
	all.Release(id, b, now)
	if n, resting := all.len(); n != 1 || resting != 1 {
		t.Fatalf("%d buckets, %d resting: who has an empty bucket is to be remembered", n, resting)
	}
	c := all.Hold(id, now)
	if _, over := c.Take(&r, now); over == 0 {
		t.Error("who comes again has a full bucket")
	}
	if n, resting := all.len(); n != 1 || resting != 0 {
		t.Fatalf("%d buckets, %d resting", n, resting)
	}
	all.Release(id, c, c.full.Load())
	if n, resting := all.len(); n != 0 || resting != 0 {
		t.Errorf("%d buckets, %d resting: who has a full bucket is to be forgotten", n, resting)
	}
}

// Unused buckets are evicted as new buckets are created, so their number stays bounded.
func TestBucketsAreBounded(t *testing.T) {
	var all Buckets
	const later = int64(1e9)
	for i := range 4 * RestingMax {
		id := keyNumber(i << 8) // puts all keys in the same shard
		u := all.Hold(id, 1)
		u.full.Store(later)
		all.Release(id, u, 1)
		if n, resting := all.len(); n != resting || n > RestingMax/shards {
			t.Fatalf("%d buckets, %d resting", n, resting)
		}
	}
	stays := all.Hold(keyNumber(7<<40), 1)
	for i := range 10_000 {
		id := keyNumber(i<<8 + 1<<50)
		all.Release(id, all.Hold(id, later), later)
	}
	if n, resting := all.len(); n != 1 || resting != 0 || all.Hold(keyNumber(7<<40), later) != stays {
		t.Errorf("%d buckets, %d resting, all but one of which could be forgotten", n, resting)
	}
}

// Concurrent goroutines cannot take more tokens than the bucket contains.
func TestBucketIsTakenFromAtOnce(t *testing.T) {
	var u Bucket
	var wg sync.WaitGroup
	var mu sync.Mutex
	admitted := 0
	r := perSecond(1, 1000)
	for range 4 {
		wg.Go(func() {
			mine := 0
			for range 1000 {
				if _, over := u.Take(&r, 1); over == 0 {
					mine++
				}
			}
			mu.Lock()
			admitted += mine
			mu.Unlock()
		})
	}
	wg.Wait()
	if admitted != 1000 {
		t.Errorf("%d of a burst of 1000", admitted)
	}
}

// A user's requests are charged to the same bucket whether or not they come over a connection.
func TestTakeWithoutHolding(t *testing.T) {
	var all Buckets
	r := perSecond(1000, 3)
	id, now := keyNumber(1), int64(1)
	b := all.Hold(id, now)
	b.Take(&r, now)
	for i := range 4 {
		err := all.Take(id, &r, now)
		if i < 2 && err != nil || i >= 2 && (fault.CodeOf(err) != fault.ResourceExhausted ||
			fault.Of(err).Retry < time.Millisecond) {
			t.Errorf("request %d after one of a burst of 3: %v", i, err)
		}
	}
	if _, over := b.Take(&r, now); over == 0 {
		t.Error("what was taken without the bucket is still in it")
	}
	all.Release(id, b, now+int64(time.Hour))
	if n, resting := all.len(); n != 0 || resting != 0 {
		t.Errorf("%d buckets, %d resting", n, resting)
	}
	var none Limit
	if err := all.Take(id, &none, now); err != nil {
		t.Error(err)
	}
}

// Buckets are not heap objects, and a new key gets a full bucket of its own even where the memory is reused.
func TestBucketsShareMemory(t *testing.T) {
	objects := func() int {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int(m.HeapObjects)
	}
	const users = 100_000
	all, held := new(Buckets), make([]*Bucket, users)
	before := objects()
	for i := range held {
		held[i] = all.Hold(keyNumber(i), 1)
		held[i].full.Store(int64(i))
	}
	if n := objects() - before; n > users/50 {
		t.Errorf("%d heap objects for %d users", n, users)
	}
	i := 0
	allocs := testing.AllocsPerRun(users/2-1, func() {
		all.Release(keyNumber(i), held[i], users)
		if held[i] = all.Hold(keyNumber(i+1<<40), users); held[i].full.Swap(int64(i)) != 0 {
			t.Fatal("a new bucket is not full")
		}
		i += 2
	})
	if allocs != 0 {
		t.Errorf("replacing a user allocates %v times", allocs)
	}
	for i, b := range held {
		if b.full.Load() != int64(i) || b.holders != 1 {
			t.Fatalf("user %d has the bucket of user %d, with %d holders", i, b.full.Load(), b.holders)
		}
	}
}
