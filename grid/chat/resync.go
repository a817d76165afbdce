package chat

import "cmp"

// resync checks, after a reconnect, whether the server still has the delivered messages. A server
// that was restored from a backup reuses the numbers of the messages that it lost. To detect this,
// the reader fetches the last delivered message again and compares its time. If the time differs, a
// binary search finds the newest message that reader and server share. This works because times
// increase with message numbers, and messages sent after the restore are later than all delivered
// ones.
//
// Comparing an id of the server's state would be simpler, but would miss a data directory that was
// restored by copying files.
type resync struct {
	pending bool   // the reader is checking whether the server was restored
	from    uint64 // first message number of the history read in progress, or 0

	// low and high bound a binary search for the newest message that both reader and server have.
	// That message's number is in [low, high). Until the search starts, high is 0.
	low, high uint64
	kept      int64 // send time of the message numbered resync.low
	near      bool  // whether the search has already read the page just below resync.high
}

// Sent tells a resuming reader when the client's last received message was sent. The reader uses
// this time to detect that a restored server has reused the message's number. Call Sent before
// Connected.
func (r *Reader) Sent(at int64) { r.sent = at }

// Connected notifies the reader of a new connection. Pushes may have been lost, and the server may
// have been restored to an earlier state. restoredAt is the restore time from the server's welcome
// message, or 0 if unknown.
func (r *Reader) Connected(restoredAt int64) {
	if restoredAt != 0 && restoredAt != r.restoredAt {
		if r.connected { // the server was restored since the previous connection
			r.seen = revisions{}
			r.before = cmp.Or(r.before, restoredAt)
		}
		r.restoredAt = restoredAt
	}
	r.connected = true
	// Discard the undelivered messages, so that they are fetched again.
	r.ahead, r.contiguous, r.known = nil, r.next, 0
	r.resync.pending = true
	r.Lost()
}

// Reset reports whether the server was restored to an earlier state. Call it before Next. Each
// restore is reported once.
//
// After a restore, Reset also returns the number of the last message that is still valid. Discard
// any delivered messages with higher numbers, because the server reuses those numbers. Next then
// continues with the new messages. If some of them are no longer stored, Next does not report them
// as skipped.
func (r *Reader) Reset() (kept uint64, ok bool) {
	kept, ok = r.kept, r.reset
	r.kept, r.reset = 0, false
	return kept, ok
}

// resyncFrom returns the message number to read from next while checking for a server restore.
func (r *Reader) resyncFrom() uint64 {
	d := &r.resync
	switch width := d.high - d.low; {
	case d.high == 0:
		d.from = max(1, r.next-1)
	case width <= HistoryMessagesMax:
		d.from = d.low + 1
	case !d.near: // a restore usually loses few messages, so try the newest page first
		d.from, d.near = d.high-HistoryMessagesMax, true
	default:
		d.from = d.low + width/2
	}
	return d.from
}

// resyncPage processes a page that was read to check for a server restore, and reports whether the
// check is complete.
func (r *Reader) resyncPage(page *HistoryReply) bool {
	d := &r.resync
	from := d.from
	d.from = 0
	if d.high == 0 {
		there := len(page.Messages) > 0 && page.Messages[0].Seq == from
		switch {
		case r.next == 1: // nothing was delivered yet
		case there && r.delivered(page.Messages[0].Time):
			r.sent = page.Messages[0].Time
		// The server no longer stores the last delivered message, so the times cannot be compared.
		case !there && page.Last >= from:
			if r.before != 0 || r.sent != 0 && r.sent < r.restoredAt {
				r.kept, r.reset = 0, true
			}
		case r.bound() == 0:
			d.high = 1 // with no time to compare, assume that no delivered message survived
		default:
			d.high = min(r.next-1, page.Last) + 1
		}
		if d.high == 0 {
			r.before, d.pending = 0, false
			return true
		}
	}
	r.narrow(page)
	if d.low+1 < d.high && page.First < d.high {
		return false
	}
	r.rewind()
	return true
}

// delivered reports whether a message with the given send time could be the same message that the
// reader delivered last.
func (r *Reader) delivered(at int64) bool {
	if r.sent == 0 {
		return r.before == 0 || at < r.before
	}
	return at == r.sent
}

// bound returns the latest send time that a delivered message can have if the restored server still
// has that message. Any message with a later time was sent after the restore.
func (r *Reader) bound() int64 {
	switch {
	case r.sent == 0:
		return max(0, r.restoredAt-1)
	case r.before != 0:
		return min(r.sent, r.before-1)
	}
	return r.sent
}

// narrow advances the binary search for the newest message that survived a server restore, using
// the send times in a history page.
func (r *Reader) narrow(page *HistoryReply) {
	d := &r.resync
	for i := range page.Messages {
		m := &page.Messages[i]
		switch {
		case m.Seq <= d.low:
		case m.Seq >= d.high:
			return
		case m.Time > r.bound():
			d.high = m.Seq
			return
		default:
			d.low, d.kept = m.Seq, m.Time
		}
	}
}

// rewind ends the check for a server restore. It positions the reader after the newest message that
// both reader and server have.
func (r *Reader) rewind() {
	d := r.resync
	if d.low != r.next-1 {
		if !r.reset || d.low < r.kept {
			r.kept = d.low
		}
		r.reset = true
	}
	r.next, r.contiguous, r.ahead, r.seen = d.high, d.high, nil, revisions{}
	r.sent, r.before = 0, 0
	if d.low+1 == d.high {
		r.sent = d.kept
	}
	r.resync = resync{}
}
