package transcript

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/netio/client"
)

var ada, bob = grid.ID{1}, grid.ID{2}

// history returns messages from ada, one per character. A dash is a removed message, and a space skips a number.
func history(text string) (all []chat.Message) {
	for i, c := range strings.Split(text, "") {
		if c != " " {
			all = append(all, chat.Message{Seq: uint64(i + 1), Sender: ada, Content: strings.Trim(c, "-")})
		}
	}
	return all
}

func (r *Room) read(text string) { r.checkHistory("the history", history(text), uint64(len(text))) }

// deliver passes the messages to a new member, and then checks that the member has received all.
func (r *Room) deliver(all ...chat.Message) *Member {
	m := &Member{Name: "bob", model: r}
	for _, sent := range all {
		m.Receive(client.Event{Kind: client.MessageSent, Message: sent})
	}
	r.CheckReceived([]*Member{m})
	return m
}

// talk returns a room in which the messages "a" to "d" were acknowledged.
func talk() *Room {
	r := New("room")
	for _, m := range history("abcd") {
		r.Acked(ada, m.Seq, m.Content)
	}
	return r
}

func TestViolations(t *testing.T) {
	m := history("abcd")
	for _, c := range []struct {
		name                      string
		do                        func(*Room)
		lost, doubled, impossible int
		says                      string
	}{
		{"all is right", func(r *Room) { r.deliver(m...); r.read("abcd") }, 0, 0, 0, ""},
		{"an unknown outcome", func(r *Room) { r.Unknown(ada, "e"); r.read("abcd"); r.read("abcde"); r.read("abcde") },
			0, 0, 0, ""},
		{"an update", func(r *Room) { r.Changed(2, "B", true); r.read("aBcd") }, 0, 0, 0, ""},
		{"removals", func(r *Room) { r.Changed(1, "", true); r.Changed(3, "", true); r.read("-b-d") }, 0, 0, 0, ""},
		{"a change with an unknown outcome", func(r *Room) { r.Changed(2, "B", false); r.read("abcd") }, 0, 0, 0, ""},
		{"the same, applied", func(r *Room) { r.Changed(2, "B", false); r.read("aBcd") }, 0, 0, 0, ""},
		{"a former content", func(r *Room) { r.Edited = true; r.Changed(2, "B", true); r.deliver(m...) }, 0, 0, 0, ""},

		{"the last lost", func(r *Room) { r.read("abc") }, 1, 0, 0, "missing number 4"},
		{"the last not returned", func(r *Room) { r.read("abc ") }, 2, 0, 0, "but reports 4"},
		{"the end missing", func(r *Room) { r.read("abcd ") }, 1, 0, 0, "but reports 5"},
		{"a number skipped", func(r *Room) { r.read("ab d") }, 2, 0, 0, "number 4 after 2"},
		{"one renumbered", func(r *Room) { r.read("abc d") }, 2, 1, 1, "number 5 after 3"},
		{"two swapped", func(r *Room) { r.read("acbd") }, 2, 2, 0, "different content"},
		{"a number twice", func(r *Room) { r.checkHistory("", append(m[:4:4], m[3]), 4) }, 0, 1, 0, "4 twice"},
		{"an update lost", func(r *Room) { r.Changed(2, "B", true); r.read("abcd") }, 1, 0, 0, "different content"},
		{"a removal lost", func(r *Room) { r.Changed(3, "", true); r.read("abcd") }, 1, 0, 0, "different content"},
		{"a change undone", func(r *Room) { r.Changed(2, "B", false); r.read("aBcd"); r.read("abcd") },
			1, 0, 0, `["B"]`},
		{"stored, then lost", func(r *Room) { r.Unknown(ada, "e"); r.read("abcde"); r.read("abcd") },
			1, 0, 0, "number 5"},
		{"stored twice", func(r *Room) { r.read("abcdd") }, 0, 1, 1, "also number 4"},
		{"unknown, stored twice", func(r *Room) { r.Unknown(ada, "e"); r.read("abcdee") }, 0, 1, 1, "also number 5"},
		{"never sent", func(r *Room) { r.read("abcdx") }, 0, 0, 1, "did not send"},
		{"another sender", func(r *Room) { r.Acked(bob, 5, "e"); r.read("abcde") }, 0, 0, 1, "did not send"},
		{"unknown, another sender", func(r *Room) { r.Unknown(bob, "e"); r.read("abcde") }, 0, 0, 1, "did not send"},

		{"a content acknowledged twice", func(r *Room) { r.Acked(ada, 5, "a") }, 0, 1, 0, "also number 1"},
		{"a number acknowledged twice", func(r *Room) { r.Acked(ada, 3, "c") }, 0, 0, 1, "acknowledged twice"},
		{"a number reused", func(r *Room) { r.Acked(ada, 1, "e") }, 1, 0, 1, "acknowledged twice"},
		{"no number", func(r *Room) { r.Acked(ada, 0, "e") }, 0, 0, 1, "without a number"},

		{"one not delivered", func(r *Room) { r.deliver(m[0], m[2], m[3]) }, 1, 0, 0, "received number 3, not 2"},
		{"the first not delivered", func(r *Room) { r.deliver(m[2:]...) }, 2, 0, 0, "received number 3, not 1"},
		{"the last not delivered", func(r *Room) { r.deliver(m[:2]...) }, 2, 0, 0, "only 2 of 4"},
		{"delivered twice", func(r *Room) { r.deliver(m[0], m[1], m[1], m[2], m[3]) }, 0, 1, 0, "number 2, not 3"},
		{"delivered out of order", func(r *Room) { r.deliver(m[0], m[2], m[1], m[3]) }, 2, 1, 0, "number 3, not 2"},
		{"another content delivered", func(r *Room) { r.deliver(history("axcd")...) }, 1, 0, 0, "different content"},
		{"members disagree", func(r *Room) { r.deliver(history("abcde")...); r.deliver(history("abcdx")...) },
			1, 0, 0, "different content"},
		{"delivered under two numbers", func(r *Room) { r.deliver(history("abcdd")...) }, 0, 1, 0, "also number 4"},
		{"delivered to only one", func(r *Room) { r.deliver(history("abcde")...); r.deliver(m...) }, 1, 0, 0, "4 of 5"},
		{"gone", func(r *Room) { r.deliver(m...).Receive(client.Event{Kind: client.MessagesGone, Gone: 2}) },
			2, 0, 0, "2 messages are gone"},
	} {
		r := talk()
		c.do(r)
		v := r.Take()
		if v.Lost != c.lost || v.Doubled != c.doubled || v.Impossible != c.impossible ||
			(len(v.Examples) > 0) != (c.says != "") || !strings.Contains(fmt.Sprint(v.Examples), c.says) {
			t.Errorf("%s: found %+v", c.name, v)
		}
		if v := r.Take(); v.Lost+v.Doubled+v.Impossible+len(v.Examples) > 0 {
			t.Errorf("%s: found again: %+v", c.name, v)
		}
	}
}

