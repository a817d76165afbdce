package backup

import (
	"io"

	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/record"
)

// Shard is a point-in-time copy of a shard. It is not safe for concurrent use.
type Shard struct {
	Term, Index uint64 // log position of the copy
	// Encode writes the shard's state in the snapshot format of package shard, and returns its
	// digest.
	Encode func(io.Writer) (digest uint64, err error)
}

// Source is the input of a backup. All its data must be from one point in time.
type Source struct {
	Made    int64 // when the state was captured, in Unix µs
	Node    Node
	Shards  []Shard // indexed by shard number
	Records record.Reader
	Tables  []*record.Table // sorted by name
	Secrets []Secret        // key files to include in the backup, if any
	Pause   func() error    // if set, called after each page of rows; an error aborts
}

// Summary describes the contents of a backup.
type Summary struct {
	Made  int64 // when the state was captured, in Unix µs
	Node  Node
	Parts []Part
	Bytes uint64 // file size
	// Gaps lists the periods that are missing because their files were damaged. Only a caller that
	// decodes the shards can set it.
	Gaps []closed.Gap
}

// Write writes s to w as a backup file. After writing each shard, it clears the shard's Encode
// function, so that the shard's memory can be freed.
func Write(w io.Writer, s *Source) (Summary, error) {
	to, err := WriteShards(w, s)
	if err != nil {
		return Summary{}, err
	}
	return to.Finish(s)
}

// WriteShards is the first half of Write. It ends with the last shard.
func WriteShards(w io.Writer, s *Source) (*Writer, error) {
	to, err := NewWriter(w, s.Made)
	if err == nil {
		err = to.writeSmall(KindNode, s.Node.Encode())
	}
	for i := 0; i < len(s.Shards) && err == nil; i++ {
		err = to.writeShard(uint64(i), &s.Shards[i])
		s.Shards[i].Encode = nil
	}
	return to, err
}

// Finish is the second half of Write. It begins with the record tables.
func (w *Writer) Finish(s *Source) (sum Summary, err error) {
	if err := w.writeRows(s); err != nil {
		return sum, err
	}
	if len(s.Secrets) > 0 {
		if err := w.writeSmall(KindKeys, encodeSecrets(s.Secrets)); err != nil {
			return sum, err
		}
	}
	parts, err := w.Close()
	return Summary{Made: s.Made, Node: s.Node, Parts: parts, Bytes: w.Bytes()}, err
}

func (w *Writer) writeShard(number uint64, s *Shard) error {
	err := w.Begin(Part{Kind: KindShard, Shard: number, Term: s.Term, Index: s.Index})
	if err != nil {
		return err
	}
	digest, err := s.Encode(w)
	if err != nil {
		return err
	}
	return w.End(0, digest)
}
