package job

import "sync/atomic"

// Room is a node's latest knowledge of whether the queue takes more work. The node refreshes it
// about once a second. It is safe for concurrent use.
type Room struct{ refusal atomic.Pointer[error] }

// Check returns a RESOURCE_EXHAUSTED error if the queue or the list of unsettled work is at its
// limit. It does not block. A nil Room is never full.
//
// Work that arrives through an outbox cannot be refused, so its source calls Check first.
func (r *Room) Check() error {
	if r == nil {
		return nil
	}
	if err := r.refusal.Load(); err != nil {
		return *err
	}
	return nil
}
