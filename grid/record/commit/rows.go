package commit

import (
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// period is the resolution, in microseconds, at which a client's last write is recorded.
const period = int64(10 * time.Minute / time.Microsecond)

// lastingPeriods is added to the period of a write whose request id is Lasting, so that its row
// expires that much later.
const lastingPeriods = uint64(int64(grid.LastingTime/time.Microsecond) / period)

// expiresMax is how many expired clients are deleted each time a client makes its first write in a
// 10-minute period.
const expiresMax = 2

// Outcomes stores the results of each client's recent writes, for answering retries.
var Outcomes = &record.Table{
	Name: "client_outcomes",
	Key:  []record.Column{{Name: "client_id", Type: record.TypeUUID}},
}

// Periods indexes clients by the 10-minute period of their last write, so that expired clients can
// be found and deleted.
var Periods = &record.Table{
	Name: "client_periods",
	Key: []record.Column{
		{Name: "period", Type: record.TypeUint}, {Name: "client_id", Type: record.TypeUUID},
	},
	Owners: [][]string{{"client_id"}},
}

// Tables lists the tables that this package needs in the store.
var Tables = []*record.Table{Outcomes, Periods}

// row holds the results of one client's writes that the client may still retry.
type row struct {
	client  grid.ID
	low     uint64
	period  uint64 // 10-minute period of the last write; 0 for a new client
	kept    []outcome
	changed bool
	life    grid.Life
}

// outcome is the result of one write. A result loaded from the table is in outcome.stored, and a
// result from the current batch is in group.out[from:to].
type outcome struct {
	seq      uint64
	mark     uint32
	stored   []byte
	from, to int
}

// rows holds the stored write results of all clients in a batch.
type rows struct {
	all  []row
	of   []int // each request's index in rows.all, or -1 if it has no request id
	at   map[grid.ID]int
	keys [][]record.Value
	doc  []byte

	renewed int // clients that have made their first write of this period
}

// begin collects the distinct clients of the requests.
func (t *rows) begin(requests []*request) {
	clear(t.all)
	clear(t.at)
	t.all, t.of, t.keys = t.all[:0], t.of[:0], t.keys[:0]
	if t.at == nil {
		t.at = make(map[grid.ID]int)
	}
	for _, r := range requests {
		id := &r.id
		if id.Seq == 0 {
			t.of = append(t.of, -1)
			continue
		}
		at, known := t.at[id.Client]
		if !known {
			at = len(t.all)
			t.at[id.Client] = at
			t.all = append(t.all, row{client: id.Client, life: id.Life})
			t.keys = append(t.keys, []record.Value{record.UUID(id.Client)})
		}
		t.of = append(t.of, at)
	}
}

// load reads the stored write results of every client in the batch.
func (t *rows) load(tx record.Tx) error {
	if len(t.all) == 0 {
		return nil
	}
	stored, err := tx.GetMany(Outcomes, t.keys...)
	if err != nil {
		return err
	}
	for i, from := range stored {
		if from == nil {
			continue
		}
		if err := t.all[i].decode(from.Doc); err != nil {
			return fault.New(fault.Internal, "the outcomes of the client %v: %v",
				t.all[i].client, err)
		}
	}
	return nil
}

// admit checks whether write i of the batch is a retry, and if so returns its stored result. If it
// returns neither a result nor an error, the write is new and should execute. The out argument
// holds the batch's results so far.
func (t *rows) admit(i int, q *request, out []byte) ([]byte, error) {
	if t.of[i] < 0 {
		return nil, nil
	}
	r, id, kind := &t.all[t.of[i]], &q.id, q.op.Kind
	if id.Low > r.low {
		r.forget(id.Low)
	}
	if id.Seq < r.low {
		return nil, grid.ErrForgotten
	}
	for j := range r.kept {
		o := &r.kept[j]
		if o.seq != id.Seq {
			continue
		}
		prior := o.bytes(out)
		switch {
		case o.mark != markOf(id, kind):
			return nil, grid.ErrReused
		case len(prior) == 0:
			return nil, grid.ErrDropped
		}
		return prior, nil
	}
	return nil, nil
}

// markOf returns a fingerprint for detecting a different request that reuses a request id.
func markOf(id *grid.RequestID, kind grid.Kind) uint32 { return id.Mark ^ uint32(kind) }

// forget drops the stored results of writes numbered below low, because the client will not retry
// those writes.
func (r *row) forget(low uint64) {
	r.low = low
	r.kept = slices.DeleteFunc(r.kept, func(o outcome) bool { return o.seq < low })
}

// keep saves the result of write i of the batch, for answering retries. The result is in
// group.out[from:to].
func (t *rows) keep(r *request, i, from, to int) {
	if t.of[i] < 0 {
		return
	}
	if to-from > OutcomeBytesMax {
		to = from
	}
	row := &t.all[t.of[i]]
	row.changed = true
	row.kept = append(row.kept,
		outcome{seq: r.id.Seq, mark: markOf(&r.id, r.op.Kind), from: from, to: to})
}

func (o *outcome) bytes(out []byte) []byte {
	if o.to > 0 {
		return out[o.from:o.to]
	}
	return o.stored
}

// store saves the clients' new write results in the Outcomes table. The out argument holds the
// batch's encoded results.
func (t *rows) store(tx record.Tx, now int64, out []byte) error {
	t.renewed = 0
	for i := range t.all {
		r := &t.all[i]
		if !r.changed {
			continue
		}
		key := t.keys[i]
		current := uint64(now / period)
		switch r.life {
		case grid.Lasting:
			current += lastingPeriods
		case grid.OfStep:
			current += stepPeriods
		}
		if r.period != current {
			t.renewed++
			if r.period != 0 {
				err := tx.Delete(Periods, record.Uint(r.period), key[0])
				if err != nil {
					return err
				}
			}
			r.period = current
			err := tx.Put(Periods, &record.Row{Key: []record.Value{record.Uint(current), key[0]}})
			if err != nil {
				return err
			}
		}
		t.doc = r.append(t.doc[:0], out)
		if err := tx.Put(Outcomes, &record.Row{Key: key, Doc: t.doc}); err != nil {
			return err
		}
	}
	return nil
}

// append encodes the stored results of a client's writes as a msgpack map: "low" is the client's
// lowest unanswered sequence number, "period" is the 10-minute period of its last write, and
// "outcomes" lists [sequence number, request fingerprint, result] for each write. The out argument
// holds the results of the current batch of writes.
func (r *row) append(b, out []byte) []byte {
	b = pack.AppendMap(b, 3)
	b = pack.AppendUint(pack.AppendString(b, "low"), r.low)
	b = pack.AppendUint(pack.AppendString(b, "period"), r.period)
	b = pack.AppendArray(pack.AppendString(b, "outcomes"), len(r.kept))
	for i := range r.kept {
		o := &r.kept[i]
		b = pack.AppendUint(pack.AppendArray(b, 3), o.seq)
		b = pack.AppendBytes(pack.AppendUint(b, uint64(o.mark)), o.bytes(out))
	}
	return b
}

// decode reads a client's stored write results from doc, skipping unknown fields. The results alias
// doc.
func (r *row) decode(doc []byte) error {
	in := pack.NewCursor(doc)
	for range in.Map() {
		switch string(in.String()) {
		case "low":
			r.low = in.Uint()
		case "period":
			r.period = in.Uint()
		case "outcomes":
			n := in.Array()
			if n > grid.RequestsMax {
				return fault.New(fault.Internal, "%d outcomes: at most %d", n, grid.RequestsMax)
			}
			r.kept = make([]outcome, 0, n+1)
			for range n {
				more := in.Fields(3)
				o := outcome{seq: in.Uint(), mark: uint32(min(in.Uint(), math.MaxUint32))}
				o.stored = in.Bytes()
				_ = in.End(more)
				r.kept = append(r.kept, o)
			}
		default:
			in.Skip()
		}
	}
	return in.Done()
}
