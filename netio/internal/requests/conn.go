package requests

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/internal/sessions"
)

// Conn is a client together with its request state.
type Conn struct {
	sessions.Client
	bucket int64        // the connection's token bucket; see package rate
	shared *rate.Bucket // the user's token bucket; nil until the first request
	rare   *rare        // state of requests in progress; nil when idle
}

// rare tracks a connection's pending reads, blocking request and hooks. Idle connections do not
// allocate it.
type rare struct {
	reads  []pendingRead // reads that wait for the leader, or for another node
	serial uint32        // the serial number given to the latest pending read
	// blocked is set during a blocking request, and makes later requests wait. It is called if the
	// connection closes.
	blocked context.CancelFunc
	hooked  *hooked // the request whose hooks are running; it blocks later ones
	paid    bool    // the next request was counted toward the rate limit before its hook ran
}

// busy returns the state of k's requests in progress, allocating it if needed.
func (k *Conn) busy() *rare {
	if k.rare == nil {
		k.rare = &rare{}
	}
	return k.rare
}

// connOf returns the Conn that embeds k, or nil if k is nil.
func connOf(k *conns.Conn) *Conn {
	if k == nil {
		return nil
	}
	return k.Owner().(*Conn)
}

// pending returns the number of outstanding requests, excluding writes with a request id.
func (k *Conn) pending() int {
	if k.rare == nil {
		return int(k.Jobs)
	}
	return int(k.Jobs) + len(k.rare.reads)
}

// inFlight reports whether any request is unanswered.
func (k *Conn) inFlight() bool { return k.Writes > 0 || k.pending() > 0 }

// answered decrements k's count of unanswered requests after a request for op has finished.
func (k *Conn) answered(op *grid.Op) {
	if op.Write && !op.Idempotent {
		k.Writes--
	} else {
		k.Jobs--
	}
}

// releaseRare frees the state of k's requests in progress if there are none left.
func (k *Conn) releaseRare() {
	if r := k.rare; len(r.reads) == 0 && r.blocked == nil && r.hooked == nil && !r.paid {
		k.rare = nil
	}
}

// takeRead removes and returns the pending read with the given serial number.
func (k *Conn) takeRead(serial uint32) (pendingRead, bool) {
	if k.rare == nil {
		return pendingRead{}, false
	}
	reads := k.rare.reads
	for i := range reads {
		if r := reads[i]; r.serial == serial {
			last := len(reads) - 1
			reads[i] = reads[last]
			reads[last] = pendingRead{}
			k.rare.reads = reads[:last]
			k.releaseRare()
			return r, true
		}
	}
	return pendingRead{}, false
}
