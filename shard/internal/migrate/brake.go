package migrate

import (
	"math"
	"sync/atomic"

	"github.com/thronggrid/throng/shard"
)

// brake slows down the writes to a slot that has outrun an attempt at full speed. The slot may then
// change only by a share of what has been sent, so the remaining changes shrink in every round.
type brake struct {
	// strength is how often the share is halved, or 0 if the batch does not brake. It grows with
	// each outrun attempt, because the sizes of the slot and its changes are estimates.
	strength  int
	share     float64
	allowance *atomic.Int64
}

const (
	// copyChangesMax is the part of their buffer that changes may fill during the copy. The rest is
	// for the changes that arrive while those are sent.
	copyChangesMax = shard.ChangesBytesMax / 2
	// firstAllowance lasts until the first part has been sent.
	firstAllowance = 1 << 20
)

// wasOutrun reports whether an attempt failed because its only slot changed too quickly.
func (b *batch) wasOutrun(err error) bool {
	isTooBusy := err == errOutrun || err == shard.ErrOverflow
	return len(b.moves) == 1 && isTooBusy
}

// startBraking limits the writes to the batch's only slot until the returned function is called.
func (b *batch) startBraking() (stop func()) {
	at := b.moves[0].Slot
	size := max(1, b.state.SlotBytes(at)-b.files[at].bytes)
	b.brake.limitTo(min(1, copyChangesMax/float64(size)))
	b.brake.allowance = b.Host.Allowances().Limit(at)
	b.brake.allowance.Add(firstAllowance)
	b.hurries = true // players wait
	return func() { b.Host.Allowances().Lift(at) }
}

// limitTo keeps the changes below a share of the bytes that are sent from now on.
func (k *brake) limitTo(share float64) { k.share = math.Ldexp(share, -k.strength) }

// noteSent admits more writes.
func (k *brake) noteSent(bytes int) {
	if k.allowance != nil {
		k.allowance.Add(int64(k.share * float64(bytes)))
	}
}
