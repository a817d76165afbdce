package chat

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// TestChannelsAgainstModel runs random requests against Channels and a simple model, and compares every reply and the
// final state. Between requests it restarts archivers, finishes delayed history reads, and clones and restores the
// state.
func TestChannelsAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := world{channels: New(), lists: naive{}, memArchive: newMemArchive(), stamp: 1_000_000}
		w.mode = rapid.SampledFrom([]string{"always", "never", "mixed"}).Draw(t, "archive")
		w.burst = rapid.SampledFrom([]int{1, 5, 120}).Draw(t, "burst")
		w.length = rapid.SampledFrom([]int{1, 60, 300, ContentBytesMax}).Draw(t, "length")
		w.keeps = rapid.SampledFrom([][]int{{0}, {KeepBytesMin}, {0, KeepBytesMin, 100_000, KeepBytesMax}}).
			Draw(t, "keeps")
		if rapid.Bool().Draw(t, "old") {
			w.age(t)
		}
		for range rapid.SampledFrom([]int{4, 30, 80}).Draw(t, "steps") {
			w.step(t)
		}
		w.compare(t)
	})
}

// age sends so many messages that each room's oldest ones are dropped from memory.
func (w *world) age(t *rapid.T) {
	for range 3 {
		for _, key := range rooms {
			for range 100 {
				w.sendOne(t, key, w.archive(t), caller(1), w.length)
			}
		}
		w.archiveAll(t)
	}
}

type world struct {
	channels   *Channels
	lists      naive
	memArchive *memArchive
	stamp      int64
	mode       string // when commands use the archive: "always", "never" or "mixed"
	burst      int
	length     int
	keeps      []int // in-memory history sizes to choose from, in bytes
	batches    []batch
	pages      []page
	clones     []clone
}

// batch holds messages that an archiver has fetched but not yet acknowledged.
type batch struct {
	rows   []grid.ArchiveRow
	done   []ArchivedRequest
	stored bool
}

// page is an unfinished history read with its expected result.
type page struct {
	read *read
	r    HistoryRequest
	who  grid.Caller
	last InfoReply
	seqs []uint64
	from map[uint64]int // the oldest acceptable version of each message
}

// clone holds a copy of the channels, and the bytes that the copy must still encode to.
type clone struct {
	channels *Channels
	want     []byte
}

// archive returns the archive to use for the next command, or nil.
func (w *world) archive(t *rapid.T) grid.Archive {
	if w.mode == "always" || w.mode == "mixed" && rapid.IntRange(0, 3).Draw(t, "with archive") > 0 {
		return w.memArchive
	}
	return nil
}

var rooms = []string{roomKey("lobby"), roomKey("größe"), roomKey("z")}

func (w *world) step(t *rapid.T) {
	key := rapid.SampledFrom(rooms).Draw(t, "room")
	w.stamp += 10
	switch rapid.SampledFrom([]string{
		"clone", "recode", "archive all", "take", "take", "delete a user",
		"archive step", "archive step", "archive step", "archive step",
		"change", "change", "change", "change", "read", "read", "complete", "complete", "send", "send", "send", "send",
	}).Draw(t, "step") {
	case "clone":
		w.clones = append(w.clones, clone{w.channels.Clone(), w.lists.encode()})
	case "recode":
		w.channels = gridtest.Recode(t, Decode, w.channels)
	case "archive all":
		w.archiveAll(t)
	case "delete a user":
		w.deleteUser(t)
	case "take":
		w.take(t)
	case "archive step":
		w.archiveStep(t)
	case "change":
		for range rapid.IntRange(1, 4).Draw(t, "changes") {
			w.change(t, key)
		}
	case "read":
		w.read(t, key)
	case "complete":
		w.complete(t)
	case "send":
		w.send(t, key)
	}
}

// who picks a random caller: the backend, or a player who may be shadow-banned.
func who(t *rapid.T) grid.Caller {
	if i := rapid.IntRange(0, 3).Draw(t, "who"); i > 0 {
		c := caller(i)
		c.Shadowed = rapid.IntRange(0, 3).Draw(t, "shadowed") == 0
		return c
	}
	return server
}

func (w *world) send(t *rapid.T, key string) {
	a, from := w.archive(t), who(t)
	from.Names = rapid.SampledFrom([]grid.Names{{}, {Username: "ann"}, {Username: "größe", DisplayName: "G"},
		{Username: strings.Repeat("n", 128), DisplayName: strings.Repeat("王", 255)}}).Draw(t, "names")
	from.Limits = &grid.Limits{grid.TailBytesBound: rapid.SampledFrom(w.keeps).Draw(t, "keep")}
	length := rapid.IntRange(1, w.length).Draw(t, "bytes")
	for range rapid.IntRange(1, w.burst).Draw(t, "messages") {
		w.sendOne(t, key, a, from, length)
	}
}

