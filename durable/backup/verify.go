package backup

import (
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/record"
)

// Digests is a function that reads a shard's whole state, as written by Shard.Encode, and returns
// its hash.
type Digests func(io.Reader) (digest uint64, err error)

// Verify reads a whole backup, checking every checksum and value and recomputing all digests.
func Verify(r *Reader, digests Digests) (sum Summary, err error) {
	return walk(r, visitor{
		shard: func(_ Part, data io.Reader) (uint64, error) { return digests(data) },
		rows: func() (rows, digest uint64, err error) {
			return r.ReadRows(func(*record.Table) error { return nil },
				func(*record.Table, *record.Row) error { return nil })
		},
		secret: func(Secret) error { return nil },
	})
}

// visitor holds one callback for each kind of data in a backup file.
type visitor struct {
	node   func(*Node) error // may be nil
	shard  func(Part, io.Reader) (digest uint64, err error)
	rows   func() (rows, digest uint64, err error)
	secret func(Secret) error
}

// walk passes each part of a backup to the visitor, which computes the part's digest. It fails if a
// computed digest differs from the one stored in the file.
func walk(r *Reader, v visitor) (sum Summary, err error) {
	for {
		err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err == nil {
			err = v.part(r, &sum)
		}
		if err != nil {
			return sum, err
		}
	}
	sum.Made, sum.Parts, sum.Bytes = r.Made(), r.Parts(), r.Bytes()
	return sum, nil
}

// part passes the current part of the backup to the matching callback. It then compares the
// callback's digest and row count with the stored values.
func (v *visitor) part(r *Reader, sum *Summary) (err error) {
	var rows, digest uint64
	at := r.Part()
	switch at.Kind {
	case KindNode:
		if sum.Node, err = r.Node(); err == nil && v.node != nil {
			err = v.node(&sum.Node)
		}
	case KindShard:
		digest, err = v.shard(at, r)
	case KindRecords:
		rows, digest, err = v.rows()
	case KindKeys:
		var secrets []Secret
		secrets, err = r.Secrets()
		for i := 0; i < len(secrets) && err == nil; i++ {
			err = v.secret(secrets[i])
		}
	}
	if corrupt, ok := errors.AsType[*CorruptionError](err); ok {
		detail := fmt.Sprintf("%s (in part %q)", corrupt.Detail, at.Name())
		return &CorruptionError{corrupt.File, detail}
	}
	if err != nil {
		return fmt.Errorf("backup part %q: %w", at.Name(), err)
	}
	if _, err := io.Copy(io.Discard, r); err != nil {
		return err
	}
	if said := r.Part(); said.Digest != digest || said.Rows != rows {
		return r.corrupt("%s has the digest %016x and %d rows, it should have %016x and %d",
			at.Name(), digest, rows, said.Digest, said.Rows)
	}
	return nil
}
