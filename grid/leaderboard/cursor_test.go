package leaderboard

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// TestCursorsOfOtherBoards checks that a board rejects cursors from other boards. Cursors in the old format, which do
// not identify their board, are still accepted.
func TestCursorsOfOtherBoards(t *testing.T) {
	for _, stripes := range []int{0, 3} {
		s := newSlots()
		next := func(board string, cursor []byte) ([]byte, error) {
			r := PageRequest{Board: board, Rank: 1, Limit: 2, Cursor: cursor}
			p, err := ask(s, &player, KindPage, &r, DecodePageReply)
			return p.Next, err
		}
		fill := func(board string, stamp int64) {
			r := CreateRequest{Board: board, Stripes: stripes}
			if _, err := do(s, &server, KindCreate, stamp, &r, DecodeCreateReply); err != nil {
				t.Fatal(err)
			}
			for i := range 9 {
				r := SubmitRequest{board, person(i), int64(i), 0, ""}
				if _, err := do(s, &server, KindSubmit, stamp+int64(i), &r, DecodeSubmitReply); err != nil {
					t.Fatal(err)
				}
			}
		}
		fill("a", 100)
		old, _ := next("a", nil)
		s.level = 2
		fill("b", 200)
		fill("a", 300)
		for at, b := range s.boards {
			s.boards[at] = gridtest.Recode(t, Decode, b)
		}
		one, _ := next("a", nil)
		if old == nil || one == nil || bytes.Equal(old, one) {
			t.Fatalf("cursors %x, and %x from level 2 on", old, one)
		}
		for _, cursor := range [][]byte{old, one} {
			if on, err := next("a", cursor); on == nil || err != nil {
				t.Errorf("%d stripes: the board's own cursor: %x, %v", stripes, on, err)
			}
		}
		refused(t, "b", func() error { _, err := next("b", one); return err })
	}
}

// TestCursorsExpire checks that a cursor is rejected once its period is no longer retained.
func TestCursorsExpire(t *testing.T) {
	for _, stripes := range []int{0, 3} {
		s := newSlots()
		r := CreateRequest{Board: "s", Schedule: "@hourly", Keep: time.Hour, Stripes: stripes}
		if _, err := do(s, &server, KindCreate, minute(1), &r, DecodeCreateReply); err != nil {
			t.Fatal(err)
		}
		for i := range 9 {
			r := SubmitRequest{"s", person(i), int64(i), 0, ""}
			if _, err := do(s, &server, KindSubmit, minute(2), &r, DecodeSubmitReply); err != nil {
				t.Fatal(err)
			}
		}
		read := func(cursor []byte) (PageReply, error) {
			r := PageRequest{Board: "s", Rank: 1, Limit: 2, Cursor: cursor}
			return ask(s, &player, KindPage, &r, DecodePageReply)
		}
		first, err := read(nil)
		if err != nil {
			t.Fatal(err)
		}
		s.tick(minute(61))
		if p, err := read(first.Next); err != nil || len(p.Records) != 2 {
			t.Errorf("%d stripes: a period that is kept: %+v, %v", stripes, p, err)
		}
		s.tick(minute(121))
		refused(t, "a period that is gone", func() error { _, err := read(first.Next); return err })
		never := cursor{at: beyond, back: true}
		refused(t, "a board that has periods", func() error {
			_, err := read(never.append(nil, Descending))
			return err
		})
		// A cursor for a future period is accepted. It may come from a replica that has already reset the board, while
		// this replica has not.
		never.period = hour + 7*3600
		if p, err := read(never.append(nil, Descending)); err != nil || len(p.Records) != 0 {
			t.Errorf("%d stripes: a period to come: %+v, %v", stripes, p, err)
		}
	}
}

func refused(t *testing.T, what string, read func() error) {
	t.Helper()
	err := read()
	if fault.CodeOf(err) != fault.InvalidArgument || !strings.Contains(err.Error(), "start again without") {
		t.Errorf("the cursor of another board, or of a period that is gone, at %s: %v", what, err)
	}
}

// TestTheLongestCursor checks that every cursor fits in CursorBytesMax.
func TestTheLongestCursor(t *testing.T) {
	c := cursor{period: endMax, at: beyond, boardHash: 1<<32 - 1}
	c.at.Score, c.at.Sub = -c.at.Score, -c.at.Sub
	b := c.append(nil, Descending)
	got, err := Descending.readCursor(b)
	if err != nil || got != c {
		t.Errorf("%d bytes: %+v, %v, want %+v", len(b), got, err, c)
	}
}