func (w *world) sendOne(t *rapid.T, key string, a grid.Archive, from grid.Caller, length int) {
	w.stamp++
	r := SendRequest{key, strings.Repeat("x", length)}
	got, err := do(w.channels, a, &from, KindSend, w.stamp, &r, DecodeSendReply)
	want, code := w.lists.send(&r, &from, a != nil, w.stamp)
	same(t, "send", got, want, err, code)
}

// seq picks a random message number, which may be invalid. The number is usually near the oldest or newest message in
// memory.
func (w *world) seq(t *rapid.T, key string) uint64 {
	x := w.lists[key]
	if x == nil {
		return 1
	}
	near := uint64(rapid.IntRange(0, 3).Draw(t, "near"))
	switch rapid.SampledFrom([]string{"first", "below", "below", "last", "any"}).Draw(t, "at") {
	case "first":
		return x.first + near
	case "below":
		return max(x.first, 1+near) - 1 - near
	case "last":
		return x.last() + 1 - min(near, x.last())
	}
	return rapid.Uint64Range(0, x.last()+1).Draw(t, "seq")
}

func (w *world) change(t *rapid.T, key string) {
	a, by, seq := w.archive(t), who(t), w.seq(t, key)
	if rapid.Bool().Draw(t, "remove") {
		r := RemoveRequest{Key: key, Seq: seq}
		got, err := do(w.channels, a, &by, KindRemove, w.stamp, &r, DecodeChangeReply)
		want, code := w.lists.change(key, seq, "", &by, a != nil, w.stamp)
		same(t, "remove", got, want, err, code)
		return
	}
	length := rapid.IntRange(1, ContentBytesMax).Draw(t, "bytes")
	r := UpdateRequest{Key: key, Seq: seq, Content: strings.Repeat("y", length)}
	got, err := do(w.channels, a, &by, KindUpdate, w.stamp, &r, DecodeChangeReply)
	want, code := w.lists.change(key, seq, r.Content, &by, a != nil, w.stamp)
	same(t, "update", got, want, err, code)
}

// deleteUser erases a random user's messages from the archive, the channels and the model.
func (w *world) deleteUser(t *rapid.T) {
	user := who(t).User
	if err := w.memArchive.DeleteUser(t.Context(), user); err != nil {
		t.Fatal(err)
	}
	has := w.channels.HasUser(user)
	w.channels.DeleteUser(&grid.Turn{Stamp: w.stamp, Members: everyone{}}, user)
	if had := w.lists.deleteUser(user); has != had || w.channels.HasUser(user) {
		t.Fatalf("has the user sent anything? %v, want %v", has, had)
	}
}

// take simulates an archiver fetching a batch of unarchived messages.
func (w *world) take(t *rapid.T) {
	rows, done := w.channels.Backlog(rapid.SampledFrom([]int{1, 10_000, 1 << 22, 1 << 22}).Draw(t, "backlog"))
	pending := false
	for _, x := range w.lists {
		pending = pending || x.stored.pending() || x.changed.pending()
	}
	if w.channels.Pending() != pending || pending != (len(done) > 0) {
		t.Fatalf("pending %v, %d to acknowledge, want %v", w.channels.Pending(), len(done), pending)
	}
	w.batches = append(w.batches, batch{rows: rows, done: done})
}

// archiveStep picks a random batch that an archiver has fetched. It either stores the batch in the archive, possibly
// for a second time, or acknowledges the batch.
func (w *world) archiveStep(t *rapid.T) {
	if len(w.batches) == 0 {
		return
	}
	i := rapid.IntRange(0, len(w.batches)-1).Draw(t, "batch")
	b := &w.batches[i]
	switch {
	case !b.stored || rapid.IntRange(0, 4).Draw(t, "again") == 4:
		if err := w.memArchive.Store(b.rows); err != nil {
			t.Fatal(err)
		}
		b.stored = true
	default:
		if err := acknowledge(w.channels, b.done); err != nil {
			t.Fatal(err)
		}
		for _, r := range b.done {
			w.lists[r.Key].archived(&r)
		}
		w.batches = slices.Delete(w.batches, i, i+1)
	}
}

// archiveAll runs the simulated archiver until all messages and edits are archived.
func (w *world) archiveAll(t *rapid.T) {
	for _, x := range w.lists {
		for x.stored.pending() || x.changed.pending() {
			w.batches = nil
			w.take(t)
			w.archiveStep(t)
			w.archiveStep(t)
		}
	}
}

