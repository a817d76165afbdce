package chat

import "slices"

// reread is a pass over the recent history, which finds the changes whose pushes were lost.
type reread struct {
	from   uint64 // the next message to read, or 0 if no pass is running
	to     uint64 // the channel's latest message when the pass began
	change uint64 // its latest revision at that time
}

// StartAt tells a new reader the channel's latest revision, from InfoReply.Change. Otherwise the
// reader reports all changes of the recent messages that precede its start.
func (r *Reader) StartAt(change uint64) { r.changes = change }

// ChangedAt tells the reader the channel's latest revision, from an AtEvent.
func (r *Reader) ChangedAt(change uint64) {
	if change > r.changes {
		r.Missed()
	}
}

// findChanges returns the missed changes of delivered messages in a page, and starts, continues or
// ends the pass that looks for them.
func (r *Reader) findChanges(from uint64, page *HistoryReply) (changed []Message) {
	for _, m := range page.Messages {
		if m.Revision > r.changes && m.Seq < r.next && r.change(m) {
			changed = append(changed, m)
		}
	}
	pass := &r.reread
	switch {
	case pass.from == 0 && page.Change > r.changes:
		oldest := max(r.next, TailMessages+1) - TailMessages
		*pass = reread{from: oldest, to: page.Last, change: page.Change}
	case pass.from == 0:
		r.changes = page.Change // which is lower after a restore
	case pass.from == from:
		end := pass.to
		if n := len(page.Messages); n > 0 {
			end = page.Messages[n-1].Seq
		}
		pass.from = end + 1
		if end >= pass.to || end < from { // a page that makes no progress must not be read for ever
			r.changes = pass.change
			*pass = reread{}
		}
	}
	return changed
}

// revisionsMax is the number of messages for which a Reader remembers the last delivered edit.
const revisionsMax = TailMessages

// revisions remembers which message edits were delivered. This prevents delivering an edit twice,
// or after a later edit of the same message. At most revisionsMax edits are remembered. Once that
// limit is reached, an edit older than all of them is assumed to have been delivered.
type revisions struct {
	latest []revised // each message's latest delivered revision, oldest first
}

type revised struct{ seq, number uint64 }

// add records a revision of message seq, and reports whether the revision is new and should be
// delivered. It returns false for revision 0, which means that the message was never edited.
func (r *revisions) add(seq, number uint64) bool {
	if number == 0 {
		return false
	}
	if i := slices.IndexFunc(r.latest, func(x revised) bool { return x.seq == seq }); i >= 0 {
		if number <= r.latest[i].number {
			return false
		}
		r.latest = slices.Delete(r.latest, i, i+1)
	}
	if len(r.latest) == revisionsMax {
		if number < r.latest[0].number {
			return false // older than every remembered edit, so assume that it was delivered
		}
		r.latest = slices.Delete(r.latest, 0, 1)
	}
	i := len(r.latest)
	for i > 0 && r.latest[i-1].number > number {
		i--
	}
	r.latest = slices.Insert(r.latest, i, revised{seq, number})
	return true
}
