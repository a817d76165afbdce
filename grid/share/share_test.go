package share_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/grid/share/sharetest"
)

type object = map[string]any

func text(s string) func(*share.Writer) { return func(w *share.Writer) { w.JSON([]byte(s)) } }

// client applies frames of either format, and reports whether it could.
type client struct {
	binary share.Copy
	parts  object
	tick   int64
}

func (c *client) apply(t *testing.T, op int64, frame []byte) bool {
	if op == share.OpBinary {
		before := c.parts
		changed, err := c.binary.Apply(frame)
		if errors.Is(err, share.ErrGap) {
			return false
		}
		c.parts = nil
		if err != nil || c.binary.Decode(&c.parts) != nil || changed == reflect.DeepEqual(before, c.parts) {
			t.Fatalf("the frame %x gives %s, %v and %v", frame, c.binary.JSON(), changed, err)
		}
		return true
	}
	var f struct {
		Tick  int64
		Base  *int64
		Parts object
	}
	if err := json.Unmarshal(frame, &f); err != nil {
		t.Fatal(err)
	} else if f.Base == nil {
		c.parts = object{}
	} else if *f.Base != c.tick || c.parts == nil {
		return false
	}
	maps.Copy(c.parts, f.Parts)
	maps.DeleteFunc(c.parts, func(_ string, v any) bool { return v == nil })
	c.tick = f.Tick
	return true
}

