package chat

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// TestReaderOnALossyNetwork checks that a Reader delivers every stored message once and in order. The test loses,
// duplicates and reorders pushes. It also drops connections and restores the server to earlier states. In the end, the
// client must show the latest text of each recent message.
func TestReaderOnALossyNetwork(t *testing.T) { rapid.Check(t, follow) }

func follow(t *rapid.T) {
	w := wire{channels: New(), versions: map[uint64][]Message{}, void: map[uint64]bool{},
		has: map[uint64]Message{}, given: map[int64]bool{}}
	w.lossy = rapid.Bool().Draw(t, "changes are lost")
	if rapid.Bool().Draw(t, "archive") {
		w.archive = newMemArchive()
	}
	w.burst = rapid.SampledFrom([]int{1, 3, 150}).Draw(t, "burst")
	w.reader = NewReader(0)
	if w.quiet = rapid.Bool().Draw(t, "quiet"); w.quiet {
		w.read() // complete the history read that every new reader starts with
		w.serve(t)
		w.answer(t)
	}
	for range rapid.SampledFrom([]int{3, 30, 150}).Draw(t, "steps") {
		w.step(t)
	}
	w.heal(t)
	w.compare(t)
}

// wire simulates a channel, a client and the network between them.
type wire struct {
	content
	backup     *content // nil until a backup is taken
	restoredAt int64    // the restore time that the server announces
	stamp      int64
	burst      int
	lossy      bool // pushes of edits can be lost, not only pushes of new messages
	quiet      bool // disables random loss: the client misses pushes only while it is absent
	absent     bool // the client is off the stream and receives no pushes
	restored   bool // the server has gone back, and may have lost edits that the client has seen
	cameBack   bool // the client has replaced its reader

	pushes  []push
	request *HistoryRequest
	page    *HistoryReply

	reader *Reader
	last   uint64
	has    map[uint64]Message // the messages that the client displays
	given  map[int64]bool     // the times of all messages ever delivered
	passed bool               // the reader skipped messages that a restore may make available again
}

// content is the simulated server's chat state, plus every past version of each message for the test's checks.
type content struct {
	channels *Channels
	archive  *memArchive
	versions map[uint64][]Message // all versions of each message
	void     map[uint64]bool      // messages that the backend updated after their removal
}

// copied returns a deep copy, to simulate a backup or restore.
func (c *content) copied(t *rapid.T) *content {
	out := content{channels: gridtest.Recode(t, Decode, c.channels), void: maps.Clone(c.void),
		versions: map[uint64][]Message{}}
	for seq, all := range c.versions {
		out.versions[seq] = slices.Clone(all)
	}
	if c.archive != nil {
		out.archive = newMemArchive()
		for key, rows := range c.archive.rows {
			out.archive.rows[key] = maps.Clone(rows)
		}
	}
	return &out
}

// push is a message in flight, or a notice that pushes were lost.
type push struct {
	kind    grid.Kind // 0 if this is a notice that pushes were lost
	message Message
}

var lobby = roomKey("lobby")

func (w *wire) step(t *rapid.T) {
	switch rapid.SampledFrom([]string{"send", "send", "send", "change", "archive", "lose", "deliver", "deliver",
		"deliver", "read", "serve", "answer", "next", "next", "cut", "leave", "enter", "back up", "restore",
		"come back"}).Draw(t, "step") {
	case "send":
		for range rapid.IntRange(1, w.burst).Draw(t, "messages") {
			w.apply(t, KindSend, &SendRequest{lobby, "hello"})
		}
	case "leave":
		w.absent = true
	case "enter":
		w.enter()
	case "change":
		if w.absent && !w.lossy {
			return // an edit while the client is off the stream is a lost one
		}
		seq := rapid.Uint64Range(0, uint64(len(w.versions))).Draw(t, "seq")
		if rapid.Bool().Draw(t, "remove") {
			w.apply(t, KindRemove, &RemoveRequest{Key: lobby, Seq: seq})
		} else {
			w.apply(t, KindUpdate, &UpdateRequest{Key: lobby, Seq: seq, Content: fmt.Sprint("at ", w.stamp)})
		}
	case "archive":
		if w.archive != nil {
			archiveAll(t, w.channels, w.archive, 1<<20)
		}
	case "lose":
		if w.quiet {
			return
		}
		w.lose(rapid.IntRange(0, len(w.pushes)).Draw(t, "push"))
	case "deliver":
		w.deliver(t)
	case "read":
		w.read()
	case "serve":
		w.serve(t)
	case "answer":
		w.answer(t)
	case "next":
		w.next(t, rapid.IntRange(1, 200).Draw(t, "deliveries"))
	case "cut":
		if w.quiet {
			return
		}
		for i := range slices.Backward(w.pushes) {
			w.lose(i)
		}
		w.request, w.page = nil, nil
		w.reader.Connected(w.restoredAt)
	case "back up":
		w.backup = w.copied(t)
	case "restore":
		if w.backup != nil && w.lossy && !w.quiet {
			w.restore(t)
		}
	case "come back":
		if w.lossy && !w.quiet && w.last > 0 {
			w.cameBack = true
			w.reader = NewReader(w.last)
			w.reader.Sent(w.has[w.last].Time)
			w.reader.Connected(w.restoredAt)
			w.pushes, w.request, w.page = nil, nil, nil
		}
	}
}

