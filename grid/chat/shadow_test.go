package chat

import (
	"fmt"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// TestShadowedPushes checks what the sender, other players and backends receive for a shadow-banned player's messages
// and edits. The sender's pushes must look normal.
func TestShadowedPushes(t *testing.T) {
	c, free, shadowed := New(), caller(1), caller(1)
	shadowed.Shadowed = true
	for _, x := range []struct {
		who                     *grid.Caller
		kind                    grid.Kind
		r                       request
		sender, others, servers string
	}{
		{&shadowed, KindSend, &SendRequest{lobby, "one"}, "one", "removed, of nobody", "one, shadowed"},
		{&shadowed, KindUpdate, &UpdateRequest{Key: lobby, Seq: 1, Content: "two"}, "two", "", "two, shadowed"},
		{&free, KindUpdate, &UpdateRequest{Key: lobby, Seq: 1, Content: "three"}, "three", "", "three, shadowed"},
		{&shadowed, KindRemove, &RemoveRequest{Key: lobby, Seq: 1}, "removed", "", "removed, shadowed"},
		{&free, KindSend, &SendRequest{lobby, "four"}, "four", "four", "four"},
		{&shadowed, KindUpdate,
			&UpdateRequest{Key: lobby, Seq: 2, Content: "five"}, "five", "removed, of nobody", "five, shadowed"},
		{&free, KindSend, &SendRequest{lobby, "six"}, "six", "six", "six"},
		{&shadowed, KindRemove, &RemoveRequest{Key: lobby, Seq: 3}, "removed", "removed", "removed"},
	} {
		_, body, err := prepare(nil, x.who, x.kind, x.r)
		if err != nil {
			t.Fatal(err)
		}
		var e grid.Effects
		turn := grid.Turn{Stamp: 1, Members: everyone{}, FeatureLevel: 2, Effects: &e}
		if _, err := c.Apply(&turn, x.kind, body, nil); err != nil {
			t.Fatal(err)
		}
		for who, want := range map[*grid.Listener]string{
			{Session: 1, User: free.User}:                   x.sender,
			{Session: 5, User: free.User}:                   x.sender, // the sender's other session
			{Session: 2, User: person(2)}:                   x.others,
			{Session: 999, User: server.User, Server: true}: x.servers,
		} {
			if got := pushedTo(t, &e, who); got != want {
				t.Errorf("%+v of a player, shadowed: %v: session %d is pushed %q, want %q",
					x.r, x.who.Shadowed, who.Session, got, want)
			}
		}
	}
}

// pushedTo returns a description of the push that a session receives. It fails the test if the session receives more
// than one.
func pushedTo(t *testing.T, e *grid.Effects, who *grid.Listener) (says string) {
	for i := range e.Pushes {
		p := &e.Pushes[i]
		if !grid.Audience(e.Of(p.Audience)).Has(who) {
			continue
		}
		in := pack.NewCursor(e.Of(p.Body))
		event, err := DecodeMessageEvent(&in)
		if err != nil || says != "" {
			t.Fatalf("%+v, behind %q: %v", event, says, err)
		}
		m := event.Message
		if says = m.Content; m.Removed {
			says = "removed"
		}
		if m.Sender == (grid.ID{}) {
			says += ", of nobody"
		}
		if m.Shadowed {
			says += ", shadowed"
		}
	}
	return says
}

// TestLevelOneHasNoShadowedFlag checks that the shadow ban flag is not stored at feature level 1, because replicas
// running an older release would drop it.
func TestLevelOneHasNoShadowedFlag(t *testing.T) {
	c, from := New(), caller(1)
	from.Shadowed = true
	_, body, err := prepare(nil, &from, KindSend, &SendRequest{lobby, "hello"})
	if err != nil {
		t.Fatal(err)
	}
	turn := grid.Turn{Stamp: 1, Members: everyone{}, FeatureLevel: 1}
	if _, err := c.Apply(&turn, KindSend, body, nil); err != nil {
		t.Fatal(err)
	}
	x, _ := c.byKey.Get(lobby)
	if m, err := parse(x.tail.at(0)); err != nil || m.Shadowed {
		t.Errorf("%+v, %v", m, err)
	}
}

// TestOrdinaryPagesAreNotCopied checks that shadow ban filtering does not allocate if no message in the page is
// affected.
func TestOrdinaryPagesAreNotCopied(t *testing.T) {
	m := Message{Seq: 1, Time: 1, Sender: person(1), Session: 1, Content: "x", Changed: 2,
		Username: "ann", DisplayName: "Ann"}
	rows := slices.Repeat([][]byte{m.encode()}, HistoryMessagesMax)
	v := viewer{user: person(2)}
	if n := testing.AllocsPerRun(10, func() { _, _ = v.seeAll(rows) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
	m.Shadowed = true
	rows[3] = m.encode()
	seen, err := v.seeAll(rows)
	if err != nil || SenderOf(seen[3]) != (grid.ID{}) || SenderOf(rows[3]) != person(1) {
		t.Error(fmt.Sprint("a shadowed message is seen, or gone: ", err))
	}
}
