package leaderboard

import (
	"bytes"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

// swappedBytesMax is the size of the largest board that moves to disk when idle: about 8,000
// records with usernames. Loading a larger board would stall its shard for more than a few
// milliseconds.
const swappedBytesMax = 1 << 20

// SwapIdle moves some idle boards to disk, and reports whether it must be called again.
func (b *Boards) SwapIdle(s paged.Sweep) bool { return b.byName.SwapIdle(s) }

// Swap moves the small boards of a restored slot to disk. It implements grid.SwappedState.
func (b *Boards) Swap(disk swap.Disk) { b.byName.SwapAll(disk) }

// Missing returns a Miss that loads the boards which a query needs from disk, or nil if they are in
// memory. It also returns nil for queries that scan a whole slot, because these never run on an
// event loop and so may block.
func (b *Boards) Missing(kind grid.Kind, body []byte) *paged.Miss {
	if kind > kindTally || b.byName.Swapped().Index == 0 && !b.hasSealed {
		return nil
	}
	in := pack.NewCursor(body)
	reader, fields, _ := readReader(&in, in.Array()) // Query reports a malformed body
	keys := append(make([]string, 0, 4), pack.View(in.String()))
	if s, ok := parseStripe(keys[0]); ok && s.number == 0 {
		keys = append(keys, s.name)
	}
	if b.shadows > 0 {
		for _, key := range keys {
			keys = append(keys, key+shadowSuffix)
		}
	}
	miss := b.byName.Missing(keys...)
	if miss == nil && b.hasSealed && b.readsSealedPeriod(kind, keys[0], &in, fields, &reader) {
		return new(paged.Miss)
	}
	return miss
}

// boardItem is a board in memory or on disk.
type boardItem = paged.Item[*board, boardCodec]

// boardCodec implements paged.Codec with the snapshot encoding. It tags a board with the owners of
// its records, so that a player's boards can be found on disk.
type boardCodec struct{}

func ownerTag(owner *grid.ID) paged.Tag { return paged.TagOf(pack.View(owner[:])) }

func (boardCodec) Size(x *board) int64 { return int64(x.records()*recordBytes + x.extraBytes()) }

func (boardCodec) Encode(_ string, x *board) (data []byte, owners []paged.Tag, ok bool) {
	if x.isLarge() {
		return nil, nil, false
	}
	for _, p := range append([]period{x.now}, x.past...) {
		var records [batch]ranking.Line
		for from := 0; from < p.set.Len(); from += batch {
			for i := range p.set.Read(from, records[:]) {
				owners = append(owners, ownerTag(&records[i].Owner))
			}
		}
	}
	var out bytes.Buffer
	e := pack.NewEncoder(&out)
	x.encode(e)
	err := e.Flush()
	return out.Bytes(), owners, err == nil
}

// Decode decodes a board from the swap file. The board has copy-on-write generation 0, so it is
// copied before it is modified.
func (boardCodec) Decode(data []byte) *board {
	x, err := decodeBoard(pack.NewDecoder(bytes.NewReader(data)), 0)
	if err != nil {
		panic(fmt.Sprintf("decode a board from the swap file: %v", err))
	}
	return x
}

// copySwapped writes a swapped board to a snapshot. It copies one value at a time, so that the
// chunks end where they would for a board in memory.
func copySwapped(e *pack.Encoder, data []byte) {
	d := pack.NewDecoder(bytes.NewReader(data))
	for in := d.Next(); in.Err() == nil; in = d.Next() {
		rest := in.Rest()
		in.Skip()
		e.End(append(e.Begin(), rest[:len(rest)-len(in.Rest())]...))
	}
}
