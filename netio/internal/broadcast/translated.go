package broadcast

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/netio/wire"
)

// Clients of other protocols, such as Nakama's, can neither detect nor fetch missed pushes. A
// stream with such a member therefore has stricter rules:
//
//   - Presence events list every join and leave, unless the stream is huge (crowds.go).
//   - Messages are pushed in sequence order, and edits in revision order.
//   - If a push is missing, later ones are dropped for all local members and refetched by
//     repair.go.

// translated tracks delivery on a stream that has members using another protocol.
type translated struct {
	key             string
	members         int // members using another protocol, across all loops
	size            int // visible presences on all nodes
	messages, edits sequence
	repairing       bool // a refetch of missed messages is queued or running
	// since is when the first member joined. It is 0 if the chat channel was already in memory.
	since int64
}

// startUnknown reports whether the message number at which delivery should start is still unknown.
// This happens if the chat channel was not in memory when the first member joined.
func (x *translated) startUnknown() bool { return x.since != 0 && x.messages.pushed == 0 }

// sequence detects gaps in a channel's message numbers or edit revisions.
type sequence struct {
	known    bool   // the first message or edit number has been seen
	pushed   uint64 // all numbers up to this one have been pushed
	heard    uint64 // the highest number that is known to exist
	repaired uint64 // highest refetched number; late pushes up to it are dropped
}

// begin makes gap detection start after the given message or edit number, unless it has already
// started.
func (s *sequence) begin(last uint64) {
	if !s.known {
		s.known, s.pushed, s.heard = true, last, last
	}
}

// hear records that the message or edit numbered n exists, whether or not its push has arrived.
func (s *sequence) hear(n uint64) {
	s.begin(n)
	s.heard = max(s.heard, n)
}

// admit reports whether the push for message or edit number n can be sent now: no earlier number is
// missing, and n has not already been refetched. The same number may be admitted repeatedly,
// because a message can have separate pushes for different recipients.
func (s *sequence) admit(n uint64) bool {
	if s.hear(n); n <= s.repaired || n > s.pushed+1 {
		return false
	}
	s.pushed = max(s.pushed, n)
	return true
}

// skipTo marks all messages or edits up to number n as handled, so late pushes for them are
// dropped.
func (s *sequence) skipTo(n uint64) {
	if n > s.pushed {
		s.pushed, s.repaired, s.heard = n, n, max(s.heard, n)
	}
}

func (s *sequence) hasGap() bool { return s.heard > s.pushed }

// hasGap reports whether messages or edits are missing on a stream that still has members who
// cannot fetch them.
func (x *translated) hasGap() bool {
	return x.members > 0 && (x.messages.hasGap() || x.edits.hasGap())
}

// observeMessage records that the chat message with sequence number seq exists. It reports whether
// that message was already pushed to the members. If the stream's sequence numbers are not being
// tracked yet, it returns true.
func (x *translated) observeMessage(seq uint64) bool {
	if !x.messages.known {
		return true
	}
	x.messages.hear(seq)
	return seq <= x.messages.pushed
}

// countTranslated registers k as a member that cannot fetch missed pushes, so that the gateway
// refetches them for this stream. It does nothing and returns false for a binary-protocol client.
// The same goes for status streams, which are numerous and rarely change.
func (ln *lane) countTranslated(k *Member, key []byte) (counts bool) {
	if k.Protocol() == nil || grid.StreamKind(key[0]) == grid.StreamStatus {
		return false
	}
	ln.mu.Lock()
	defer ln.mu.Unlock()
	x := ln.mu.translated[string(key)]
	if x == nil {
		x = ln.track(key)
	}
	x.members++
	return true
}

// track starts tracking delivery on a stream. The first member receives the messages that are
// already queued, so they must not count as missed. The caller holds mu.
func (ln *lane) track(key []byte) *translated {
	x := &translated{key: string(key)}
	ln.mu.translated[x.key] = x
	last := max(ln.mu.next.lastMessage(key), ln.mu.held.lastMessage(key))
	for _, b := range ln.mu.active {
		last = max(last, b.lastMessage(key))
	}
	if last > 0 {
		x.messages.begin(last)
	}
	return x
}

// lastMessage returns the highest number of a stream's chat messages in the batch, or 0.
func (b *batch) lastMessage(key []byte) (last uint64) {
	s := b.find(key)
	if s == nil {
		return 0
	}
	for rest := s.frames; len(rest) > 0; {
		frame, size, _ := wire.Next(rest, math.MaxInt32) // this node encoded the frames
		if rest = rest[size:]; frame.Kind == chat.KindMessage {
			seq, _ := chat.NumbersOf(frame.Body)
			last = max(last, seq)
		}
	}
	return last
}

// uncountTranslated undoes countTranslated. When the last member using another protocol leaves, the
// gateway stops refetching messages and tells the remaining members to fetch what they missed.
func (ln *lane) uncountTranslated(key []byte) {
	ln.mu.Lock()
	x := ln.mu.translated[string(key)]
	abandoned := x.members == 1 && x.hasGap()
	x.members--
	if x.members == 0 {
		delete(ln.mu.translated, x.key)
		delete(ln.mu.crowds, x)
	}
	if abandoned {
		ln.giveUp(x)
	}
	ln.mu.Unlock()
	if abandoned {
		ln.start()
	}
}

// HandleEntered handles the push that confirms a join (presence.KindEntered). The push carries the
// stream's latest message and edit numbers, and gap detection starts from them.
func (l *Loop) HandleEntered(body []byte) {
	in := pack.NewCursor(body)
	e, err := presence.DecodeEnteredEvent(&in)
	if err != nil || !e.HasLast {
		return
	}
	ln := l.fan.laneOfKey(e.Key)
	defer ln.start()
	ln.mu.Lock()
	defer ln.mu.Unlock()
	if x := ln.mu.translated[string(e.Key)]; x != nil {
		if e.Since == 0 {
			x.edits.begin(e.Change)
		} else if !x.messages.known {
			x.since = e.Since
		}
		x.messages.begin(e.Last)
		ln.noteSize(x, e.Count)
		if e.Count <= smallStreamMax {
			ln.pushChangesOf(e.Key) // this member's join event may already be pending
		}
	}
}

// admit reports whether a stream push can be sent now. If the push shows that earlier chat messages
// were missed, admit schedules a refetch. The caller holds mu.
func (ln *lane) admit(key []byte, kind grid.Kind, body []byte) bool {
	x := ln.mu.translated[string(key)]
	if x == nil {
		return true
	}
	now := true
	switch kind {
	case chat.KindMessage:
		seq, _ := chat.NumbersOf(body)
		now = x.messages.admit(seq)
	case chat.KindChanged:
		seq, change := chat.NumbersOf(body)
		x.edits.begin(change - 1)
		x.edits.hear(change)
		now = x.observeMessage(seq) && x.edits.admit(change)
	case chat.KindAt:
		in := pack.NewCursor(body)
		if at, err := chat.DecodeAtEvent(&in); err == nil {
			if at.Loaded && x.startUnknown() {
				x.messages.skipTo(at.Last)
			}
			x.messages.hear(at.Last)
			x.edits.hear(at.Change)
		}
	}
	if x.hasGap() {
		ln.repairSoon(x)
	}
	return now
}
