package nemesis

import (
	"testing"

	"github.com/thronggrid/throng/grid/fault"
)

// A simulated group member reads the number in each chat message, in Throng's and in Nakama's format. It counts
// messages that arrive twice or out of order.
func TestGroupUserReceives(t *testing.T) {
	m := &groupUser{received: map[int]bool{}, since: map[int]bool{}}
	for _, text := range []string{`{"n":1}`, `{"channel_message":{"content":"{\"n\":2}"}}`,
		`{"channel_presence_event":{"room_name":"n"}}`, "", `{"n":4}`} {
		m.receive(text)
	}
	if n, twice := m.has(1, 5), m.takeTwice(); n != 3 || twice != 0 {
		t.Errorf("%d of 4 messages were heard, %d twice; want 3, 0", n, twice)
	}
	m.receive(`{"n":4}`)
	m.receive(`{"n":3}`)
	if twice := m.takeTwice(); twice != 2 || m.takeTwice() != 0 {
		t.Errorf("%d messages came again, or late; want 2", twice)
	}
	m.reorders = true
	m.receive(`{"n":6}`)
	m.receive(`{"n":5}`)
	if m.receive(`{"n":5}`); m.takeTwice() != 1 {
		t.Error("who speaks envelopes may hear messages late, and not twice")
	}
}

// A simulated party member distinguishes data messages from leader changes. It detects duplicate messages, but accepts
// messages in any order.
func TestPartyUserReceives(t *testing.T) {
	c := &partyUser{received: map[int]bool{}}
	for _, code := range []int64{2, 0, 0, 1} {
		c.receive(code, 0)
	}
	c.receive(0, 7)
	if n, twice := c.has(1, 4), c.takeTwice(); n != 2 || twice != 0 || !c.leads(7) || c.leads(0) {
		t.Errorf("%d of 3 data were heard, %d twice; want 2, 0; %v leads", n, twice, c.leader)
	}
	if c.receive(1, 0); c.takeTwice() != 1 {
		t.Error("data that comes again is not noticed")
	}
}

// Members who do not lead the party try to promote others on purpose. The refusal is expected even if it answers a
// retry, but a forgotten request id is not.
func TestRefusedPartyRetryIsExpected(t *testing.T) {
	for code, unexpected := range map[fault.Code]int{
		fault.PermissionDenied: 0, fault.NotFound: 0, fault.Unavailable: 0, fault.Aborted: 1, fault.Internal: 1,
	} {
		w := newWatch()
		if err := ignoreRefusal(&fault.Error{Code: code, Unknown: true}); err != nil {
			w.failed(partyName, err)
		}
		if w.unexpectedCount != unexpected {
			t.Errorf("%v: %d unexpected errors, want %d", code, w.unexpectedCount, unexpected)
		}
	}
}
