package checkpoint

import (
	"context"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// The record tables that hold checkpoints. The package comment describes each table.
var (
	lastTable = &record.Table{Name: "checkpoint", Bulk: true,
		Key: []record.Column{{Name: "one", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "run", Type: record.TypeUUID},
			{Name: "number", Type: record.TypeUint}, {Name: "made", Type: record.TypeUint}}}
	pagesTable = &record.Table{Name: "checkpoint_pages", Bulk: true, Key: []record.Column{
		{Name: "number", Type: record.TypeUint}, {Name: "shard", Type: record.TypeUint},
		{Name: "page", Type: record.TypeUint}}}
	chunksTable = &record.Table{Name: "checkpoint_chunks", Bulk: true,
		Key: []record.Column{{Name: "sum", Type: record.TypeUUID}}}
	looseTable = &record.Table{Name: "checkpoint_loose", Bulk: true, Key: []record.Column{
		{Name: "number", Type: record.TypeUint}, {Name: "batch", Type: record.TypeUint}}}
)

// Tables returns the record tables in which checkpoints are stored.
func Tables() []*record.Table {
	return []*record.Table{lastTable, pagesTable, chunksTable, looseTable}
}

// A sum identifies a chunk of a shard's snapshot. It is the first 16 bytes of the chunk's SHA-256
// hash.
type sum = grid.ID

// last holds the stored metadata of the latest checkpoint.
type last struct {
	run    grid.ID // ID of the Saver that may write checkpoints
	number uint64  // the checkpoint's number, or 0 if none has been written
	made   int64   // when the state was captured, in Unix µs
	node   backup.Node
	shards []shardInfo // set only in the shard format

	// These fields are set only in the slot format.
	level uint64 // the cluster's feature level
	bytes int64  // size of the state
	roots sum    // hash of the list of slots
}

// bySlot reports whether the checkpoint has the slot format.
func (l *last) bySlot() bool { return l.level > 0 }

// shardInfo is a checkpoint's metadata for one shard.
type shardInfo struct {
	term, index, digest  uint64 // Raft position and state hash of the shard's snapshot
	pages, chunks, bytes uint64
}

// bytesField is the name of the document field that holds binary data.
const bytesField = "data"

// wrap encodes b as the msgpack map {"data": b}, because a row's document must be a map.
func wrap(b []byte) []byte {
	doc := make([]byte, 0, len(b)+16)
	return pack.AppendBytes(pack.AppendString(pack.AppendMap(doc, 1), bytesField), b)
}

// unwrap returns the bytes stored in a document's single "data" field.
func unwrap(doc []byte) ([]byte, error) {
	in := pack.NewCursor(doc)
	if in.Map() != 1 || string(in.String()) != bytesField {
		return nil, errors.Join(in.Err(), errors.New("the document has no data field"))
	}
	b := in.Bytes()
	return b, in.Done()
}

// encode returns [node, shards] in the shard format, and [node, level, bytes, roots] in the slot
// format. Older releases fail to decode the latter, and so cannot mistake it for an empty state.
func (l *last) encode() []byte {
	if l.bySlot() {
		b := pack.AppendUint(pack.AppendBytes(pack.AppendArray(nil, 4), l.node.Encode()), l.level)
		return pack.AppendBytes(pack.AppendInt(b, l.bytes), l.roots[:])
	}
	b := pack.AppendBytes(pack.AppendArray(nil, 2), l.node.Encode())
	b = pack.AppendArray(b, len(l.shards))
	for _, s := range l.shards {
		b = pack.AppendArray(b, 6)
		for _, n := range [...]uint64{s.term, s.index, s.digest, s.pages, s.chunks, s.bytes} {
			b = pack.AppendUint(b, n)
		}
	}
	return b
}

func (l *last) row() *record.Row {
	b := l.encode()
	return &record.Row{Key: []record.Value{record.Uint(1)}, Columns: []record.Value{
		record.UUID(l.run), record.Uint(l.number), record.Uint(uint64(l.made))}, Doc: wrap(b)}
}

// load reads the metadata of the latest checkpoint.
func load(r record.Reader) (*last, error) {
	row, err := r.Get(lastTable, record.Uint(1))
	if err != nil || row == nil {
		return &last{}, err
	}
	l := &last{run: row.Columns[0].UUID(), number: row.Columns[1].Uint(),
		made: int64(row.Columns[2].Uint())}
	b, err := unwrap(row.Doc)
	if err == nil {
		err = l.decode(b)
	}
	if err != nil {
		return nil, fmt.Errorf("the last checkpoint: %w", err)
	}
	return l, nil
}

func (l *last) decode(b []byte) error {
	in := pack.NewCursor(b)
	more := in.Fields(2)
	node := in.Bytes()
	if more >= 2 {
		l.level, l.bytes = in.Uint(), in.Int()
		copy(l.roots[:], in.Bytes())
		return errors.Join(in.End(more-2), in.Done(), l.node.Decode(node))
	}
	for range in.Array() {
		more := in.Fields(6)
		s := shardInfo{in.Uint(), in.Uint(), in.Uint(), in.Uint(), in.Uint(), in.Uint()}
		if err := in.End(more); err != nil {
			return err
		}
		l.shards = append(l.shards, s)
	}
	if err := errors.Join(in.End(more), in.Done()); err != nil {
		return err
	}
	if l.number == 0 {
		return nil
	}
	return l.node.Decode(node)
}

// sums reads the ordered chunk hashes of one shard of the checkpoint.
func (l *last) sums(ctx context.Context, store record.Store, shard int) (all []sum, err error) {
	for page := range l.shards[shard].pages {
		before := all
		err := store.View(ctx, func(r record.Reader) error {
			row, err := r.Get(pagesTable,
				record.Uint(l.number), record.Uint(uint64(shard)), record.Uint(page))
			if err != nil {
				return err
			}
			if row == nil {
				return fmt.Errorf("page %d of shard %d is missing", page, shard)
			}
			all, err = appendSums(before, row)
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("read checkpoint %d: %w", l.number, err)
		}
	}
	return all, nil
}

func appendSums(all []sum, row *record.Row) ([]sum, error) {
	b, err := unwrap(row.Doc)
	if err != nil {
		return all, err
	}
	return splitSums(all, b)
}

// splitSums appends the hashes that joinSums concatenated.
func splitSums(all []sum, b []byte) (_ []sum, err error) {
	if len(b)%len(sum{}) != 0 {
		err = errors.New("truncated chunk hash")
	}
	for ; err == nil && len(b) > 0; b = b[len(sum{}):] {
		all = append(all, sum(b[:len(sum{})]))
	}
	return all, err
}

func joinSums(sums []sum) []byte {
	b := make([]byte, 0, len(sums)*len(sum{}))
	for _, s := range sums {
		b = append(b, s[:]...)
	}
	return b
}

func chunkKeys(sums []sum) (keys [][]record.Value) {
	for _, k := range sums {
		keys = append(keys, []record.Value{record.UUID(k)})
	}
	return keys
}
