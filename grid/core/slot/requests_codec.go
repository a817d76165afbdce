package slot

import (
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid/pack"
)

// encode writes each client's stored request results to a snapshot. Clients are written in LRU
// order, so that the output does not depend on row indexes or the free list.
func (t *requests) encode(e *pack.Encoder) {
	for o := t.oldest; o != 0 && e.Err() == nil; {
		r := t.at(o - 1)
		e.End(r.append(e.Begin()))
		o = r.next
	}
	t.evicted.encode(e)
}

// append encodes the row as [client id, lowest unanswered seq, last use, [seq, fingerprint, result,
// …]].
func (r *row) append(b []byte) []byte {
	b = pack.AppendArray(b, 4)
	b = pack.AppendBytes(b, r.client[:])
	b = pack.AppendUint(b, r.low)
	b = pack.AppendInt(b, r.used)
	b = pack.AppendArray(b, 3*int(r.count))
	r.each(func(seq uint64, mark uint32, result []byte) {
		b = pack.AppendUint(b, seq)
		b = pack.AppendUint(b, uint64(mark))
		b = pack.AppendBytes(b, result)
	})
	return b
}

// each calls f for every stored result, in execution order.
func (r *row) each(f func(seq uint64, mark uint32, result []byte)) {
	for b := r.kept[r.head:]; len(b) > 0; {
		seq, mark, n, result := kept(b)
		f(seq, mark, result)
		b = b[n:]
	}
}

// decode reads the request table from a snapshot: first the clients with stored results, then the
// buckets of evicted clients. The arguments give the number of each.
func (t *requests) decode(d *pack.Decoder, count, buckets uint64) error {
	if count > RowsMax {
		return fmt.Errorf("%d rows, at most %d", count, RowsMax)
	}
	for i := range count {
		if err := t.decodeRow(d.Next()); err != nil {
			return fmt.Errorf("row %d of %d: %w", i+1, count, err)
		}
	}
	for i := range buckets {
		if err := t.evicted.decodeBucket(d); err != nil {
			return fmt.Errorf("bucket %d of %d of evicted clients: %w", i+1, buckets, err)
		}
	}
	return nil
}

func (t *requests) decodeRow(in *pack.Cursor) error {
	more := in.Fields(4)
	client := in.Bytes()
	r := row{low: in.Uint(), used: in.Int()}
	results := in.Array()
	if in.Err() == nil && (len(client) != len(r.client) || results%3 != 0) {
		return fmt.Errorf("invalid row: client id of %d bytes, %d "+
			"result fields", len(client), results)
	}
	for range results / 3 {
		seq, mark, result := in.Uint(), in.Uint(), in.Bytes()
		if in.Err() != nil {
			return in.Err()
		}
		if mark > math.MaxUint32 || seq < r.low || seq-r.low >= 64 || r.done&(1<<(seq%64)) != 0 {
			return fmt.Errorf("a result for request %d, with %d the lowest unanswered", seq, r.low)
		}
		r.keep(seq, uint32(mark), result)
		t.bytes += len(result)
	}
	if err := in.End(more); err != nil {
		return err
	}
	copy(r.client[:], client)
	if _, twice := t.index[r.client]; twice {
		return fmt.Errorf("client %v appears twice", r.client)
	}
	if t.newest != 0 && t.at(t.newest-1).used > r.used {
		return fmt.Errorf("client %v is out of order", r.client)
	}
	o := t.insert(r.client, r.low, r.used)
	at := t.writable(o)
	at.done, at.kept, at.count = r.done, r.kept, r.count
	return nil
}