// restore restores the server from the backup and reconnects the client. Sometimes the server does not announce the
// restore, as happens when its files are simply copied back. A history page that was read before the restore may still
// arrive afterwards.
func (w *wire) restore(t *rapid.T) {
	w.restored = true
	w.content = *w.backup.copied(t)
	for seq, m := range w.has {
		m.Revision = 0 // forget the revision, because a restored server reuses revision numbers
		w.has[seq] = m
	}
	w.pushes = nil
	if w.page == nil {
		w.request = nil
	}
	if w.stamp++; rapid.Bool().Draw(t, "announced") {
		w.restoredAt = w.stamp
	}
	w.reader.Connected(w.restoredAt)
}

// apply executes a command and queues its pushes.
func (w *wire) apply(t *rapid.T, kind grid.Kind, r request) {
	var a grid.Archive
	if w.archive != nil {
		a = w.archive
	}
	_, body, err := prepare(a, &server, kind, r)
	if err != nil {
		t.Fatal(err)
	}
	w.stamp++
	var effects grid.Effects
	turn := grid.Turn{Stamp: w.stamp, Members: everyone{}, Effects: &effects}
	_, err = w.channels.Apply(&turn, kind, body, nil)
	if code := fault.CodeOf(err); code != fault.OK && code != fault.NotFound && code != fault.FailedPrecondition {
		t.Fatal(err)
	}
	for _, h := range effects.Pushes {
		e := gridtest.Whole(effects.Of(h.Body), DecodeMessageEvent)
		if e.Key != lobby || string(effects.Of(h.Stream)) != lobby {
			t.Fatalf("an event for %q on %q", e.Key, effects.Of(h.Stream))
		}
		m := e.Message
		if !w.absent {
			w.pushes = append(w.pushes, push{h.Kind, m})
		}
		now := m
		if old := w.versions[m.Seq]; m.isAmendment() {
			now = old[len(old)-1]
			if !now.revise(&m) {
				// The slot accepted an update to a removed message, because only the archive knows of the removal.
				w.void[m.Seq] = true
				continue
			}
		}
		w.versions[m.Seq] = append(w.versions[m.Seq], now)
	}
}

// enter makes the client join the stream, and queues a push with the latest message number.
func (w *wire) enter() {
	w.absent = false
	last, change := w.channels.Last([]byte(lobby))
	w.pushes = append(w.pushes, push{KindAt, Message{Seq: last, Revision: change}})
}

// lose replaces a queued push with a notice that pushes were lost.
func (w *wire) lose(i int) {
	if i < len(w.pushes) && (w.lossy || w.pushes[i].kind == KindMessage) {
		w.pushes[i] = push{}
	}
}

// deliver delivers one of the oldest pushes, and sometimes leaves a duplicate in the queue.
func (w *wire) deliver(t *rapid.T) {
	if len(w.pushes) == 0 {
		return
	}
	i := rapid.IntRange(0, min(3, len(w.pushes)-1)).Draw(t, "push")
	w.arrive(t, w.pushes[i])
	if rapid.IntRange(0, 3).Draw(t, "again") < 3 {
		w.pushes = slices.Delete(w.pushes, i, i+1)
	}
}

