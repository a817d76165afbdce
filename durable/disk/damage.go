package disk

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
)

// Damage converts a Pebble error that indicates corruption into a *CorruptionError, and returns
// other errors unchanged. If the latch holds an earlier disk failure, Damage reports that failure
// instead of err, because the failure is the root cause. For example, an sstable truncated by a
// full disk is not reported as corrupt.
func Damage(dir string, latch *Latch, err error) error {
	if first := latch.Err(); err != nil && first != nil {
		err = first
	}
	var named *CorruptionError
	switch {
	case errors.As(err, &named):
		return named
	case pebble.IsCorruptionError(err), errors.Is(err, record.ErrInvalidChunk),
		errors.Is(err, record.ErrZeroedChunk), errors.Is(err, record.ErrUnexpectedEOF):
		return Corrupt("a file in "+dir, err.Error())
	}
	return err
}

// namedMax is the maximum number of corruption errors that an inspection keeps. Further errors are
// only counted.
const namedMax = 1000

// Damages collects corruption errors during an inspection. The zero value is empty.
type Damages struct {
	Named []error // the first namedMax errors
	Count uint64  // total number of errors
}

// Add records err, unless it is nil.
func (d *Damages) Add(err error) {
	if err == nil {
		return
	}
	if d.Count++; len(d.Named) < namedMax {
		d.Named = append(d.Named, err)
	}
}

// Collect records err and returns nil if err is a *CorruptionError. It returns other errors
// unchanged.
func (d *Damages) Collect(err error) error {
	if _, corrupt := errors.AsType[*CorruptionError](err); !corrupt {
		return err
	}
	d.Add(err)
	return nil
}
