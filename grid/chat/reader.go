package chat

import (
	"cmp"
	"slices"
)

// Reader delivers a channel's messages exactly once and in order, even if pushes are lost,
// duplicated or delayed. It has no clock and does no I/O. After passing it an event, the caller:
//
//   - calls Reset to learn whether message numbers were reused, then Next until it returns false;
//   - calls Fetch and, if there is something to read, sends a forward HistoryRequest for
//     HistoryMessagesMax messages at leader or linearizable consistency.
//
// Pass the reply to Page. If Fetch returns the same number twice, the page made no progress, so
// wait briefly before retrying.
//
// After lost pushes, it also finds the edits and removals of the last TailMessages that it has
// delivered, and Page returns them.
//
// Create a Reader with NewReader. It buffers at most AheadMessagesMax messages, and is not safe for
// concurrent use.
type Reader struct {
	next uint64 // the next message number to deliver
	// contiguous is the number of the first missing message. All earlier messages have been
	// delivered, are buffered, or are no longer stored on the server.
	contiguous uint64
	known      uint64 // the highest message number known to exist

	ahead     []ahead // messages received but not yet delivered, in ascending order
	maybeMore bool    // the channel may have newer messages than the reader knows of
	reading   bool    // a history read requested by Fetch is in progress

	seen    revisions
	changes uint64 // no edit or removal up to this revision is missing
	reread  reread

	sent       int64 // when the last delivered message was sent, or 0 if unknown
	restoredAt int64 // when the server was restored from a backup, as passed to Connected
	before     int64 // the last delivered message was sent before this time; 0 if unknown
	connected  bool  // whether Connected has been called at least once
	resync     resync
	kept       uint64 // last message that survived a server restore; valid if r.reset is true
	reset      bool
}

// ahead is a message that was received and not delivered yet.
type ahead struct {
	Message
	amendment bool // only an edit of the message has arrived so far, not the message itself
}

// NewReader returns a reader that starts after the given message number. Pass 0 to read everything,
// or the result of an earlier Reader.Last to resume. To get only new messages, join the stream and
// then pass InfoReply.Last.
func NewReader(after uint64) *Reader {
	after = min(after, seqEnd-1)
	return &Reader{next: after + 1, contiguous: after + 1, known: after, maybeMore: true}
}

// Last returns the number of the last message that was delivered.
func (r *Reader) Last() uint64 { return r.next - 1 }

// Missed tells the reader that pushes may have been lost. Call it when the server reports lost
// pushes, or when the session resumes. Also call it after joining a stream if the latest message
// number is unknown.
func (r *Reader) Missed() {
	r.maybeMore = true
	r.reread = reread{} // the pages that it has read may be outdated now
}

// At tells the reader the channel's latest message number. The server reports that number in an
// AtEvent and when the client joins the stream. Later messages are expected as pushes.
func (r *Reader) At(last uint64) {
	if last < seqEnd {
		r.known = max(r.known, last)
	}
}

// Lost cancels the history read that Fetch asked for. Call it when the history request fails or the
// connection closes. The reader assumes that pushes were lost too.
func (r *Reader) Lost() {
	r.Missed()
	r.reading = false
	// Restart the check for a server restore, so that a late reply to the cancelled read is
	// ignored.
	r.resync = resync{pending: r.resync.pending}
}

// Push gives the reader a new message that the server has pushed.
func (r *Reader) Push(m Message) {
	if m.Seq == 0 || m.Seq >= seqEnd {
		return
	}
	r.known = max(r.known, m.Seq)
	r.insert(&m, false)
	r.advance()
}

// Changed gives the reader an edit or removal that the server has pushed. It returns true if the
// message was already delivered and this revision is new. The caller should then deliver the change
// immediately. If m.Time is zero, the caller should apply only m.Content and m.Removed.
func (r *Reader) Changed(m Message) bool {
	if m.Revision == r.changes+1 {
		r.changes++
	}
	return r.change(m)
}

func (r *Reader) change(m Message) bool {
	switch {
	case m.Seq == 0 || m.Seq >= seqEnd:
		return false
	case m.Seq < r.next && r.sent != 0 && m.Time > r.sent:
		return false // a different message that reuses the number after a server restore
	case m.Seq < r.next:
		return r.seen.add(m.Seq, m.Revision)
	}
	r.known = max(r.known, m.Seq)
	r.insert(&m, m.isAmendment())
	r.advance()
	return false
}