func (w *wire) arrive(t *rapid.T, p push) {
	switch m := p.message; p.kind {
	case 0:
		w.reader.Missed()
	case KindAt:
		w.reader.At(m.Seq)
		w.reader.ChangedAt(m.Revision)
	case KindMessage:
		w.reader.Push(m)
	case KindChanged:
		if w.reader.Changed(m) {
			w.showChange(t, m)
		}
	}
}

// showChange applies a change that the reader has reported. A new reader may repeat the changes of an earlier one.
func (w *wire) showChange(t *rapid.T, m Message) {
	old, shown := w.has[m.Seq]
	isRepeated := shown && m.Revision <= old.Revision
	if m.Seq > w.last || isRepeated && !w.cameBack {
		t.Fatalf("revision %d of message %d is news, after %d of %d", m.Revision, m.Seq, old.Revision, w.last)
	}
	if shown {
		old.revise(&m)
		w.has[m.Seq] = old
	}
}

func (w *wire) read() {
	if from, ok := w.reader.Fetch(); ok {
		w.request, w.page = &HistoryRequest{Key: lobby, From: from, Limit: HistoryMessagesMax}, nil
	}
}

func (w *wire) serve(t *rapid.T) {
	if w.request == nil || w.page != nil {
		return
	}
	var a grid.Archive
	if w.archive != nil {
		a = w.archive
	}
	page, err := ask(w.channels, a, KindHistory, w.request, DecodeHistoryReply)
	if err != nil {
		t.Fatal(err)
	}
	w.page = &page
}

func (w *wire) answer(t *rapid.T) {
	if w.page != nil {
		if kept, reset := w.reader.Reset(); reset {
			w.forget(t, kept)
		}
		for _, m := range w.reader.Page(w.request.From, w.page) {
			w.showChange(t, m)
		}
		w.request, w.page = nil, nil
	}
}

// next takes the deliverable messages from the Reader, and checks them against the simulated server.
func (w *wire) next(t *rapid.T, most int) {
	for range most {
		if kept, reset := w.reader.Reset(); reset {
			w.forget(t, kept)
		}
		m, gone, ok := w.reader.Next()
		if !ok {
			return
		}
		if m.Seq != w.last+1+gone || !w.void[m.Seq] && !slices.Contains(w.versions[m.Seq], m) {
			t.Fatalf("message %+v, and %d gone, behind %d", m, gone, w.last)
		}
		w.passed = w.passed || gone > 0 && w.backup != nil
		if w.given[m.Time] {
			t.Fatalf("message %+v was given before", m)
		}
		w.last, w.has[m.Seq], w.given[m.Time] = m.Seq, m, true
		if w.reader.Last() != m.Seq {
			t.Fatalf("the last delivered is %d, not %d", w.reader.Last(), m.Seq)
		}
	}
}

// forget drops the client's messages whose numbers the server reused after a restore.
func (w *wire) forget(t *rapid.T, kept uint64) {
	w.last = w.reader.Last()
	w.passed = w.passed || kept < w.last
	for seq, m := range w.has {
		now, is := w.versions[seq]
		switch same := is && now[0].Time == m.Time; {
		case seq > kept:
			if same && w.archive != nil {
				t.Fatalf("message %d is still there, and to be forgotten as all above %d", seq, kept)
			}
			delete(w.has, seq)
		case !same:
			t.Fatalf("message %d has become another one, and all up to %d is to be kept", seq, kept)
		}
	}
}

// heal delivers all pushes, and serves reads until the client has caught up.
func (w *wire) heal(t *rapid.T) {
	w.serve(t)
	w.answer(t)
	if w.absent {
		w.enter()
	}
	for _, p := range w.pushes {
		w.arrive(t, p)
		w.next(t, 1000)
	}
	for range 10 + len(w.versions)/10 {
		w.next(t, 1000)
		w.read()
		w.serve(t)
		w.answer(t)
	}
	w.next(t, 1000)
	if from, ok := w.reader.Fetch(); ok {
		t.Fatalf("the reader still wants to read from %d", from)
	}
}

