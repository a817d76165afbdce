package netio

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

// The others type is a fake that records the messages relayed to other nodes.
type others struct {
	sync.Mutex
	staged, sent []string
	told         []string // recipient lists of the messages that have one
}

func (o *others) Number(to grid.Audience, _ []byte) grid.Audience { return to }

func (o *others) RelayTo(
	to grid.Audience, slot grid.Slot, key []byte, kind grid.Kind, body []byte, outside bool,
) {
	o.Lock()
	defer o.Unlock()
	if len(to) > 0 {
		o.told = append(o.told, string(to))
		return
	}
	o.staged = append(o.staged, fmt.Sprintf("%d %q %#x %x %v", slot, key, kind, body, outside))
}

func (o *others) Flush() {
	o.Lock()
	defer o.Unlock()
	o.sent, o.staged = append(o.sent, o.staged...), nil
}

// TestRelaysToOtherNodes checks that a relayed message is forwarded to other nodes exactly once, and not at all if it
// was rejected.
func TestRelaysToOtherNodes(t *testing.T) {
	o := &others{}
	s := serve(t, func(x *Options) { x.Relays = func() Relays { return o } })
	lobby := roomKey("lobby")
	member, outsider, server := s.loginAs(playerHello(1)), s.loginAs(playerHello(2)), s.loginServer()
	member.track(lobby)
	var want []string
	expect := func(text string, outside bool) {
		want = append(want, fmt.Sprintf("%d %q %#x %x %v",
			grid.SlotOf(lobby), lobby, kindSaid, said(lobby, text), outside))
		s.until("it was forwarded", func() bool {
			o.Lock()
			defer o.Unlock()
			return slices.Equal(o.sent, want) && len(o.staged) == 0
		})
	}
	member.done(member.say(lobby, "from a member"))
	expect("from a member", false)
	outsider.failure(outsider.say(lobby, "from an outsider"), fault.FailedPrecondition)
	server.done(server.say(lobby, "from a server"))
	expect("from a server", true)
	server.track(lobby)
	server.done(server.say(lobby, "from a server there"))
	expect("from a server there", false)
}

// TestReceiptsWithoutReply checks that a write marked Op.Receipt and sent with NoReply gets a reply only if it fails.
// Other writes ignore NoReply.
func TestReceiptsWithoutReply(t *testing.T) {
	p := serve(t, nil).loginAs(playerHello(1))
	p.failure(p.send(kindGot, wire.NoReply, emptyBody), fault.InvalidArgument)
	p.send(kindGot, wire.NoReply, put(0, 0, "k", 1))
	if was := p.number(p.send(kindGot, 0, put(0, 0, "k", 2))); was != 1 {
		t.Errorf("the value was %d, want 1", was)
	}
	p.number(p.send(kindPut, wire.NoReply, put(1, 1, "k", 3)))
}

// TestRelaysWithoutReply checks that messages relayed with NoReply have no in-flight limit, stay in order and are not
// echoed to the sender. Errors are still reported.
func TestRelaysWithoutReply(t *testing.T) {
	const many = 1000 // exceeds the limit on outstanding requests
	o := &others{}
	s := serve(t, func(x *Options) { x.Relays = func() Relays { return o } })
	lobby := roomKey("lobby")
	sender, outsider := s.loginAs(playerHello(1)), s.loginAs(playerHello(2))
	listeners := []*peer{s.loginAs(playerHello(3)), s.loginServer()}
	for _, p := range append(listeners, sender) {
		p.track(lobby)
	}
	outsider.failure(outsider.send(kindTell, wire.NoReply, said(lobby, "far")), fault.FailedPrecondition)
	for i := range many {
		sender.send(kindTell, wire.NoReply, said(lobby, fmt.Sprint(i)))
	}
	ping := sender.send(wire.KindPing, 0, emptyBody)
	for i := range many {
		for n, p := range listeners {
			if got := p.push(kindSaid); string(got) != string(said(lobby, fmt.Sprint(i))) {
				t.Fatalf("listener %d got %q as message %d", n, got, i)
			}
		}
	}
	for f := sender.frame(); f.ID != ping || f.Kind != wire.KindPing; f = sender.frame() {
		if f.Kind == kindSaid || f.Kind == kindTell {
			t.Fatalf("the sender got %+v", f)
		}
	}
	o.Lock()
	defer o.Unlock()
	if want := string(grid.AllBut(nil, sender.welcome.Session)); len(o.told) != many || o.told[0] != want {
		t.Errorf("%d messages went to other nodes, for %q; want %q", len(o.told), o.told[:1], want)
	}
}