// A message may be delivered before or after its acknowledgement, or without one.
func TestRightDeliveryPasses(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := New("r")
		members := []*Member{{model: r}, {model: r}}
		all := history("abcdefgh"[:rapid.IntRange(0, 8).Draw(t, "messages")])
		var steps []func()
		for _, sent := range all {
			if rapid.Bool().Draw(t, "acknowledged") {
				steps = append(steps, func() { r.Acked(ada, sent.Seq, sent.Content) })
			}
			for _, m := range members {
				steps = append(steps, func() {
					m.Receive(client.Event{Kind: client.MessageSent, Message: all[m.Last.Load()]})
				})
			}
		}
		for _, step := range rapid.Permutation(steps).Draw(t, "order") {
			step()
		}
		if v := r.Take(); len(v.Examples) > 0 || slices.ContainsFunc(members, (*Member).Behind) {
			t.Fatal(v)
		}
	})
}

func TestMemberCounters(t *testing.T) {
	m := talk().deliver(history("abc")...)
	left := client.Event{Kind: client.PresenceChanged}
	left.Presence.Leaves = 3
	m.Receive(left)
	m.Receive(client.Event{Kind: client.MessagesGone, Gone: 2})
	if !m.Behind() || m.Last.Load() != 3 || m.Leaves.Load() != 3 || m.Gone.Load() != 2 {
		t.Errorf("%+v", m)
	}
}

// Without an archive, a room must keep its newest chat.TailMessages messages, but may drop older ones.
func TestARoomKeepsItsTail(t *testing.T) {
	const sent = chat.TailMessages + 10
	r := New("room")
	var all []chat.Message
	for i := range uint64(sent) {
		all = append(all, chat.Message{Seq: i + 1, Sender: bob, Content: fmt.Sprint(i)})
		r.Acked(grid.ID{}, i+1, all[i].Content)
	}
	for _, c := range []struct {
		onlyTail bool
		dropped  int
		ok       bool
	}{{true, 10, true}, {true, 4, true}, {true, 11, false}, {false, 4, false}} {
		r.OnlyTail = c.onlyTail
		r.checkHistory("", all[c.dropped:], sent)
		if v := r.Take(); (v.Lost == 0) != c.ok || v.Doubled+v.Impossible > 0 {
			t.Errorf("%+v: %+v", c, v)
		}
	}
}

func TestOnlySomeViolationsAreDescribed(t *testing.T) {
	r := talk()
	for range 100 {
		r.deliver(history("abc")...)
	}
	if v := r.Take(); v.Lost != 100 || len(v.Examples) != examplesMax {
		t.Errorf("%d lost, %d examples", v.Lost, len(v.Examples))
	}
}