func (w *wire) compare(t *rapid.T) {
	if w.last != uint64(len(w.versions)) {
		t.Fatalf("delivered up to %d of %d", w.last, len(w.versions))
	}
	info, err := ask(w.channels, nil, KindInfo, &InfoRequest{lobby}, DecodeInfoReply)
	if err != nil {
		t.Fatal(err)
	}
	for seq, versions := range w.versions {
		m, shown := w.has[seq]
		isStored := w.archive != nil || seq >= info.First
		isRecent := seq+TailMessages > w.last
		mustBeCurrent := !w.lossy || !w.restored && isStored && isRecent
		switch {
		case !shown && !w.given[versions[0].Time] && (w.archive != nil || seq >= info.First && !w.passed):
			t.Fatalf("message %d was not delivered", seq)
		case shown && mustBeCurrent && !w.void[seq] && m != versions[len(versions)-1]:
			t.Fatalf("message %d is shown as %+v, and is %+v", seq, m, versions[len(versions)-1])
		}
	}
}

// FuzzReader feeds a Reader arbitrary pushes and pages. It must deliver in order without duplicates, respect its buffer
// limit and fetch missing messages.
func FuzzReader(f *testing.F) {
	f.Add([]byte{0, 1, 0, 3, 2, 0, 3, 4, 0, 0, 2, 3, 1, 5, 2, 7, 3, 0})
	f.Add([]byte{0, 5, 0, 9, 1, 7, 4, 1, 2, 3, 9, 5, 6, 0, 200, 3, 3, 3})
	f.Fuzz(func(t *testing.T, data []byte) {
		in := script{data}
		r := NewReader(uint64(in.byte() % 3))
		last, revisions := r.Last(), map[uint64]uint64{}
		for len(in.data) > 0 {
			switch m := in.message(); in.byte() % 9 {
			case 0:
				r.Push(m)
			case 1:
				if r.Changed(m) && (m.Seq > last || m.Revision <= revisions[m.Seq]) {
					t.Fatalf("%+v is news, behind %d and revision %d", m, last, revisions[m.Seq])
				} else if m.Seq <= last {
					revisions[m.Seq] = max(revisions[m.Seq], m.Revision)
				}
			case 2:
				page := HistoryReply{First: uint64(in.byte()), Last: in.seq(), Change: uint64(in.byte() % 16)}
				for range in.byte() % 8 {
					page.Messages = append(page.Messages, in.message())
				}
				r.Page(in.seq(), &page)
			case 3:
				for range in.byte() {
					if _, reset := r.Reset(); reset {
						last, revisions = r.Last(), map[uint64]uint64{}
					}
					m, gone, ok := r.Next()
					if !ok {
						break
					}
					if m.Seq <= last || m.Seq-last != 1+gone || r.Last() != m.Seq {
						t.Fatalf("message %d with %d gone behind %d", m.Seq, gone, last)
					}
					last, revisions[m.Seq] = m.Seq, max(revisions[m.Seq], m.Revision)
				}
			case 7:
				r.At(m.Seq)
			case 4:
				r.Missed()
			case 5:
				r.Lost()
			case 6:
				if from, ok := r.Fetch(); ok && from <= last && !r.resync.pending && from != r.reread.from {
					t.Fatalf("asks for %d, and has %d", from, last)
				}
			case 8:
				r.Connected(int64(in.byte() % 8))
				clear(revisions)
			}
			if len(r.ahead) > AheadMessagesMax {
				t.Fatalf("holds %d messages", len(r.ahead))
			}
		}
	})
}

// FuzzReaderFollows runs TestReaderOnALossyNetwork with input from the fuzzer.
func FuzzReaderFollows(f *testing.F) { f.Fuzz(rapid.MakeFuzz(follow)) }

// script generates test values from fuzz input.
type script struct{ data []byte }

func (s *script) byte() byte {
	if len(s.data) == 0 {
		return 0
	}
	b := s.data[0]
	s.data = s.data[1:]
	return b
}

// seq returns a message number that is usually small, and sometimes near the maximum.
func (s *script) seq() uint64 {
	if b := s.byte(); b < 250 {
		return uint64(b)
	}
	return seqEnd - 128 + uint64(s.byte())
}

func (s *script) message() Message {
	return Message{Seq: s.seq(), Time: int64(s.byte() % 4), Revision: uint64(s.byte() % 16), Content: "x"}
}