// Fetch returns the message number from which the caller should read history. It returns false if
// no message is missing, if a read is already in progress, or if many buffered messages are still
// undelivered. The read remains in progress until Page or Lost is called.
func (r *Reader) Fetch() (from uint64, ok bool) {
	isBehind := r.maybeMore || r.known >= r.contiguous || r.reread.from != 0
	if r.reading || !isBehind || r.find(r.contiguous) > AheadMessagesMax/2 {
		return 0, false
	}
	r.reading, r.maybeMore = true, false
	if r.resync.pending {
		return r.resyncFrom(), true
	}
	return cmp.Or(r.reread.from, r.contiguous), true
}

// Page gives the reader the reply to a forward history request. The from argument is the message
// number at which the request started. It returns the delivered messages that have changed
// unnoticed, which the caller should deliver immediately.
func (r *Reader) Page(from uint64, page *HistoryReply) (changed []Message) {
	r.reading = false
	if r.resync.pending && (from == 0 || from != r.resync.from) {
		return nil // the page was requested on an earlier connection
	}
	if page.Last < seqEnd {
		r.known = max(r.known, page.Last)
	}
	if r.resync.pending && !r.resyncPage(page) {
		r.maybeMore = true
		return nil
	}
	changed = r.findChanges(from, page)
	at := from
	for i := range page.Messages {
		m := &page.Messages[i]
		if m.Seq < at || m.Seq >= seqEnd {
			continue // invalid reply: out of order or out of range
		}
		at = m.Seq + 1
		follows := from <= r.contiguous && m.Seq >= r.contiguous
		if follows {
			r.completeTo(m.Seq)
		}
		if !r.insert(m, false) {
			break // the buffer is full; the rest is fetched again later
		}
		if follows {
			r.completeTo(at)
		}
	}
	if len(page.Messages) == 0 && from <= r.contiguous &&
		page.Last >= r.contiguous && page.Last < seqEnd {
		r.completeTo(page.Last + 1)
	}
	r.advance()
	return changed
}

// Next returns the next message to deliver. Its second result is the number of preceding messages
// that were skipped because the server no longer stores them.
func (r *Reader) Next() (m Message, gone uint64, ok bool) {
	if len(r.ahead) == 0 || r.ahead[0].Seq >= r.contiguous {
		return Message{}, 0, false
	}
	m = r.ahead[0].Message
	r.ahead = slices.Delete(r.ahead, 0, 1)
	gone, r.next, r.sent = m.Seq-r.next, m.Seq+1, m.Time
	r.seen.add(m.Seq, m.Revision)
	return m, gone, true
}

// find returns the index of message seq in the buffer of undelivered messages, or the index at
// which to insert it.
func (r *Reader) find(seq uint64) int {
	if n := len(r.ahead); n == 0 || r.ahead[n-1].Seq < seq {
		return n
	}
	i, _ := slices.BinarySearchFunc(r.ahead, seq, func(a ahead, seq uint64) int {
		return cmp.Compare(a.Seq, seq)
	})
	return i
}

// insert buffers a message. It ignores a message that was already delivered or skipped, and never
// replaces a buffered message with an older revision. If the buffer is full, the highest-numbered
// message is dropped. insert returns false if the dropped message is m itself.
func (r *Reader) insert(m *Message, amendment bool) bool {
	i := r.find(m.Seq)
	if i < len(r.ahead) && r.ahead[i].Seq == m.Seq {
		r.ahead[i].merge(m, amendment)
		return true
	}
	if m.Seq < r.contiguous {
		return true
	}
	if len(r.ahead) == AheadMessagesMax {
		if i == len(r.ahead) {
			return false
		}
		r.ahead = r.ahead[:AheadMessagesMax-1]
	}
	r.ahead = slices.Insert(r.ahead, i, ahead{*m, amendment})
	return true
}

// merge combines the buffered message with another copy or revision of it.
func (a *ahead) merge(m *Message, amendment bool) {
	if a.amendment && !amendment {
		change := a.Message
		a.Message, a.amendment = *m, false
		a.revise(&change)
		return
	}
	a.revise(m)
}

// advance makes buffered messages deliverable, up to the first gap. It does nothing while the
// reader is checking whether the server was restored.
func (r *Reader) advance() {
	if r.resync.pending {
		return
	}
	for i := r.find(r.contiguous); i < len(r.ahead); i++ {
		if r.ahead[i].Seq != r.contiguous || r.ahead[i].amendment {
			return
		}
		r.contiguous++
	}
}

// completeTo makes all buffered messages below the given number deliverable. Any missing messages
// below that number are treated as no longer stored.
func (r *Reader) completeTo(end uint64) {
	r.ahead = slices.DeleteFunc(r.ahead, func(a ahead) bool { return a.amendment && a.Seq < end })
	r.contiguous = end
}
