// Package segment defines immutable files that hold the finished parts of a slot's state, such as
// the closed periods of a leaderboard. A replica's own snapshots and the parts of a moving slot
// refer to segments. Every other encoding of the state has their content. See decision 50.
//
// A segment is a run of blocks, each followed by its CRC-32C in little-endian order. The feature
// that wrote it knows where the blocks are.
//
// A failed read panics with a *ReadError, because a command cannot fail on one replica alone. The
// callers of a state's methods turn that into an error with Catch.
package segment

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// Name is the start of the SHA-256 hash of a segment.
type Name [16]byte

func (n Name) String() string { return hex.EncodeToString(n[:]) }

// Info identifies a segment.
type Info struct {
	Name Name // zero if the segment is in memory
	Size int64
	Made int64 // in Unix seconds
}

// OnDisk reports whether the segment is in a Store.
func (i Info) OnDisk() bool { return i.Name != Name{} }

// File is a segment, which exists as long as it is reachable. It is safe for concurrent use.
type File interface {
	io.ReaderAt
	Info() Info
	// Fail reports that a read failed or returned wrong data, and returns the error for the caller.
	Fail(cause error) error
}

// Store keeps segments on disk. It is safe for concurrent use.
type Store interface {
	Create() (Sink, error)
	// Open returns a segment that a snapshot refers to. It reads nothing.
	Open(Info) File
}

// Sink receives a new segment. If Write or Finish fails, the bytes of all earlier writes can be
// read until Cancel.
type Sink interface {
	io.Writer
	io.ReaderAt
	Finish() (File, error)
	Cancel()
}

// A Job moves finished state into new segments. It changes no reply.
type Job interface {
	// Write needs no lock. It calls pause often, and stops at its first error.
	Write(s Store, pause func() error) error
	// Commit makes the state use the segments. It needs exclusive access to the state.
	Commit()
}

// Extent locates a block, including its checksum.
type Extent struct{ Offset, Size int64 }

const checksumBytes = 4

// DataBytes returns the size of the block's data.
func (e Extent) DataBytes() int { return int(e.Size - checksumBytes) }

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

// ErrChecksum means that a segment does not have the bytes that were written.
var ErrChecksum = errors.New("checksum mismatch")

// Read returns a block's data.
func Read(f File, at Extent) []byte {
	if at.Size < checksumBytes || at.Offset < 0 || at.Size > f.Info().Size-at.Offset {
		Fail(f, fmt.Errorf("no block of %d bytes at offset %d", at.Size, at.Offset))
	}
	b := make([]byte, at.Size)
	if _, err := f.ReadAt(b, at.Offset); err != nil {
		Fail(f, err)
	}
	data := b[:at.DataBytes()]
	if checksum(data) != binary.LittleEndian.Uint32(b[len(data):]) {
		Fail(f, ErrChecksum)
	}
	return data
}

// ReadError means that a segment is missing, damaged or unreadable.
type ReadError struct{ Err error }

func (e *ReadError) Error() string { return e.Err.Error() }

func (e *ReadError) Unwrap() error { return e.Err }

// Fail panics with a *ReadError.
func Fail(f File, cause error) { panic(&ReadError{f.Fail(cause)}) }

// Catch, if deferred, stores the *ReadError of a panic in err. Other panics continue.
func Catch(err *error) {
	switch r := recover().(type) {
	case nil:
	case *ReadError:
		*err = r
	default:
		panic(r)
	}
}

// Sum returns the hash by which a checkpoint names encoded values of a slot. A segment stores the
// sums of its blocks, so a checkpoint that has the blocks need not read them.
func Sum(slot uint16, values []byte) [16]byte {
	h := sha256.New()
	// No msgpack value starts with 0xc1, so no chunk of a whole shard has the same hash.
	h.Write([]byte{0xc1, byte(slot >> 8), byte(slot)})
	h.Write(values)
	return [16]byte(h.Sum(nil))
}
