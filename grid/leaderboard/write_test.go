package leaderboard

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

var usernames = []string{"", "", "ann", "Jürgen der Große", "ANN"}

// call gives the caller a random username and display name.
func (w *world) call(t *rapid.T, c *grid.Caller) {
	c.Username = rapid.SampledFrom(usernames).Draw(t, "username")
	if c.Username != "" {
		c.DisplayName = rapid.SampledFrom([]string{"", "Ann", "王"}).Draw(t, "display name")
	}
}

// writes applies a random WriteRequest to the boards and the model.
func (w *world) writes(t *rapid.T, name string, owner grid.ID) {
	score := rapid.Int64Range(-w.scores/4, w.scores)
	r := WriteRequest{Board: name, Owner: owner}
	r.Score, r.Subscore = score.Draw(t, "score"), score.Draw(t, "subscore")
	r.Metadata = rapid.SampledFrom(texts).Draw(t, "metadata")
	r.Operator = Operator(rapid.IntRange(0, 3).Draw(t, "operator"))
	if r.Override = rapid.Bool().Draw(t, "override"); !r.Override {
		r.Operator = Best
	}
	c, code := w.caller(t, name, owner)
	w.call(t, c)
	if c.Server {
		r.Names = c.Names
	}
	got, err := do(w.host, c, KindWrite, w.stamp, &r, DecodeWriteReply)
	want := WriteReply{}
	if code == fault.OK {
		r.Names = c.Names
		want, code = w.model[name].write(&r, w.stamp)
	}
	same(t, fmt.Sprintf("write %+v", r), got, want, err, code)
}

// write applies a WriteRequest to the model, following Nakama's scoring rules.
func (m *modelBoard) write(r *WriteRequest, stamp int64) (WriteReply, fault.Code) {
	records, now := m.now.records, stamp/second
	if m.ended(stamp) {
		records = nil
	}
	operator := m.Operator
	if r.Override {
		operator = r.Operator
	}
	next := Record{Owner: r.Owner, Score: r.Score, Subscore: r.Subscore, Created: now}
	if operator == Decr {
		next.Score, next.Subscore = 0, 0
	}
	i, counts := find(records, r.Owner), true
	if i >= 0 {
		old := records[i]
		next = old
		if old.Writes == 0 {
			next.Created, next.Writes = old.Stamp/second, 1
		}
		var a, c bool
		next.Score, a = m.counted(operator, old.Score, r.Score)
		next.Subscore, c = m.counted(operator, old.Subscore, r.Subscore)
		if !a || !c {
			return WriteReply{}, fault.OutOfRange
		}
		switch operator {
		case Incr, Decr:
			counts = r.Score != 0 || r.Subscore != 0
		default:
			counts = next.Score != old.Score || next.Subscore != old.Subscore
		}
		if !counts {
			next = old
		}
	}
	if m.ended(stamp) {
		m.reset(stamp)
	}
	if counts {
		next.Stamp = now * second
		next.Writes++
		if r.Username != "" {
			next.Names = r.Names
		}
		if r.Metadata != "" {
			next.Metadata = r.Metadata
		}
		m.put(next)
	}
	next.Rank = find(m.now.records, r.Owner) + 1
	if m.Stripes > 1 || m.Unranked {
		next.Rank = 0
	}
	return WriteReply{Record: next, End: m.now.end, Unranked: m.Unranked}, fault.OK
}

func (m *modelBoard) counted(o Operator, old, by int64) (int64, bool) {
	switch o {
	case Set:
		return by, true
	case Incr:
		return exactSum(old, by)
	case Decr:
		if by >= old {
			return 0, true
		}
		return exactSum(old, -by)
	}
	if m.Sort == Ascending {
		return min(old, by), true
	}
	return max(old, by), true
}

// put inserts a record, replacing the owner's previous one.
func (m *modelBoard) put(r Record) {
	if i := find(m.now.records, r.Owner); i >= 0 {
		m.now.records = slices.Delete(m.now.records, i, i+1)
	}
	at, _ := slices.BinarySearchFunc(m.now.records, r, m.before)
	m.now.records = slices.Insert(m.now.records, at, r)
}

// tied returns the rank order of two records that have equal scores.
func (m *modelBoard) tied(a, b Record) int {
	if a.Writes > 0 && b.Writes > 0 {
		if m.Sort == Descending {
			a, b = b, a
		}
		return bytes.Compare(a.Owner[:], b.Owner[:])
	}
	// Records from a SubmitRequest sort first, then records from a WriteRequest, then the end-of-board sentinel.
	class := func(r Record) int {
		switch {
		case r.Writes > 0:
			return 1
		case r.Owner == beyond.Owner:
			return 2
		}
		return 0
	}
	return cmp.Or(class(a)-class(b), cmp.Compare(a.Stamp, b.Stamp), bytes.Compare(a.Owner[:], b.Owner[:]))
}

// TestNamesOfPlayers checks that a player's record gets the username and display name from the player's session.
func TestNamesOfPlayers(t *testing.T) {
	ann := grid.Caller{User: person(1), Username: "ann", DisplayName: "Ann"}
	for _, c := range []struct {
		caller grid.Caller
		says   grid.Names
		want   grid.Names
		code   fault.Code
	}{
		{ann, grid.Names{}, ann.Names, fault.OK},
		{ann, grid.Names{Username: "ann"}, ann.Names, fault.OK},
		{ann, ann.Names, ann.Names, fault.OK},
		{ann, grid.Names{Username: "bob"}, grid.Names{}, fault.PermissionDenied},
		{ann, grid.Names{Username: "ann", DisplayName: "Bob"}, grid.Names{}, fault.PermissionDenied},
		{player, grid.Names{Username: "bob"}, grid.Names{}, fault.PermissionDenied},
		{server, grid.Names{Username: "bob", DisplayName: "Bob"},
			grid.Names{Username: "bob", DisplayName: "Bob"}, fault.OK},
	} {
		b := New()
		if _, err := do(b, &server, KindCreate, 1, &CreateRequest{Board: "a"}, DecodeCreateReply); err != nil {
			t.Fatal(err)
		}
		r := &WriteRequest{Board: "a", Owner: c.caller.User, Names: c.says}
		got, err := do(b, &c.caller, KindWrite, 2, r, DecodeWriteReply)
		if fault.CodeOf(err) != c.code || got.Record.Names != c.want {
			t.Errorf("%q says %q: %+v, %v", c.caller.Names, c.says, got, err)
		}
	}
}
