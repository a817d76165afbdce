package chat

import (
	"fmt"
	"slices"
	"testing"
)

// said returns a test message numbered seq.
func said(seq uint64) Message { return Message{Seq: seq, Time: 1, Content: fmt.Sprint(seq)} }

// pageOf returns a page with the given message numbers.
func pageOf(last uint64, numbers ...uint64) *HistoryReply {
	p := &HistoryReply{First: 1, Last: last}
	for _, seq := range numbers {
		p.Messages = append(p.Messages, said(seq))
	}
	return p
}

// taken drains the reader and returns the delivered message numbers. A negative value -n in the result stands for n
// skipped messages.
func taken(r *Reader) (out []int) {
	for m, gone, ok := r.Next(); ok; m, gone, ok = r.Next() {
		if gone > 0 {
			out = append(out, -int(gone))
		}
		out = append(out, int(m.Seq))
	}
	return out
}

func wants(t *testing.T, r *Reader, from uint64, deliveries ...int) {
	t.Helper()
	if got := taken(r); !slices.Equal(got, deliveries) {
		t.Fatalf("delivered %v, want %v", got, deliveries)
	}
	if got, _ := r.Fetch(); got != from {
		t.Fatalf("wants to read from %d, want %d", got, from)
	}
}

func TestReaderFillsGaps(t *testing.T) {
	r := NewReader(4)
	wants(t, r, 5) // a new reader starts by fetching the history after its position
	r.Push(said(7))
	wants(t, r, 0)
	r.Page(5, pageOf(6, 5, 6))
	wants(t, r, 0, 5, 6, 7)
	r.Push(said(8))
	r.Push(said(8))
	r.Push(said(5))
	wants(t, r, 0, 8)
	r.Push(said(11))
	r.Push(said(10))
	wants(t, r, 9)
	r.Push(said(9)) // the missing push arrives late, before the fetched page
	wants(t, r, 0, 9, 10, 11)
	r.Page(9, pageOf(11, 9, 10, 11))
	wants(t, r, 0)
	if r.Last() != 11 {
		t.Errorf("at %d", r.Last())
	}
}

func TestReaderReadsAgainWhenMoreMayBeMissing(t *testing.T) {
	r := NewReader(0)
	wants(t, r, 1)
	r.Missed() // the lost push may be newer than the pending page, so another read is needed
	wants(t, r, 0)
	r.Page(1, pageOf(2, 1, 2))
	wants(t, r, 3, 1, 2)
	r.Lost()
	wants(t, r, 3)
	r.Page(3, pageOf(2))
	wants(t, r, 0)
	r.Push(said(200))
	wants(t, r, 3)
	r.Page(3, pageOf(200, 3, 4, 5)) // the page ends before the gap is filled
	wants(t, r, 6, 3, 4, 5)
}

func TestReaderReportsWhatIsGone(t *testing.T) {
	r := NewReader(0)
	r.Push(said(3))
	wants(t, r, 1)
	r.Page(1, pageOf(50, 40, 41))
	wants(t, r, 42, -2, 3, -36, 40, 41)
	r.Page(42, pageOf(50, 42, 45, 50))
	wants(t, r, 0, 42, -2, 45, -4, 50)
	r.Missed()
	wants(t, r, 51)
	r.Page(51, pageOf(60)) // an invalid reply, which must not make the reader loop
	wants(t, r, 0)
	r.Push(said(61))
	wants(t, r, 0, -10, 61)
}

// TestReaderTakesPagesFromFurtherOn gives a reader a history page that starts beyond the reader's position. The reader
// must not skip the messages in between.
func TestReaderTakesPagesFromFurtherOn(t *testing.T) {
	r := NewReader(4)
	r.Page(10, pageOf(12, 10, 12))
	wants(t, r, 5)
	r.Page(5, pageOf(12, 5, 6, 7, 8, 9))
	wants(t, r, 11, 5, 6, 7, 8, 9, 10)
	r.Page(11, pageOf(12, 12))
	wants(t, r, 0, -1, 12)
}

// TestFullReaderSkipsLostMessages fills a reader's buffer while an earlier message is missing. The reader must make
// progress once a history page shows that the server no longer stores that message.
func TestFullReaderSkipsLostMessages(t *testing.T) {
	r := NewReader(0)
	for seq := range uint64(600) {
		r.Push(said(seq + 2))
	}
	if len(r.ahead) != AheadMessagesMax {
		t.Fatalf("holds %d", len(r.ahead))
	}
	from, _ := r.Fetch()
	r.Page(from, pageOf(5001, 5000, 5001))
	if got := taken(r); len(got) != 1+AheadMessagesMax || got[0] != -1 || got[1] != 2 {
		t.Fatalf("delivered %v", got)
	}
	wants(t, r, 5000)
}

