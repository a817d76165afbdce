package checkpoint

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/zstd"

	"github.com/thronggrid/throng/grid/pack"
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

// cut decompresses a shard's snapshot, splits it into content-defined chunks and passes each chunk
// to the callback.
func cut(r io.Reader, each func(chunk []byte) error) error {
	z, err := zstd.NewReader(r,
		zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(windowBytes))
	if err != nil {
		return err
	}
	defer z.Close()
	in, chunk := bufio.NewReaderSize(z, 64<<10), []byte(nil)
	for {
		frame, err := readFrame(in)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		c := pack.NewCursor(frame)
		for len(c.Rest()) > 0 {
			value := c.Raw()
			if err := c.Err(); err != nil {
				return fmt.Errorf("read a snapshot: %w", err)
			}
			if len(chunk) > 0 && len(chunk)+len(value) > 2*chunkBytesTarget {
				if err := each(chunk); err != nil {
					return err
				}
				chunk = chunk[:0]
			}
			chunk = append(chunk, value...)
			if endsChunk(value, len(chunk)) {
				if err := each(chunk); err != nil {
					return err
				}
				chunk = chunk[:0]
			}
		}
	}
	if len(chunk) == 0 {
		return nil
	}
	return each(chunk)
}

// readFrame reads one length-prefixed block written by a pack.Encoder.
func readFrame(r io.Reader) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(head[:])
	if n == 0 || n > pack.ChunkBytesMax {
		return nil, fmt.Errorf("read a snapshot: invalid chunk size %d", n)
	}
	b := make([]byte, n)
	if _, err := io.ReadFull(r, b); err != nil {
		return nil, fmt.Errorf("read a snapshot: %w", err)
	}
	return b, nil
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