// TestModel changes parts and audiences, loses frames, and replaces the host. Each of four users has two sessions, one
// in each format.
func TestModel(t *testing.T) {
	for seed := range uint64(6) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runModel(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func runModel(t *testing.T, r *rand.Rand) {
	const ticks = 300
	var hub *share.Hub
	var clients [8]client
	var want [4]object
	var values [6]any // part i has the name i/2, and the team i%2
	var teams [4][3]int
	var tick int64
	o := share.Options{Rate: 10, Decimals: []int{share.Exact, 2}[r.IntN(2)]}
	o.Send = func(op int64, frame []byte, to []grid.SessionID) {
		for _, s := range to {
			for i := range values {
				if teams[s/2][i/2] != i%2 && bytes.Contains(frame, fmt.Append(nil, "secret", i)) {
					t.Fatalf("session %d got part %d", s, i)
				}
			}
			if format := share.OpJSON - int64(s%2); op != format {
				hub.Request(s, format)
			} else if tick < ticks-40 && r.IntN(20) == 0 {
				continue
			} else if !clients[s].apply(t, op, frame) {
				hub.Request(s, format)
			} else if !reflect.DeepEqual(clients[s].parts, want[s/2]) {
				t.Fatalf("tick %d: session %d has %v, want %v", tick, s, clients[s].parts, want[s/2])
			}
		}
	}
	for ; tick < ticks; tick++ {
		if tick%100 == 0 {
			o.Epoch++
			hub = share.NewHub(o)
		}
		for s := range grid.SessionID(8) {
			if tick%100 == 0 || tick < ticks-40 && r.IntN(80) == 0 {
				hub.Join(s, grid.ID{byte(s / 2)})
			}
		}
		teams[r.IntN(4)][r.IntN(3)], want = r.IntN(3), [4]object{{}, {}, {}, {}}
		if err := hub.Tick(tick, 100*tick, false, func(p *share.Parts) error {
			for _, i := range r.Perm(len(values)) {
				if r.IntN(3) == 0 {
					values[i] = sharetest.Change(r, values[i], 3)
				}
				name, value, users := fmt.Sprint(i/2), object{fmt.Sprint("secret", i): values[i]}, []string{"absent"}
				for u := range teams {
					if id := (grid.ID{byte(u)}).String(); teams[u][i/2] == i%2 {
						users, want[u][name] = append(users, id, id), value
					}
				}
				_ = p.To(users, name, text(string(sharetest.JSON(r, value))))
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	for s, c := range clients {
		if !reflect.DeepEqual(c.parts, want[s/2]) {
			t.Errorf("session %d ends with %v, want %v", s, c.parts, want[s/2])
		}
	}
}

// single is a hub of ten ticks a second, with one binary session.
type single struct {
	*share.Hub
	ticks int64
	frame []byte
}

func newSingle() *single {
	s := new(single)
	s.Hub = share.NewHub(share.Options{Rate: 10, Decimals: 2,
		Send: func(_ int64, frame []byte, _ []grid.SessionID) { s.frame = bytes.Clone(frame) }})
	s.Join(1, grid.ID{})
	s.Request(1, share.OpBinary)
	return s
}

// step shares one part, and returns the frame, if any.
func (s *single) step(t testing.TB, value string) []byte {
	s.ticks, s.frame = s.ticks+1, nil
	err := s.Tick(s.ticks, 100*s.ticks, false, func(p *share.Parts) error { return p.All("w", text(value)) })
	if err != nil {
		t.Fatal(err)
	}
	return s.frame
}

// TestFormat pins the example in docs/protocol.md.
func TestFormat(t *testing.T) {
	s := newSingle()
	got := fmt.Sprintf("% x; % x", s.step(t, `{"a":true,"x":0.5}`), s.step(t, `{"a":true,"x":0.531}`))
	if got != "00 01 64 00 0a 02 03 01 77 0b 03 01 61 06 03 01 78 07 64 00 00; 00 02 c8 01 02 0b 18 06 00 00" {
		t.Errorf("got %s", got)
	}
}

func TestWholeStatesAreLimited(t *testing.T) {
	for name, ask := range map[string]func(*single){
		"asking":    func(s *single) { s.Request(1, share.OpBinary) },
		"switching": func(s *single) { s.Request(1, share.OpJSON-s.ticks%2) },
		"rejoining": func(s *single) {
			if s.Leave(1); s.ticks%2 == 0 {
				s.Join(1, grid.ID{})
				s.Request(1, share.OpBinary)
			}
		},
	} {
		s, wholes := newSingle(), 0
		for range 50 {
			ask(s)
			wholes += bytes.Count(s.step(t, `"all of it"`), []byte("all of it"))
		}
		if wholes != 5 {
			t.Errorf("%s got %d whole states in 5 s", name, wholes)
		}
	}
}

func TestALostLastPatchIsNoticed(t *testing.T) {
	s, c, frames := newSingle(), share.Copy{}, 0
	_, _ = c.Apply(s.step(t, "1"))
	s.step(t, "2")
	for range 10 {
		if frame := s.step(t, "2"); frame != nil {
			if _, err := c.Apply(frame); !errors.Is(err, share.ErrGap) {
				t.Errorf("got %v", err)
			}
			frames++
		}
	}
	if frames != 1 {
		t.Errorf("a quiet second had %d frames", frames)
	}
}

func TestLimits(t *testing.T) {
	large := text(`{"k":["` + strings.Repeat("x", share.PlayerBytesMax*3/5) + `"]}`)
	for want, give := range map[string]func(*share.Parts, string) error{
		"p1 gives the user":     func(p *share.Parts, name string) error { return p.All(name, large) },
		"p26 makes the match's": func(p *share.Parts, name string) error { return p.To(nil, name, large) },
		"p1024 gives the user":  func(p *share.Parts, name string) error { return p.All(name, text("1")) },
		"a is given to":         func(p *share.Parts, _ string) error { return p.All("a", text("1")) },
		"the name":              func(p *share.Parts, _ string) error { return p.All("", text("1")) },
		`a[0] has the key "k"`:  func(p *share.Parts, _ string) error { return p.All("a", text(`[{"k":1,"k":2}]`)) },
	} {
		s := newSingle()
		err := s.Tick(0, 0, false, func(p *share.Parts) error {
			for i := 0; i < 2000 && give(p, fmt.Sprint("p", i)) == nil; {
				i++
			}
			return nil
		})
		if !strings.HasPrefix(fmt.Sprint(err), want) || s.frame != nil {
			t.Errorf("got %v and %d bytes, want %s", err, len(s.frame), want)
		}
	}
}

func FuzzApply(f *testing.F) {
	const first = `{"a":[1,2.5,null,{"x":1e300}],"b":"text","c":{"d":true}}`
	s := newSingle()
	whole := s.step(f, first)
	f.Add(whole)
	f.Add(s.step(f, `{"c":{"e":false},"a":[2,2.5],"n":[[]]}`))
	f.Fuzz(func(t *testing.T, frame []byte) {
		var c share.Copy
		_, _ = c.Apply(whole)
		before := c
		if _, err := c.Apply(frame); !json.Valid(c.JSON()) || err != nil && !reflect.DeepEqual(c, before) {
			t.Errorf("got %s and %v", c.JSON(), err)
		}
	})
}

// BenchmarkShuffledMap shares and applies a map that loses a tenth of its keys and the order of the rest in each tick.
func BenchmarkShuffledMap(b *testing.B) {
	for _, n := range []int{1000, 10_000, 50_000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var members [2][]byte
			for i := range members {
				for _, key := range rand.Perm(n + n/10)[:n] {
					members[i] = fmt.Appendf(members[i], `,"k%d":%[1]d`, key)
				}
			}
			s, c := newSingle(), share.Copy{}
			for b.Loop() {
				if _, err := c.Apply(s.step(b, "{"+string(members[s.ticks%2][1:])+"}")); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*n), "ns/key")
		})
	}
}

// TestMassRepairIsSpread gives 200 players a large public part and a private one.
func TestMassRepairIsSpread(t *testing.T) {
	sent, frames, reached := 0, 0, 0
	hub := share.NewHub(share.Options{Rate: 10, Send: func(_ int64, frame []byte, to []grid.SessionID) {
		sent, frames, reached = sent+len(frame), frames+1, reached+len(to)
	}})
	for s := range 200 {
		hub.Join(grid.SessionID(s), grid.ID{byte(s)})
	}
	for tick := range int64(10) {
		sent, frames, reached = 0, 0, 0
		if err := hub.Tick(tick, 100*tick, false, func(p *share.Parts) error {
			for s := range 200 {
				_ = p.To([]string{grid.ID{byte(s)}.String()}, "own", text(fmt.Sprint(s)))
			}
			return p.All("world", text(fmt.Sprintf(`"%15000d"`, tick)))
		}); err != nil || sent > 512<<10 {
			t.Fatalf("tick %d sent %d bytes: %v", tick, sent, err)
		}
	}
	if frames != 1 || reached != 200 {
		t.Errorf("the last tick sent %d frames to %d players", frames, reached)
	}
}