func TestReaderReportsChangesOfDelivered(t *testing.T) {
	change := func(seq, revision uint64) Message {
		m := said(seq)
		m.Revision, m.Content = revision, fmt.Sprint("revision ", revision)
		return m
	}
	r := NewReader(0)
	r.Push(said(1))
	r.Push(said(2))
	if r.Changed(change(2, 3)) {
		t.Error("news of what was not delivered")
	}
	if _, _, ok := r.Next(); !ok {
		t.Fatal("nothing")
	}
	for i, x := range []struct {
		m    Message
		news bool
	}{{change(1, 2), true}, {change(1, 2), false}, {change(1, 1), false}, {change(1, 5), true}, {change(1, 4), false},
		{said(1), false}} {
		if got := r.Changed(x.m); got != x.news {
			t.Errorf("change %d: news %v", i, got)
		}
	}
	if m, _, _ := r.Next(); m != change(2, 3) {
		t.Errorf("delivered %+v", m)
	}
	if r.Changed(change(2, 3)) || !r.Changed(change(2, 6)) {
		t.Error("revision 3 was delivered, 6 was not")
	}
	amendment := Message{Seq: 3, Revision: 7, Content: "amended"}
	if r.Changed(amendment) || len(taken(r)) > 0 {
		t.Error("delivered an amendment without its message")
	}
	r.Push(said(3))
	want := said(3)
	want.Revision, want.Content = 7, "amended"
	if m, _, _ := r.Next(); m != want {
		t.Errorf("delivered %+v", m)
	}
	r.Changed(Message{Seq: 4, Revision: 8, Removed: true})
	if from, _ := r.Fetch(); from != 4 {
		t.Errorf("reads from %d", from)
	}
	r.Page(4, pageOf(5, 5)) // message 4 is no longer stored
	wants(t, r, 0, -1, 5)
}

// TestReaderRemembersRevisions checks that no message edit is delivered twice, however old the edit is.
func TestReaderRemembersRevisions(t *testing.T) {
	const messages = revisionsMax + 36
	var seen revisions
	for i := range uint64(3 * revisionsMax) {
		if !seen.add(i%messages+1, i+1) {
			t.Fatalf("change %d was not delivered", i+1)
		}
	}
	for i := range uint64(3 * revisionsMax) {
		if seen.add(i%messages+1, i+1) {
			t.Fatalf("change %d was delivered twice", i+1)
		}
	}
	if len(seen.latest) > revisionsMax || seen.add(10_000, 2) || !seen.add(1, 10_000) {
		t.Errorf("%d are remembered", len(seen.latest))
	}
}

// TestReaderIsBounded checks that a reader with a full buffer drops the highest-numbered messages, and fetches them
// again later.
func TestReaderIsBounded(t *testing.T) {
	r := NewReader(0)
	for seq := uint64(5000); seq > 1; seq-- {
		r.Push(said(seq))
	}
	if len(r.ahead) != AheadMessagesMax || len(taken(r)) > 0 {
		t.Fatalf("holds %d", len(r.ahead))
	}
	from, _ := r.Fetch()
	r.Page(from, pageOf(5000, 1))
	if from, ok := r.Fetch(); ok {
		t.Errorf("reads from %d although much waits", from)
	}
	if got := taken(r); len(got) != AheadMessagesMax {
		t.Errorf("delivered %d", len(got))
	}
	for r.Last() < 5000 {
		from, ok := r.Fetch()
		if !ok {
			t.Fatalf("reads nothing behind %d", r.Last())
		}
		p := pageOf(5000)
		for seq := from; seq < from+HistoryMessagesMax && seq <= 5000; seq++ {
			p.Messages = append(p.Messages, said(seq))
		}
		r.Page(from, p)
		taken(r)
	}
	for _, seq := range []uint64{0, seqEnd, seqEnd + 7, 1<<64 - 1} {
		r.Push(said(seq))
		r.Changed(said(seq))
		r.Page(seq, pageOf(seq, seq))
	}
	wants(t, r, 0)
}

// TestReaderReadsUpToTheLast tells a reader the channel's latest message number. The reader must fetch history only if
// it is missing messages.
func TestReaderReadsUpToTheLast(t *testing.T) {
	r := NewReader(4)
	r.Page(5, &HistoryReply{First: 1, Last: 4})
	if _, ok := r.Fetch(); !ok { // a new reader always fetches once
		t.Fatal("a new reader reads nothing")
	}
	r.Page(5, &HistoryReply{First: 1, Last: 4})
	for _, last := range []uint64{0, 4, seqEnd, 1<<64 - 1} {
		if r.At(last); r.known != 4 {
			t.Fatalf("%d are known of", r.known)
		}
	}
	if from, ok := r.Fetch(); ok {
		t.Fatalf("reads from %d, and lacks nothing", from)
	}
	r.At(6)
	if from, ok := r.Fetch(); !ok || from != 5 {
		t.Fatalf("reads from %d, %v, and lacks 5 and 6", from, ok)
	}
}
