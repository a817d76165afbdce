package wal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/thronggrid/throng/durable/disk"
)

// Size limits for node settings and for entries in Raft's stable store.
const (
	KeyBytesMax   = 255
	ValueBytesMax = 1 << 20
)

// stableHeadBytes is the header size of a stored vote or setting: format version, checksum and the
// write's sequence number.
const stableHeadBytes = disk.SealBytes + 8

// stable is a small durable key-value store that is cached in memory. It holds either a Raft
// group's term and vote, or the node's settings. Each write gets a sequence number. The numbers are
// also saved outside Pebble, in the high-water marks file, so that a lost write can be detected.
type stable struct {
	prefix []byte
	name   string // describes this store in error messages

	mu     sync.RWMutex
	values map[string]stableValue
	seq    uint64 // sequence number of the last durable write
}

type stableValue struct {
	seq  uint64
	data []byte // never modified after it is stored
}

func newStable(prefix []byte, name string) *stable {
	return &stable{prefix: prefix, name: name, values: map[string]stableValue{}}
}

// get returns a copy of the value.
func (s *stable) get(key string) ([]byte, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	v, ok := s.values[key]
	if !ok {
		return nil, ErrNotFound
	}
	return append(make([]byte, 0, len(v.data)), v.data...), nil
}

// put encodes a key and its value into the pending write ch. The caller must hold the write lock.
// After committing ch, the caller must call s.keep to update the in-memory copy.
func (s *stable) put(ch *change, key string, data []byte) error {
	if len(key) > KeyBytesMax || len(data) > ValueBytesMax {
		return fmt.Errorf("set %q of %s: %d bytes under a key of %d bytes; at most %d under %d",
			key, s.name, len(data), len(key), ValueBytesMax, KeyBytesMax)
	}
	keyAt := len(ch.buf)
	ch.buf = append(append(ch.buf, s.prefix...), key...)
	ch.mark()
	begin := len(ch.buf)
	ch.buf = append(ch.buf, entryVersion, 0, 0, 0, 0)
	ch.buf = binary.LittleEndian.AppendUint64(ch.buf, s.seq+1)
	ch.buf = append(ch.buf, data...)
	disk.Seal(ch.buf[keyAt:begin], ch.buf[begin:])
	ch.mark()
	return nil
}

// keep updates the in-memory values after their write has been committed.
func (s *stable) keep(pairs []Pair) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seq++
	for _, p := range pairs {
		s.values[string(p.Key)] = stableValue{s.seq, slices.Clone(p.Value)}
	}
}

// differs reports whether writing p would change the store.
func (s *stable) differs(p Pair) bool {
	stored, err := s.get(string(p.Key))
	return err != nil || !bytes.Equal(stored, p.Value)
}

// load verifies and caches a vote or setting that was read from disk.
func (s *stable) load(key, value []byte) error {
	name := string(key[len(s.prefix):])
	if reason := verifyValue(key, value, stableHeadBytes); reason != "" {
		return disk.Corrupt(fmt.Sprintf("%q of %s", name, s.name), reason)
	}
	seq := binary.LittleEndian.Uint64(value[5:])
	s.values[name] = stableValue{seq, append([]byte(nil), value[stableHeadBytes:]...)}
	s.seq = max(s.seq, seq)
	return nil
}

// marks returns each key's current sequence number, for the high-water marks file.
func (s *stable) marks() []keyMark {
	s.mu.RLock()
	defer s.mu.RUnlock()
	var keys []keyMark
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		keys = append(keys, keyMark{key, s.values[key].seq})
	}
	return keys
}

// check compares the loaded values' sequence numbers with the ones in the high-water marks file. It
// returns a corruption error if a write was lost, or if anything differs after a clean shutdown.
func (s *stable) check(keys []keyMark, clean bool) error {
	for _, k := range keys {
		v, ok := s.values[k.key]
		if !ok || v.seq < k.seq {
			return disk.Corrupt(s.name, fmt.Sprintf(
				"the newest value of %q is gone (write %d found, %d was acknowledged)",
				k.key, v.seq, k.seq))
		}
		if clean && v.seq > k.seq {
			return disk.Corrupt(s.name, fmt.Sprintf(
				"%q was written after the log was closed", k.key))
		}
	}
	if clean && len(keys) != len(s.values) {
		return disk.Corrupt(s.name, fmt.Sprintf(
			"%d values found, %d were there when it was closed", len(s.values), len(keys)))
	}
	return nil
}

// Set durably stores a value in the group's Raft stable store. The key may have at most KeyBytesMax
// bytes.
func (l *Log) Set(key, value []byte) error { return l.SetAll(Pair{key, value}) }

// Pair is a key and its value.
type Pair struct{ Key, Value []byte }

// SetAll is like Set for several values, which it stores atomically. If they are all stored
// already, it does not wait for the disk.
func (l *Log) SetAll(pairs ...Pair) error {
	l.writing <- struct{}{}
	defer func() { <-l.writing }()
	if !slices.ContainsFunc(pairs, l.stable.differs) {
		return l.db.refusal()
	}
	return l.db.put(l.stable, &l.announce, &l.change, pairs...)
}

// Get returns a value from the group's Raft stable store, or ErrNotFound.
func (l *Log) Get(key []byte) ([]byte, error) {
	if err := l.db.refusal(); err != nil {
		return nil, err
	}
	return l.stable.get(string(key))
}

// SetUint64 durably stores a number in the group's Raft stable store.
func (l *Log) SetUint64(key []byte, v uint64) error {
	return l.Set(key, binary.BigEndian.AppendUint64(nil, v))
}

// GetUint64 returns a number from the group's Raft stable store, or ErrNotFound.
func (l *Log) GetUint64(key []byte) (uint64, error) {
	v, err := l.Get(key)
	if err != nil {
		return 0, err
	}
	if len(v) != 8 {
		return 0, fmt.Errorf("get %q of %s: %d bytes are not a number", key, l.stable.name, len(v))
	}
	return binary.BigEndian.Uint64(v), nil
}