// read starts a history read. If archiving is always on, the read may be completed at any later time. It must return
// the messages that existed when it started, although they may have newer edits.
func (w *world) read(t *rapid.T, key string) {
	a := w.archive(t)
	p := page{r: HistoryRequest{Key: key, From: w.seq(t, key)}, who: who(t), from: map[uint64]int{}}
	p.r.Limit = rapid.IntRange(1, HistoryMessagesMax).Draw(t, "limit")
	p.r.Backward = rapid.Bool().Draw(t, "backward")
	if rapid.IntRange(0, 3).Draw(t, "the end") == 0 {
		p.r.From = 0
	}
	if x := w.lists[key]; x != nil {
		s, _ := a.(*memArchive)
		p.last, p.seqs = InfoReply{x.lowest(a != nil), x.last(), x.changes}, x.page(&p.r, s)
		for _, seq := range p.seqs {
			// Expect a message's latest edit only if that edit cannot have been lost. While archiving is off, an edited
			// message may be dropped from memory without being archived.
			if seq >= x.first || w.mode == "always" {
				p.from[seq] = len(x.all[seq-1]) - 1
			}
		}
	}
	info, err := ask(w.channels, a, KindInfo, &InfoRequest{key}, DecodeInfoReply)
	same(t, "info", info, p.last, err, fault.OK)
	p.read = beginAs(&p.who, w.channels, a, KindHistory, &p.r)
	w.pages = append(w.pages, p)
	if w.mode == "mixed" {
		// Finish the read now. A pending archive batch could otherwise store messages that were already dropped from
		// memory, which would change the expected page.
		w.complete(t)
	}
}

func (w *world) complete(t *rapid.T) {
	if len(w.pages) == 0 {
		return
	}
	p := w.pages[0]
	w.pages = w.pages[1:]
	got, err := end(p.read, DecodeHistoryReply)
	same(t, "history", InfoReply{got.First, got.Last, got.Change}, p.last, err, fault.OK)
	sum, whole := 0, 0 // page size in bytes, as received and before shadow ban filtering
	seqs := p.seqs
	if missing := len(seqs) - len(got.Messages); missing > 0 && p.r.Backward {
		seqs = seqs[missing:]
	}
	for i, m := range got.Messages {
		sum += size(m)
		if i >= len(seqs) || m.Seq != seqs[i] {
			t.Fatalf("%+v gave message %d as number %d: want %v", p.r, m.Seq, i, p.seqs)
		}
		versions := w.lists[p.r.Key].all[m.Seq-1][p.from[m.Seq]:]
		i := slices.IndexFunc(versions, func(v Message) bool { return alike(m, seenBy(&p.who, v)) })
		if i >= 0 {
			whole += max(size(m), size(versions[i]))
		} else {
			t.Fatalf("%+v gave %.200v, which it was not then or later", p.r, fmt.Sprint(m))
		}
	}
	const longest = headBytesMax + ContentBytesMax + 6 + timeBytes + 1 + grid.NameBytesMax + 4*grid.TextCharactersMax
	if len(got.Messages) < len(p.seqs) && (whole+longest <= HistoryBytesMax || len(got.Messages) == 0) {
		t.Fatalf("%+v gave %d messages of %d bytes, want %v", p.r, len(got.Messages), sum, p.seqs)
	}
	if sum > HistoryBytesMax && len(got.Messages) > 1 {
		t.Fatalf("%+v gave %d bytes", p.r, sum)
	}
}

// compare checks the state and all clones against the model. It then archives everything, and checks that the archive
// has every message.
func (w *world) compare(t *rapid.T) {
	want := w.lists.encode()
	if w.channels.Len() != len(w.lists) || !bytes.Equal(gridtest.Encode(w.channels), want) {
		t.Fatal("the encoding is not the model's")
	}
	again := gridtest.Recode(t, Decode, w.channels)
	if !bytes.Equal(gridtest.Encode(again), want) || again.Pending() != w.channels.Pending() {
		t.Fatal("decoding and encoding again gives other bytes")
	}
	for i, c := range w.clones {
		if !bytes.Equal(gridtest.Encode(c.channels), c.want) {
			t.Fatalf("clone %d of %d has changed", i, len(w.clones))
		}
	}
	for len(w.pages) > 0 {
		w.complete(t)
	}
	archiveAll(t, w.channels, w.memArchive, 50_000)
	if w.mode != "always" {
		return
	}
	for key, x := range w.lists {
		for seq := range x.all {
			m, err := parse(w.memArchive.rows[key][uint64(seq+1)])
			if now := x.now(uint64(seq + 1)); err != nil || !alike(m, now) {
				t.Fatalf("message %d is archived as %.200v, want %.200v: %v", seq+1, m, now, err)
			}
		}
	}
}

// same fails the test unless the reply and error code are as expected.
func same[R comparable](t rapid.TB, what string, got, want R, err error, code fault.Code) {
	t.Helper()
	if fault.CodeOf(err) != code {
		t.Fatalf("%s: %v, want %v", what, err, code)
	}
	if code == fault.OK && got != want {
		t.Fatalf("%s:\ngot  %+v\nwant %+v", what, got, want)
	}
}
