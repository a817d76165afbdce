package session

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"unsafe"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// streams holds a session's stream keys in join order, each prefixed by a length byte. After the
// byte longKey, two more bytes hold the length.
type streams string

const longKey = 255

// span returns where the first stream key starts and ends.
func (s streams) span() (from, to int) {
	if s[0] != longKey {
		return 1, 1 + int(s[0])
	}
	return 3, 3 + int(s[1])<<8 + int(s[2])
}

// first returns the first stream key and the remaining keys. The key aliases s and must not be
// modified.
func (s streams) first() (key []byte, rest streams) {
	from, to := s.span()
	return unsafe.Slice(unsafe.StringData(string(s[from:to])), to-from), s[to:]
}

// all yields the stream keys in join order. The keys alias s and must not be modified.
func (s streams) all(yield func(key []byte) bool) {
	for s != "" {
		var key []byte
		if key, s = s.first(); !yield(key) {
			return
		}
	}
}

// count returns the number of streams.
func (s streams) count() int {
	n := 0
	for ; s != ""; n++ {
		_, to := s.span()
		s = s[to:]
	}
	return n
}

// followed returns how many users the session follows, by counting other users' status streams.
func (s streams) followed(by grid.ID) (n int) {
	for key := range s.all {
		if isFollowed(key, by) {
			n++
		}
	}
	return n
}

func isFollowed(key []byte, by grid.ID) bool {
	return grid.StreamKind(key[0]) == grid.StreamStatus && !bytes.Equal(key[1:], by[:])
}

// find returns the byte offset of key in s, or -1.
func (s streams) find(key []byte) int {
	for rest := s; rest != ""; {
		at := len(s) - len(rest)
		var k []byte
		if k, rest = rest.first(); bytes.Equal(k, key) {
			return at
		}
	}
	return -1
}

// with returns a copy of s with key appended, which it builds in the empty buffer b.
func (s streams) with(b, key []byte) streams {
	if b = append(append(b, s...), byte(min(len(key), longKey))); len(key) >= longKey {
		b = binary.BigEndian.AppendUint16(b, uint16(len(key)))
	}
	return streams(pack.View(append(b, key...)))
}

// without returns a copy of s without the key at the given offset, which it builds in the empty
// buffer b.
func (s streams) without(b []byte, at int) streams {
	_, rest := s[at:].first()
	return streams(pack.View(append(append(b, s[:at]...), rest...)))
}

// isCutOff reports whether s ends within its first stream key.
func (s streams) isCutOff() bool {
	if s[0] == longKey && len(s) < 3 {
		return true
	}
	_, to := s.span()
	return len(s) < to
}

// readStreams validates a stream list from a snapshot. The result aliases b.
func readStreams(b []byte) (streams, error) {
	s, n := streams(pack.View(b)), 0
	for rest := s; rest != ""; n++ {
		if n == SocketStreamsMax+FollowedMax {
			return "", fmt.Errorf("more than %d streams", n)
		}
		if rest.isCutOff() {
			return "", errors.New("streams that are cut off")
		}
		at := len(s) - len(rest)
		var key []byte
		key, rest = rest.first()
		if err := grid.CheckKey(key); err != nil {
			return "", err
		}
		if s[:at].find(key) >= 0 {
			return "", fmt.Errorf("the stream %q twice", key)
		}
	}
	return s, nil
}
