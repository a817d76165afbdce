package broadcast

import (
	"cmp"
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// A repair reads the chat messages that this gateway missed and pushes them to the local members.
// If the repair fails, the members are notified of the loss. Clients that cannot fetch missed
// messages themselves, such as Nakama's SDKs, are then disconnected.

// ReadHistory reads a page of a channel's history with backend rights.
type ReadHistory func(r *chat.HistoryRequest) (chat.HistoryReply, error)

// History returns a ReadHistory that queries the shards. Its calls fail once ctx ends.
func History(ctx context.Context, calls grid.Calls) ReadHistory {
	return func(r *chat.HistoryRequest) (chat.HistoryReply, error) {
		return call.Do(ctx, calls, grid.Caller{Server: true}, chat.History, r)
	}
}

// repairSoon schedules a refetch of the stream's missed messages, unless one is pending. The caller
// holds mu.
func (ln *lane) repairSoon(x *translated) {
	if x.repairing {
		return
	}
	x.repairing = true
	ln.mu.broken = append(ln.mu.broken, x)
	if ln.mu.repairers < repairersMax {
		ln.mu.repairers++
		ln.fan.background.Go(ln.repairAll)
	}
}

// repairAll refetches missed messages for the queued streams, round-robin, until no stream has a
// gap.
func (ln *lane) repairAll() {
	ln.mu.Lock()
	defer ln.mu.Unlock()
	for len(ln.mu.broken) > 0 && !ln.fan.closed.Load() {
		x := ln.mu.broken[0]
		ln.mu.broken[0], ln.mu.broken = nil, ln.mu.broken[1:]
		err := ln.findStart(x)
		messages, edits := x.messages, x.edits
		ln.mu.Unlock()
		if err == nil {
			err = ln.repairMessages(x, messages)
		}
		if err == nil {
			err = ln.repairEdits(x, edits)
		}
		ln.mu.Lock()
		if err != nil && x.hasGap() && !ln.fan.closed.Load() {
			ln.fan.log.Warn("cannot recover missed chat messages; closing the affected sockets",
				"room", x.key[1:], "error", err)
			ln.giveUp(x)
		}
		if x.repairing = x.hasGap(); x.repairing {
			ln.mu.broken = append(ln.mu.broken, x)
		}
		ln.mu.Unlock()
		ln.start()
		ln.mu.Lock()
	}
	ln.mu.repairers--
}

// findStart reads a chat channel's history to find where delivery should start, skipping messages
// sent before the first member joined. It is needed only if the channel was not in memory at that
// join, and the push sent on loading the channel was lost. The caller holds mu, which findStart
// releases while it reads.
func (ln *lane) findStart(x *translated) error {
	r := &chat.HistoryRequest{Key: x.key, Backward: true}
	for read := 0; x.startUnknown() && read <= RepairMessagesMax; {
		ln.mu.Unlock()
		page, err := ln.fan.history(r)
		ln.mu.Lock()
		if err != nil || len(page.Messages) == 0 {
			return err
		}
		for _, m := range page.Messages {
			if m.Time < x.since {
				x.messages.skipTo(m.Seq)
			}
		}
		if read, r.From = read+len(page.Messages), page.Messages[0].Seq-1; r.From == 0 {
			break
		}
	}
	return nil
}

// repairMessages reads the missing messages from the chat history and pushes them. It also pushes
// any newer messages on the last history page, because live pushes are dropped while earlier
// messages are missing.
func (ln *lane) repairMessages(x *translated, s sequence) error {
	if s.heard-s.pushed > RepairMessagesMax {
		return fault.New(fault.OutOfRange, "%d messages were missed: at most %d can be recovered",
			s.heard-s.pushed, RepairMessagesMax)
	}
	for next := s.pushed + 1; next <= s.heard; {
		page, err := ln.fan.history(&chat.HistoryRequest{Key: x.key, From: next})
		if err != nil {
			return err
		}
		n := 0
		for n < len(page.Messages) && page.Messages[n].Seq == next+uint64(n) {
			n++
		}
		if n == 0 {
			return fault.New(fault.NotFound, "message %d is gone", next)
		}
		ln.mu.Lock()
		for _, m := range page.Messages[:n] {
			ln.pushAgain(x, &x.messages, m.Seq, chat.KindMessage, m)
		}
		ln.mu.Unlock()
		ln.start()
		next += uint64(n)
	}
	return nil
}

// repairEdits searches recent chat messages for edits whose pushes were lost, and pushes them. A
// message stores only its latest edit, so a lost edit may have been overwritten. An edit that is
// not found is therefore an error only if no newer edit is found either.
func (ln *lane) repairEdits(x *translated, s sequence) error {
	var changed []chat.Message
	r, latest := &chat.HistoryRequest{Key: x.key, Backward: true}, s.pushed
	for read := 0; uint64(len(changed)) < s.heard-s.pushed && read < RepairMessagesMax; {
		page, err := ln.fan.history(r)
		if err != nil {
			return err
		}
		if len(page.Messages) == 0 {
			break
		}
		read += len(page.Messages)
		for _, m := range page.Messages {
			if latest = max(latest, m.Revision); s.pushed < m.Revision && m.Revision <= s.heard {
				changed = append(changed, m)
			}
		}
		first := min(page.Messages[0].Seq, page.Messages[len(page.Messages)-1].Seq)
		if r.From = first - 1; r.From == 0 {
			break
		}
	}
	if latest < s.heard {
		return fault.New(fault.NotFound, "edit %d was not found in recent messages", s.heard)
	}
	slices.SortFunc(changed, func(a, b chat.Message) int {
		return cmp.Compare(a.Revision, b.Revision)
	})
	ln.mu.Lock()
	defer ln.mu.Unlock()
	for _, m := range changed {
		if !x.observeMessage(m.Seq) {
			return nil // the edited message is missing too; the next refetch sends both
		}
		ln.pushAgain(x, &x.edits, m.Revision, chat.KindChanged, m)
	}
	x.edits.skipTo(s.heard)
	return nil
}

// pushAgain pushes a refetched message or edit with number n, unless the original push has arrived
// meanwhile. The caller holds mu.
func (ln *lane) pushAgain(x *translated, s *sequence, n uint64, kind grid.Kind, m chat.Message) {
	if n <= s.pushed || x.members == 0 {
		return
	}
	s.skipTo(n)
	key, e := []byte(x.key), chat.MessageEvent{Key: x.key, Message: m}
	ln.pushChangesOf(key)
	for to, body := range e.Pushes {
		ln.push(grid.SlotOf(key), key, to, kind, body)
	}
}

// giveUp stops trying to recover a stream's missed messages and edits, and notifies the stream's
// members of the loss. The caller holds mu.
func (ln *lane) giveUp(x *translated) {
	x.messages.skipTo(x.messages.heard)
	x.edits.skipTo(x.edits.heard)
	key := []byte(x.key)
	ln.miss(grid.SlotOf(key), key)
}
