package alias_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// TestStreams checks that converting a Nakama stream to a stream key and back gives the same stream. It also checks
// that different streams get different keys.
func TestStreams(t *testing.T) {
	a, b := grid.ID{15: 1}, grid.ID{15: 2}
	keys := map[string]alias.Stream{}
	for mode := range 256 {
		for _, s := range []alias.Stream{{}, {Subject: a}, {Subcontext: a}, {Subject: a, Subcontext: b},
			{Subject: b, Subcontext: a}, {Label: "news"}, {Label: "a.b..c"}, {Subject: a, Label: "news"},
			{Label: "nakama:123...news"}, {Label: "nakama:0123...news"}} {
			s.Mode = uint8(mode)
			key, err := s.Key()
			if s.Label == "" && (mode == 2 || mode == int(grid.StreamCustom)) && s == (alias.Stream{Mode: s.Mode}) {
				if err == nil {
					t.Errorf("%+v has a key, %q", s, key)
				}
				continue
			}
			if err != nil {
				t.Fatalf("%+v: %v", s, err)
			}
			if got := alias.OfStream(key); got != s {
				t.Errorf("%+v has the key %q, which belongs to %+v", s, key, got)
			}
			if was, is := keys[string(key)]; is {
				t.Errorf("%+v and %+v have the same key, %q", s, was, key)
			}
			keys[string(key)] = s
		}
	}
}

// TestWhatWasNotMade converts custom streams whose names do not encode a Nakama stream. Each name must become the
// Nakama stream's label, unchanged.
func TestWhatWasNotMade(t *testing.T) {
	for _, name := range []string{"lobby", "123...news", "nakama:", "nakama:1", "nakama:0123...news",
		"nakama:300...news", "nakama:-1...news", "nakama:123.x..news", "nakama:123." + grid.ID{}.String() + "..news"} {
		want := alias.Stream{Mode: uint8(grid.StreamCustom), Label: name}
		if got := alias.OfStream(grid.AppendKey(nil, grid.StreamCustom, name)); got != want {
			t.Errorf("%q is %+v", name, got)
		}
		if key, err := want.Key(); err != nil || string(key[1:]) != name {
			t.Errorf("%q has the key %q, %v", name, key, err)
		}
	}
}

func TestSessions(t *testing.T) {
	if id := alias.OfSession(0x102); id != (grid.ID{14: 1, 15: 2}) || alias.Session(id) != 0x102 {
		t.Errorf("the session is %v, and that %v", id, alias.Session(id))
	}
	if s := alias.Session(grid.ID{1, 15: 2}); s != 0 {
		t.Errorf("a foreign id is the session %v", s)
	}
}

// TestChannels checks that converting a stream key to a channel ID and back gives the same key. It also checks that
// invalid channel IDs are rejected.
func TestChannels(t *testing.T) {
	a, b := grid.ID{15: 1}, grid.ID{15: 2}
	for _, key := range []string{string(grid.AppendKey(nil, grid.StreamRoom, "a.b")), grid.DirectKey(a, b),
		string(grid.AppendKey(nil, grid.StreamGroup, a[:]))} {
		id := alias.OfChannel(key)
		if got, is := alias.Channel(id); !is || got != key {
			t.Errorf("%q has the id %s, which belongs to %q", key, id, got)
		}
		if seq := alias.Message(key, alias.OfMessage(key, 7)); seq != 7 {
			t.Errorf("message 7 of %q is %d", key, seq)
		}
	}
	for _, id := range []string{"", "2..", "2...", "2...a\n", "02...a", "2." + a.String() + "..a", "3..." + a.String(),
		"3.x..", "4." + b.String() + "." + a.String() + ".", "4." + a.String() + "..", "123...news"} {
		if key, is := alias.Channel(id); is {
			t.Errorf("%q is the channel %q", id, key)
		}
	}
}

func TestIDsOfTheSDKs(t *testing.T) {
	const session = "00000000-0000-0000-6601-020304050607"
	for _, text := range []string{session, "6601020304050607", fmt.Sprint(uint64(0x6601020304050607))} {
		if got := alias.SessionText(text); got != session {
			t.Errorf("SessionText(%s) = %s", text, got)
		}
	}
	a, b := grid.ID{1}.String(), grid.ID{2}.String()
	for name, want := range map[string]string{
		"room:a:b": "2...a:b", "group:" + a: "3." + a + "..", "direct:" + a + ":" + b: "4." + a + "." + b + ".",
	} {
		if key, is := alias.Channel(name); !is || alias.OfChannel(key) != want {
			t.Errorf("Channel(%s) = %q, %v", name, key, is)
		}
	}
}
