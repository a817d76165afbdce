package chat

import "github.com/cespare/xxhash/v2"

// filter is an immutable Bloom filter of channel keys. It is empty or has filterBytes bytes. Its
// layout is part of the snapshot format.
type filter string

// filterBytes is the size of a slot's Bloom filter of evicted channels. Its false-positive rate is
// 3% with 500 channels per slot, or two million in the cluster.
const filterBytes = 512

// bitsOf returns the three bits of the Bloom filter that a key sets. It ignores the lowest bits of
// the key's hash, which are the same for all keys of a slot.
func bitsOf(key string) [3]uint64 {
	const bits = 8 * filterBytes
	h := xxhash.Sum64String(key)
	return [3]uint64{h >> 16 % bits, h >> 32 % bits, h >> 48 % bits}
}

// with returns a copy of f that also contains the key.
func (f filter) with(key string) filter {
	var b [filterBytes]byte
	copy(b[:], f)
	for _, bit := range bitsOf(key) {
		b[bit/8] |= 1 << (bit % 8)
	}
	return filter(b[:])
}

// has reports whether the key may have been added.
func (f filter) has(key string) bool {
	if f == "" {
		return false
	}
	for _, bit := range bitsOf(key) {
		if f[bit/8]&(1<<(bit%8)) == 0 {
			return false
		}
	}
	return true
}
