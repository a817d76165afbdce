package turn

import (
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/pack"
)

// Key prefixes for the three kinds of row in Matches.rows: matches, seats (entries in a user's
// match list) and timers. Only match rows have a value. All kinds share one map, so that a slot
// with few matches needs only one page on disk.
const (
	matchRow = "m" // followed by the match id
	seatRow  = "s" // followed by a seatKey
	timerRow = "t" // see wakeKey
)

// keyRowBytes is the approximate memory use of a row without a value: a timer or match list entry.
const keyRowBytes = 100

// SwapIdle moves some idle matches, seats and timers to disk, and reports whether it must be called
// again.
func (s *Matches) SwapIdle(sweep paged.Sweep) bool { return s.rows.SwapIdle(sweep) }

// Swap moves the matches of a restored slot to disk. It implements grid.SwappedState.
func (s *Matches) Swap(disk swap.Disk) { s.rows.SwapAll(disk) }

// Missing identifies the match that must be loaded from disk to answer a query, or returns nil if
// there is none. It always returns nil for a query of a user's match list, which never runs on an
// event loop and so may wait for the disk.
func (s *Matches) Missing(kind grid.Kind, body []byte) *paged.Miss {
	if kind != KindGet && kind != kindRead {
		return nil
	}
	r, _ := decodeRequest(new(pack.NewCursor(body))) // Query reports a malformed body
	return s.rows.Missing(matchKey(r.Match))
}

// row is a match, seat or timer, in memory or on disk.
type row = paged.Item[*Match, rowCodec]

// rowCodec implements paged.Codec with the snapshot encoding. It tags each entry of a user's match
// list with the user's id.
type rowCodec struct{}

func (rowCodec) Size(m *Match) int64 {
	if m == nil {
		return keyRowBytes
	}
	return m.size()
}

func (rowCodec) Encode(key string, m *Match) (data []byte, tags []paged.Tag, ok bool) {
	if seat, is := strings.CutPrefix(key, seatRow); is {
		tags = append(tags, paged.TagOf(seat[:idBytes]))
	} else if m != nil {
		data = m.append(nil)
	}
	return data, tags, true
}

func (rowCodec) Decode(data []byte) *Match {
	if len(data) == 0 {
		return nil
	}
	m, err := readMatch(new(pack.NewCursor(data)))
	if err != nil {
		panic(fmt.Sprintf("decode a turn-based match from the swap file: %v", err))
	}
	return m
}
