package shard

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

var errNoAllowance = &fault.Error{Code: fault.ResourceExhausted, Retry: 100 * time.Millisecond,
	Message: "this data is moving to another shard, and accepts fewer writes meanwhile; retry"}

// changeOverhead is about what a recorded change takes besides its body.
const changeOverhead = 64

// Allowances limits the writes to migrating slots that change faster than they can be sent. It
// belongs to the sending node, and is not replicated. The zero value limits nothing, and is safe
// for concurrent use.
type Allowances struct {
	slots [grid.Slots]atomic.Pointer[atomic.Int64] // bytes left; nil if there is no limit
}

// Limit admits writes to a slot only while the returned counter is positive, until Lift. Each write
// subtracts its bytes.
func (a *Allowances) Limit(s grid.Slot) *atomic.Int64 {
	bytes := new(atomic.Int64)
	a.slots[s].Store(bytes)
	return bytes
}

// Lift ends a slot's limit.
func (a *Allowances) Lift(s grid.Slot) { a.slots[s].Store(nil) }

// Admit returns a retryable error if a command must not be proposed now.
func (a *Allowances) Admit(s grid.Slot, body []byte) error {
	bytes := a.slots[s].Load()
	if bytes == nil {
		return nil
	}
	if bytes.Load() <= 0 {
		return errNoAllowance
	}
	bytes.Add(-int64(len(body) + changeOverhead))
	return nil
}
