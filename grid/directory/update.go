package directory

import (
	"math/bits"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// Put adds or updates the directory entry of a match or party, by sending a message from t's slot.
// key is the stream key of the match or party.
func Put(t *grid.Turn, key []byte, e Entry) {
	b := pack.AppendBytes(pack.AppendArray(t.Scratch[:0], entryFields), key)
	t.Scratch = e.appendRest(b)
	t.Outbox.Send(homeOf(t.Slot), kindUpdate, t.Scratch)
}

// Remove deletes the directory entry of a match or party, by sending a message from t's slot.
func Remove(t *grid.Turn, key []byte) {
	t.Scratch = pack.AppendBytes(pack.AppendArray(t.Scratch[:0], 1), key)
	t.Outbox.Send(homeOf(t.Slot), kindUpdate, t.Scratch)
}

// Resize updates the directory after a match's player count has changed. It sends nothing if the
// old and new counts round to the same value (see Round).
func Resize(t *grid.Turn, key []byte, was, are int) {
	switch {
	case Round(was) == Round(are):
	case are == 0:
		Remove(t, key)
	default:
		Put(t, key, Entry{Open: true, Size: Round(are)})
	}
}

// Round rounds n down to four significant bits, the precision with which the directory stores match
// sizes. A larger n never gives a smaller result.
func Round(n int) int {
	zeros := max(0, bits.Len(uint(n))-bits.Len(SizesExact))
	return n >> zeros << zeros
}
