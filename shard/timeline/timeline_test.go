package timeline

import (
	"errors"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record/memory"
)

// directory is a data directory, with the points that it has really stored.
type directory struct {
	saved  []byte
	run    uint64
	points map[Point]bool
}

func (d *directory) open(t rapid.TB, nonce uint64, fails *bool) *Timeline {
	d.run++
	now := func() int64 { return int64(d.run) }
	line, err := Open(Options{Saved: d.saved, Run: d.run, Nonce: nonce, Now: now, Save: func(b []byte) error {
		if *fails {
			return errors.New("the disk is full")
		}
		d.saved = b
		return nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return line
}

// TestModel crashes a node and puts back copies of its directory. A directory must accept exactly the points that were
// reached on it, or on the one from which it was copied before that.
func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := directory{points: map[Point]bool{}}
		var copies []directory
		var published []Point
		var nonce uint64
		var fails bool
		line := d.open(t, nonce, &fails)
		restart := func() {
			nonce++
			fails = false
			line = d.open(t, nonce, &fails)
		}
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				fails = rapid.Bool().Draw(t, "fails")
				line.Advance()
				if err := line.Store(); (err != nil) != fails {
					t.Fatalf("Store returned %v", err)
				}
			},
			"crash": func(*rapid.T) { restart() },
			"copy": func(*rapid.T) {
				points := map[Point]bool{}
				for p := range d.points {
					points[p] = true
				}
				copies = append(copies, directory{d.saved, d.run, points})
			},
			"put back": func(t *rapid.T) {
				if len(copies) == 0 {
					t.Skip("there is no copy yet") // rapid then draws another action
				}
				d, copies = copies[len(copies)-1], copies[:len(copies)-1]
				restart()
			},
			"": func(t *rapid.T) {
				if d.run >= runsMax {
					return
				}
				d.points[line.Reached()] = true
				published = append(published, line.Reached())
				for _, p := range published {
					other := directory{saved: d.saved, run: d.run}
					probe := other.open(t, 1<<40, new(false))
					has := probe.Check(p)
					if has != d.points[p] || has != (probe.Reached() != Point{}) {
						t.Fatalf("Check(%v) = %v, and then the directory gives out %v", p, has, probe.Reached())
					}
				}
			},
		})
	})
}

func TestBeingBehindLastsUntilRejoin(t *testing.T) {
	var d directory
	forgotten := Point{Run: 7, Nonce: 1}
	line := d.open(t, 1, new(false))
	if line.Check(forgotten) || line.Store() != nil {
		t.Fatal("a later run was accepted")
	}
	line = d.open(t, 2, new(false))
	if s := line.Status(); !s.IsBehind || s.Lost != 7 {
		t.Fatalf("after a restart: %+v", s)
	}
	if err := line.Rejoin(7); err != nil {
		t.Fatal(err)
	}
	d.run = 7
	line = d.open(t, 3, new(false))
	if !line.Check(forgotten) || line.Status().IsBehind || line.Check(Point{Run: 8, Nonce: 9}) {
		t.Error("Rejoin must forgive exactly the runs up to its argument")
	}
}

func TestTheDatabaseKeepsItsProof(t *testing.T) {
	store, err := memory.New(Table)
	if err != nil {
		t.Fatal(err)
	}
	var d directory
	row := Row{Node: 1}
	line := d.open(t, 1, new(false))
	old := d
	line.Advance()
	_ = line.Store()
	recorded, err := row.Replace(t.Context(), store, line)
	if err != nil || recorded != line.Reached() {
		t.Fatal(recorded, err)
	}
	line = old.open(t, 2, new(false))
	_, _ = row.Replace(t.Context(), store, line)
	if got, err := row.Read(t.Context(), store); got != recorded || err != nil || !line.Status().IsBehind {
		t.Errorf("the database has %v, %v, and the old directory is %+v", got, err, line.Status())
	}
}

func TestUnconfirmedRunsDoNotMoveTheStepBack(t *testing.T) {
	store, err := memory.New(Table)
	if err != nil {
		t.Fatal(err)
	}
	var d directory // its clock shows the number of the run
	for i, run := range []struct {
		resumedAt   int64
		isConfirmed bool
	}{{0, true}, {1, true}, {2, false}, {2, false}, {2, true}, {5, true}} {
		line := d.open(t, 1, new(false))
		if got := line.Status().ResumedAt; got != run.resumedAt {
			t.Errorf("run %d has resumed at %d, want %d", i+1, got, run.resumedAt)
		}
		if run.isConfirmed {
			_, _ = Row{Node: 1}.Compare(t.Context(), store, line)
			_ = line.Store()
		}
	}
}

func FuzzPoint(f *testing.F) {
	f.Add((&Point{1, 2, 3}).Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		var p, again Point
		if p.Decode(new(pack.NewCursor(b))) != nil {
			return
		}
		if err := again.Decode(new(pack.NewCursor(p.Append(nil)))); err != nil || again != p {
			t.Errorf("%v became %v, %v", p, again, err)
		}
	})
}
