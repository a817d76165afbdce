package sdk_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/grid/share/sharetest"
)

// mockMatch is a match on a mock server, with a real hub of one tick a second.
type mockMatch struct {
	*player
	conn  *mockConn
	id    grid.ID
	hub   *share.Hub
	tick  int64
	frame []byte
}

func joinMock(t *testing.T, d *driver, shares bool) *mockMatch {
	m := &mockMatch{id: match.NewID(match.Authoritative, grid.ID{1})}
	m.player, m.conn = newMock(t).connect(d, login{})
	m.hub = share.NewHub(share.Options{Rate: 1, Decimals: 2,
		Send: func(_ int64, frame []byte, _ []grid.SessionID) { m.frame = bytes.Clone(frame) }})
	m.hub.Join(1, grid.ID{})
	first, stream := m.whole(`{}`), list{int(grid.StreamMatch), m.id[:]}
	go func() {
		for f := range m.conn.frames {
			switch f.Kind {
			case authoritative.Join.Kind:
				m.conn.reply(f, stream, "", list{}, shares)
				m.conn.push(presence.KindEntered, stream, 1)
			case presence.List.Kind:
				m.conn.reply(f, 0, list{}, nil)
			case match.Send.Kind:
				if first != nil {
					m.push(share.OpBinary, first)
				}
				first = nil
			}
		}
	}()
	m.do("join", "match", m.id.String(), "")
	return m
}

func (m *mockMatch) push(op int64, data []byte) {
	e := match.DataEvent{Kind: grid.StreamMatch, ID: m.id, OpCode: op, Data: data}
	m.conn.write(frame(match.KindData, 0, 0, raw(e.Append(nil))))
}

// patch returns the frame that changes the part "units".
func (m *mockMatch) patch(units string) []byte {
	m.tick++
	program.Must(m.t, m.hub.Tick(m.tick, 1e12+1000*m.tick, false, func(p *share.Parts) error {
		return p.All("units", func(w *share.Writer) { w.JSON([]byte(units)) })
	}))
	return m.frame
}

func (m *mockMatch) whole(units string) []byte {
	m.hub.Request(1, share.OpBinary)
	return m.patch(units)
}

// deliver returns when the client has handled the frames.
func (m *mockMatch) deliver(frames ...[]byte) {
	before := m.events("match data ")
	for _, f := range frames {
		m.push(share.OpBinary, f)
	}
	m.push(1, nil)
	m.sees("match data ", append(before, "1 ")...)
}

func TestSharedFrames(t *testing.T) {
	each(t, sdks, func(t *testing.T, d *driver) {
		t.Run("other matches keep the op codes", func(t *testing.T) {
			m := joinMock(t, d, false)
			m.push(share.OpBinary, []byte("mine"))
			m.sees("match data ", "-3 mine")
		})
		if d.isForGames() {
			t.Run("callbacks", func(t *testing.T) { sharedCallbacks(joinMock(t, d, true)) })
			t.Run("interpolation", func(t *testing.T) { interpolation(t, joinMock(t, d, true)) })
			t.Run("fuzz", func(t *testing.T) { fuzzFrames(t, joinMock(t, d, true)) })
		}
		if d.name == "csharp" {
			t.Run("allocations", func(t *testing.T) { allocations(joinMock(t, d, true)) })
		}
	})
}

func sharedCallbacks(m *mockMatch) {
	m.deliver(m.patch(`{"a":{"x":1},"b":{"x":[1]},"__proto__":{}}`))
	m.do("each")
	m.sees("each ", "add a", "add b", "add __proto__")
	m.patch(`{"lost":1}`)
	m.deliver(m.patch(`{"lost":2}`), m.whole(`{"b":{"x":[1]},"a":{"x":2},"c":null}`))
	m.sees("each ", "add a", "add b", "add __proto__", "remove __proto__", "change a", "add c")
	m.deliver(m.whole(`{"c":null,"b":{"x":[1]},"a":{"x":2}}`), m.patch(`{"c":null,"b":{"x":[1,2]},"a":{"x":2}}`))
	m.sees("each ", "add a", "add b", "add __proto__", "remove __proto__", "change a", "add c", "change b")
}

// interpolation compares the drawn value with the client's own clock, so a busy machine cannot fail it.
func interpolation(t *testing.T, m *mockMatch) {
	m.deliver(m.patch("350"))
	m.do("smooth")
	m.tick += 5 // at rest
	m.deliver(m.patch("10"), m.patch("10"))
	time.Sleep(300 * time.Millisecond)
	var from, plain, angle, snapped, to, roundTrip float64
	_, err := fmt.Sscan(m.do("smooth"), &from, &plain, &angle, &snapped, &to, &roundTrip)
	progress := func(now float64) float64 { return min(1, (now-roundTrip/2-1e12)/1000-float64(m.tick)) }
	from, to = progress(from)-0.001, progress(to)+0.001
	within := func(x float64) bool { return x >= from && x <= to }
	if err != nil || roundTrip <= 0 || from < 0.25 || !within((350-plain)/340) ||
		to < 1 && (!within((angle-350)/20) || snapped != 350) {
		t.Errorf("between %v and %v of the way from 350 to 10: %v, as an angle %v, with snap %v; round trip %v, %v",
			from, to, plain, angle, snapped, roundTrip, err)
	}
}

// fuzzFrames sends damaged frames. The SDK must go through the same copies as the Go decoder, which has a fuzz target.
func fuzzFrames(t *testing.T, m *mockMatch) {
	r, want := rand.New(rand.NewPCG(*sharedSeed, 0)), []string{`{"units":{}}`}
	m.sees("shared ", want...)
	var frames [][]byte
	var value any
	next := func() string {
		value = sharetest.Change(r, value, 3)
		return string(sharetest.JSON(r, value))
	}
	for i := range 1000 {
		whole, patch := m.whole(next()), m.patch(next())
		bad := bytes.Clone([][]byte{whole, patch, patch}[i%3])
		if at := r.IntN(len(bad)); i%4 == 0 {
			bad = bad[:at]
		} else {
			bad[at] = byte(r.IntN(256) >> r.IntN(6))
		}
		frames = append(frames, whole, bad, patch)
	}
	frames = append(frames, append([]byte{0, 0, 0, 0, 1, 0, 3, 0}, bytes.Repeat([]byte{12}, 100_000)...)) // too deep
	var reference share.Copy
	for _, f := range frames {
		_, _ = reference.Apply(f)
		text := string(reference.JSON())
		if m.d.name == godot.name { // its strings cannot hold a zero byte
			text = strings.ReplaceAll(text, `\u0000`, "\ufffd")
		}
		want = append(want, canonical(text))
	}
	m.deliver(frames...)
	got := append(m.events("shared "), "null")
	for i, text := range append(slices.Compact(want), "null") {
		if canonical(got[i]) != text {
			t.Fatalf("copy %d is %s, want %s", i, got[i], text)
		}
	}
}

func allocations(m *mockMatch) {
	m.do("allocated")
	for i := range 200 {
		m.push(share.OpBinary, m.patch(fmt.Sprintf(`{"a":{"x":%d.5,"kind":"orc"},"b":{"x":-%[1]d,"at":[%[1]d]}}`, i)))
	}
	m.deliver()
	m.gets("0", "allocated")
}
