package wal

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
)

// chunkBlockBytes is the block size of Pebble's WAL and manifest files. Records are split into
// chunks that never cross a block boundary.
const chunkBlockBytes = 32 << 10

// chunkFormat describes how records are framed in Pebble's WAL or manifest. Pebble's record package
// defines the format.
type chunkFormat struct {
	numbered  bool   // headers include the file number
	number    uint32 // the file number
	headBytes int    // size of the longest header
}

// walChunks returns the chunk format of the WAL file with the given number. Pebble's WAL uses chunk
// types 5 to 12. Types 9 to 12 have a longer header, and do not occur in the first WAL file of a
// new store.
func walChunks(number uint32) chunkFormat {
	return chunkFormat{numbered: true, number: number, headBytes: 19}
}

// manifestChunks returns the format of a manifest, which uses chunk types 1 to 4.
func manifestChunks() chunkFormat { return chunkFormat{headBytes: 7} }

// head returns the header size for a chunk type. It returns 0 if that type cannot occur in this
// kind of file (WAL or manifest).
func (f chunkFormat) head(kind byte) int {
	switch {
	case !f.numbered && kind >= 1 && kind <= 4:
		return 7
	case f.numbered && kind >= 5 && kind <= 8:
		return 11
	case f.numbered && kind >= 9 && kind <= 12:
		return 19
	}
	return 0
}

// begins reports whether a chunk of this type is the first or only one of its record.
func begins(kind byte) bool { return kind%4 == 1 || kind%4 == 2 }

// chunk returns the length of the chunk at the start of b and whether the chunk is valid. b must
// extend to the end of the block.
func (f chunkFormat) chunk(b []byte) (length int, whole bool) {
	if len(b) < 7 {
		return 0, false
	}
	head := f.head(b[6])
	if head == 0 || len(b) < head {
		return 0, false
	}
	if f.numbered && binary.LittleEndian.Uint32(b[7:]) != f.number {
		return 0, false
	}
	length = head + int(binary.LittleEndian.Uint16(b[4:]))
	if length > len(b) {
		return 0, false
	}
	sum := crc32.Checksum(b[6:length], crc32.MakeTable(crc32.Castagnoli))
	return length, binary.LittleEndian.Uint32(b) == (sum>>15|sum<<17)+0xa282ead8
}

// blockPadding reports whether b is the zero padding at the end of a block.
func blockPadding(b []byte, headBytes int) bool {
	return len(b) < headBytes && len(bytes.TrimLeft(b, "\x00")) == 0
}

// misnumbered reports whether the chunk at the start of b is valid except that its header carries
// the number of the next WAL file. Pebble would mistake such a chunk for the end-of-file marker.
func (f chunkFormat) misnumbered(b []byte) bool {
	if !f.numbered || len(b) < 11 || binary.LittleEndian.Uint32(b[7:]) != f.number+1 {
		return false
	}
	b = bytes.Clone(b)
	binary.LittleEndian.PutUint32(b[7:], f.number)
	_, whole := f.chunk(b)
	return whole
}

// damage reports whether a file is corrupt, and returns the offset of its first invalid chunk.
// Invalid bytes at the end do not count if a crash or Close could have left them.
func (f chunkFormat) damage(b []byte) (offset int, found bool) {
	end := f.validUpTo(b)
	if f.misnumbered(restOfBlock(b, end)) {
		return end, true
	}
	for off := end + 1; off < len(b); off++ {
		if f.numbered { // every header contains the file number, so skip to its next occurrence
			number := binary.LittleEndian.AppendUint32(nil, f.number)
			next := bytes.Index(b[min(len(b), off+7):], number)
			if next < 0 {
				return 0, false
			}
			off += next
		}
		block := restOfBlock(b, off)
		if _, whole := f.chunk(block); whole && begins(block[6]) {
			return end, true
		}
	}
	return 0, false
}

func restOfBlock(b []byte, off int) []byte {
	return b[off:min(len(b), (off/chunkBlockBytes+1)*chunkBlockBytes)]
}

// validUpTo returns the offset of the first invalid chunk.
func (f chunkFormat) validUpTo(b []byte) int {
	off := 0
	for off < len(b) {
		block := restOfBlock(b, off)
		length, whole := f.chunk(block)
		switch {
		case whole:
			off += length
		case blockPadding(block, f.headBytes) && off+len(block) < len(b):
			off += len(block)
		default:
			return off
		}
	}
	return off
}
