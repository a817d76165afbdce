package chat

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid/core/gridtest"
)

// TestRecover restores a room to a state that is older than the archive. The room must get the later messages and edits
// from the archive, and continue numbering after them. A missing room must be created.
func TestRecover(t *testing.T) {
	c, s := New(), newMemArchive()
	for range 3 {
		send(t, c, s, lobby, "x")
	}
	archiveAll(t, c, s, 1<<20)
	old := gridtest.Recode(t, Decode, c)
	send(t, c, s, lobby, "later")
	if _, err := do(c, s, &server, KindUpdate, 1,
		&UpdateRequest{Key: lobby, Seq: 2, Content: "edited"}, DecodeChangeReply); err != nil {
		t.Fatal(err)
	}
	archiveAll(t, c, s, 1<<20)
	x, _ := c.byKey.Get(lobby)
	newest := x.tail.window(0, x.tail.len())
	for name, archived := range map[string][][]byte{"changed": newest[:3], "all": newest} {
		r := gridtest.Recode(t, Decode, old)
		if err := r.Recover(lobby, 1, archived); err != nil {
			t.Fatal(err)
		}
		gridtest.Recode(t, Decode, r)
		is, _ := r.byKey.Get(lobby)
		m, err := parse(is.tail.at(1))
		if err != nil || is.last != uint64(len(archived)) || m.Content != "edited" || is.changes <= x.changes {
			t.Errorf("%s: message 2 of %d is %+v, %v, behind change %d", name, is.last, m, err, is.changes)
		}
	}
	fresh := New()
	if err := fresh.Recover(lobby, 1, newest[1:]); err != nil {
		t.Fatal(err)
	}
	gridtest.Recode(t, Decode, fresh)
	if got := info(t, fresh, s, lobby); got.First != 1 || got.Last != 4 {
		t.Errorf("a room that was made has %+v", got)
	}
}

func tailOf(c *Channels) [][]byte {
	x, _ := c.byKey.Get(lobby)
	return slices.Clone(x.tail.window(0, x.tail.len()))
}

// TestRecoverWithOlderArchive checks that messages missing from the archive are archived again.
func TestRecoverWithOlderArchive(t *testing.T) {
	c, s := New(), newMemArchive()
	for range 4 {
		send(t, c, s, lobby, "x")
	}
	unedited := tailOf(c)
	if _, err := do(c, s, &server, KindUpdate, 1,
		&UpdateRequest{Key: lobby, Seq: 3, Content: "edited"}, DecodeChangeReply); err != nil {
		t.Fatal(err)
	}
	archiveAll(t, c, s, 1<<20)
	for missing, archived := range map[int][][]byte{4: nil, 3: unedited[:1], 2: unedited, 0: tailOf(c)} {
		r := gridtest.Recode(t, Decode, c)
		if r.Unarchive(); archived != nil {
			if err := r.Recover(lobby, 1, archived); err != nil {
				t.Fatal(err)
			}
		}
		if rows, _ := gridtest.Recode(t, Decode, r).Backlog(1 << 20); len(rows) != missing {
			t.Errorf("%d messages are to be archived, want %d", len(rows), missing)
		}
	}
}

// TestRecoverTwice restores the same state twice, and edits a message after each restore. The second edit must get a
// higher revision than the first.
func TestRecoverTwice(t *testing.T) {
	c, s := New(), newMemArchive()
	send(t, c, s, lobby, "x")
	archiveAll(t, c, s, 1<<20)
	archived := tailOf(c)
	for range 2 {
		r := gridtest.Recode(t, Decode, c)
		if err := r.Recover(lobby, 1, archived); err != nil {
			t.Fatal(err)
		}
		r = gridtest.Recode(t, Decode, r)
		if _, err := do(r, s, &server, KindUpdate, 1,
			&UpdateRequest{Key: lobby, Seq: 1, Content: "y"}, DecodeChangeReply); err != nil {
			t.Fatal(err)
		}
		if is, was := revisionOf(tailOf(r)[0]), revisionOf(archived[0]); is <= was {
			t.Errorf("revision %d follows %d", is, was)
		}
		archived = tailOf(r)
	}
}
