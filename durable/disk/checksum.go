package disk

import (
	"encoding/binary"
	"hash/crc32"
)

// SealBytes is the size of the header that Seal expects in a value: a caller-defined version byte
// and a 4-byte checksum.
const SealBytes = 1 + 4

// checksum returns the CRC-32C of a key and its value. Including the key detects a value stored
// under the wrong key. crc32.MakeTable is cheap because it returns a shared table.
func checksum(key, value []byte) uint32 {
	table := crc32.MakeTable(crc32.Castagnoli)
	sum := crc32.Update(0, table, key)
	sum = crc32.Update(sum, table, value[:1])
	return crc32.Update(sum, table, value[SealBytes:])
}

// Seal computes a checksum of key and value, and writes it into the value's header. The caller must
// have reserved the first SealBytes bytes of value for that header.
func Seal(key, value []byte) {
	binary.LittleEndian.PutUint32(value[1:], checksum(key, value))
}

// Sealed reports whether the checksum in a value's header matches the key and the value.
func Sealed(key, value []byte) bool {
	return len(value) >= SealBytes &&
		binary.LittleEndian.Uint32(value[1:]) == checksum(key, value)
}
