package slot

import (
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

const (
	// bucketsPerLife sets the granularity with which evicted clients expire. A lookup searches
	// every bucket.
	bucketsPerLife = 10
	// evictedBytes is the approximate memory use of one evicted client.
	evictedBytes = 32
)

// evicted remembers the clients whose stored results were dropped early because the request table
// was full. For each, it stores a hash of the client id and the highest sequence number that may
// have been executed. The slot can then reject a retry, though it cannot return the original
// result. A hash collision may reject a new write, but never makes a write run twice.
type evicted struct {
	buckets []bucket // in order of expiry
	count   int      // total number of entries
}

// bucket holds the evicted clients that expire at the same time.
type bucket struct {
	expiry  int64     // logical time in microseconds
	highest numberMap // sequence numbers, by the hash of the client id
}

// add records a client whose row is being evicted, for at least life microseconds after its last
// use. Rows must be added in order of their last use.
func (v *evicted) add(r *row, life int64) {
	highest := max(r.low, 1) - 1
	r.each(func(seq uint64, _ uint32, _ []byte) { highest = max(highest, seq) })
	span := life / bucketsPerLife
	expiry := r.used - r.used%span + span + life
	if n := len(v.buckets); n == 0 || v.buckets[n-1].expiry < expiry {
		v.buckets = append(v.buckets, bucket{expiry, newNumberMap()})
	}
	newest, hash := v.buckets[len(v.buckets)-1].highest, xxhash.Sum64(r.client[:])
	if was, found := newest.Set(hash, highest); !found {
		v.count++
	} else if was > highest {
		newest.Set(hash, was)
	}
}

// highest returns the highest sequence number that may have been executed for a client before its
// row was evicted, or 0 if there is none.
func (v *evicted) highest(client *grid.ID) (seq uint64) {
	if v.count == 0 {
		return 0
	}
	hash := xxhash.Sum64(client[:])
	for _, b := range v.buckets {
		n, _ := b.highest.Get(hash)
		seq = max(seq, n)
	}
	return seq
}

// expire drops the buckets that have expired at the given logical time.
func (v *evicted) expire(stamp int64) {
	for len(v.buckets) > 0 && v.buckets[0].expiry <= stamp {
		v.count -= v.buckets[0].highest.Len()
		v.buckets = slices.Delete(v.buckets, 0, 1)
	}
}

// clone returns a read-only copy that later changes do not affect.
func (v *evicted) clone() evicted {
	c := evicted{count: v.count}
	for _, b := range v.buckets {
		c.buckets = append(c.buckets, bucket{b.expiry, copyNumberMap(b.highest)})
	}
	return c
}

// encode writes each bucket to a snapshot: [expiry, count], then [hash, sequence number] for each
// client.
func (v *evicted) encode(e *pack.Encoder) {
	for _, b := range v.buckets {
		head := pack.AppendInt(pack.AppendArray(e.Begin(), 2), b.expiry)
		e.End(pack.AppendUint(head, uint64(b.highest.Len())))
		b.highest.Scan(func(hash, seq uint64) bool {
			e.End(pack.AppendUint(pack.AppendUint(pack.AppendArray(e.Begin(), 2), hash), seq))
			return e.Err() == nil
		})
	}
}

// decodeBucket reads one bucket written by encode, and appends it to v.
func (v *evicted) decodeBucket(d *pack.Decoder) error {
	in := d.Next()
	more := in.Fields(2)
	b, count := bucket{in.Int(), newNumberMap()}, in.Uint()
	switch err, n := in.End(more), len(v.buckets); {
	case err != nil:
		return err
	case count == 0 || count > uint64(ClientsMax-v.count):
		return fmt.Errorf("%d clients after %d, want 1 to %d in all", count, v.count, ClientsMax)
	case n > 0 && v.buckets[n-1].expiry >= b.expiry:
		return fmt.Errorf("expiry %d is out of order", b.expiry)
	}
	var last uint64
	for i := range count {
		in = d.Next()
		more = in.Fields(2)
		hash, seq := in.Uint(), in.Uint()
		if err := in.End(more); err != nil {
			return err
		}
		if i > 0 && hash <= last {
			return fmt.Errorf("client %d of %d is out of order", i+1, count)
		}
		b.highest.Load(hash, seq)
		last = hash
	}
	v.buckets, v.count = append(v.buckets, b), v.count+int(count)
	return nil
}
