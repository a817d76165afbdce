package checkpoint

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/zstd"
)

const (
	// Chunk boundaries depend on the content. A chunk ends after a msgpack value whose hash is
	// divisible by chunkValues, or when the chunk reaches chunkBytesTarget. A chunk thus holds
	// about chunkValues values. A typical value, one leaderboard record, has about 45 bytes.
	chunkValues      = 32
	chunkBytesTarget = 32 << 10
	// windowBytes is the zstd window size, which limits the memory needed for decompression.
	windowBytes = 1 << 20
)

func sumOf(chunk []byte) sum {
	s := sha256.Sum256(chunk)
	return sum(s[:])
}

// endsChunk reports whether a chunk of the given size ends after its latest value.
func endsChunk(value []byte, size int) bool {
	return xxhash.Sum64(value)%chunkValues == 0 || size >= chunkBytesTarget
}

// join reassembles chunks into a compressed shard snapshot.
func join(w io.Writer, chunks func(each func(chunk []byte) error) error) error {
	z, err := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(windowBytes))
	if err != nil {
		return err
	}
	err = chunks(func(chunk []byte) error { return writeFrame(z, chunk) })
	return errors.Join(err, z.Close())
}

// writeFrame writes a chunk with the length prefix that a pack.Decoder expects.
func writeFrame(w io.Writer, chunk []byte) error {
	_, err := w.Write(binary.BigEndian.AppendUint32(nil, uint32(len(chunk))))
	if err == nil {
		_, err = w.Write(chunk)
	}
	return err
}
