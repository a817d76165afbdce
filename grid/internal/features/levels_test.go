package features_test

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/record"
)

const (
	root      = "../../.."
	recording = "testdata/released.txt"
	open      = uint64(len(grid.FeatureLevels))
)

var release = flag.Bool("release", false, "record the level that was just marked as released")

// A use is a declaration that belongs to a feature level, or code that names one.
type use struct {
	level uint64
	what  string
	cure  string // empty if a new one needs no level
	file  string // empty for a declaration
	line  int
	how   usage
}

// usage is what code does with a feature level.
type usage int

const (
	declares    usage = iota // stores it, as in Op.Since
	replays                  // compares it with a command's level
	decides                  // compares it with something else, or passes it on
	asksCluster              // passes it to a function such as AtLevel
)

func (u use) String() string { return fmt.Sprintf("%d %s", u.level, u.what) }

func TestLevelTable(t *testing.T) {
	page, err := os.ReadFile(root + "/docs/operate/upgrade.md")
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for i, l := range grid.FeatureLevels {
		if l.Number != uint64(i+1) || (l.Released == "") != (l.Number == open) {
			t.Errorf("grid.FeatureLevels has %v: number the levels from 1, and leave exactly the last one open", l)
		}
		state := "released | commit " + l.Released
		if l.Released == "" {
			state = "open | this version"
		}
		want = append(want, fmt.Sprintf("| %d | %s |", l.Number, state))
	}
	got := regexp.MustCompile(`(?m)^\| \d+ \| \w+ \|.*?\|`).FindAllString(string(page), -1)
	if !slices.Equal(got, want) {
		t.Errorf("the table in docs/operate/upgrade.md must have these rows:\n%s", strings.Join(want, "\n"))
	}
}

// TestReleasedLevelsAreClosed compares everything that belongs to a released level with a recording of the last
// release. That release's replicas would reject or misread any addition.
func TestReleasedLevelsAreClosed(t *testing.T) {
	uses := append(declared(features.All[:], slot.Commands(), slot.Tables()), mentioned(t, os.DirFS(root))...)
	header := "# The feature levels of release " + grid.FeatureLevels[open-2].Released + ". Do not add lines.\n"
	text, err := os.ReadFile(recording)
	if err != nil {
		t.Fatal(err)
	}
	if lines, current := strings.CutPrefix(string(text), header); current {
		for _, problem := range compare(strings.Split(strings.TrimSpace(lines), "\n"), uses) {
			t.Error(problem)
		}
		return
	}
	if !*release {
		t.Fatalf("%s is not from the last release: run this test with -release", recording)
	}
	if i := slices.IndexFunc(uses, func(u use) bool { return u.level >= open }); i >= 0 {
		t.Fatalf("%s has level %d: record the release before you add to the next level", uses[i].what, open)
	}
	if err := os.WriteFile(recording, []byte(header+strings.Join(linesOf(uses), "\n")+"\n"), 0o644); err != nil {
		t.Fatal(err)
	}
}

func linesOf(uses []use) (lines []string) {
	for _, u := range uses {
		lines = append(lines, u.String())
	}
	slices.Sort(lines)
	return lines
}

// declared lists the features, operations, columns and indexes, each with the level from which it exists.
func declared(all []grid.Feature, commands []grid.Op, tables []*record.Table) (uses []use) {
	since := map[grid.Kind]uint64{}
	ops := slices.DeleteFunc(slices.Clone(commands), func(op grid.Op) bool { return op.Kind>>8 != 0 })
	for _, f := range all {
		u := use{level: max(1, f.Since), what: fmt.Sprintf("feature %#04x", uint16(f.Kinds))}
		if f.Since != 0 || f.State.New != nil {
			u.cure = "set Feature.Since to %d"
		}
		uses, since[f.Kinds] = append(uses, u), f.Since
		ops = slices.Concat(ops, f.Ops(grid.Services{}), f.Internal)
	}
	for _, op := range ops {
		u := use{level: max(1, op.Since, since[op.Kind&0xff00]),
			what: fmt.Sprintf("operation %#04x %s", uint16(op.Kind), op.Name)}
		if op.Since != 0 || op.Serve == nil && op.Commit == nil { // the others run only on the node that gets them
			u.cure = "set Op.Since to %d"
		}
		uses = append(uses, u)
	}
	for _, t := range tables {
		for i, v := range slices.Concat([]record.Version{{Level: 1}}, t.Versions) {
			s := t.At(i + 1)
			u := use{level: v.Level, what: fmt.Sprint("table ", t.Name, " ", s.Key, s.Columns, s.Indexes)}
			if i > 0 { // older releases never open a new table
				u.cure = "add a record.Version with Level %d"
			}
			uses = append(uses, u)
		}
	}
	return uses
}

// compare describes each use that changes a released level. Code and constants may be deleted, or moved
// within their package. TestReleasedData notices if a log needs them.
func compare(recorded []string, uses []use) (problems []string) {
	had, places := map[string]int{}, map[string][]string{}
	for _, u := range uses {
		places[u.String()] = append(places[u.String()], fmt.Sprint(u.file, ":", u.line))
	}
	for _, line := range recorded {
		had[line]++
		kind := strings.Fields(line)[1]
		if places[line] == nil && kind != "code" && kind != "constant" {
			problems = append(problems, fmt.Sprintf("%q is released, but has changed or is gone: restore it, and make "+
				"the change at level %d, with a new constant, operation or record.Version", line, open))
		}
	}
	for _, u := range uses {
		at := places[u.String()]
		delete(places, u.String())
		if u.level == open || u.cure == "" || len(at) <= had[u.String()] {
			continue
		}
		text := fmt.Sprintf("%s is new, but level %d is not open: "+u.cure, u.what, u.level, open)
		if u.file != "" {
			text += fmt.Sprintf("\nThe release has %d of these: %s", had[u.String()], strings.Join(at, " "))
		}
		problems = append(problems, text)
	}
	return problems
}

func TestNewDeclarationsAreFound(t *testing.T) {
	type world struct {
		features []grid.Feature
		table    record.Table
	}
	none := func(grid.Services) []grid.Op { return nil }
	list := func(change func(*world)) []use {
		w := world{[]grid.Feature{{Kinds: 0x100, Since: 2, Ops: none}}, record.Table{Name: "items"}}
		change(&w)
		return declared(w.features, nil, []*record.Table{&w.table})
	}
	recorded := linesOf(list(func(*world) {}))
	for name, add := range map[string]func(*world, uint64){
		"command": func(w *world, level uint64) {
			w.features[0].Internal = []grid.Op{{Kind: 0x181, Write: true, Since: level}}
		},
		"feature": func(w *world, level uint64) {
			w.features = append(w.features,
				grid.Feature{Kinds: 0x200, Since: level, Ops: none, State: features.All[0].State})
		},
		"column": func(w *world, level uint64) {
			if w.table.Columns = []record.Column{{Name: "count"}}; level != 0 {
				w.table.Versions = []record.Version{{Level: level, Defaults: []record.Value{record.Int(0)}}}
			}
		},
	} {
		for level := range open + 2 {
			if got := compare(recorded, list(func(w *world) { add(w, level) })); (got == nil) != (level == open) {
				t.Errorf("a new %s at level %d: %q", name, level, got)
			}
		}
	}
}

// usesIn returns the uses in a small source tree, whose file grid/b/b.go has the given statements.
func usesIn(t *testing.T, code string) []use {
	return mentioned(t, fstest.MapFS{
		"grid/a/a.go": {Data: []byte("package a\nconst OldLevel, Three = 4, 3\nvar Feature = F{Since: 2}")},
		"grid/b/b.go": {Data: []byte(`package b; import "` + module + `grid/a"; var _ = t.FeatureLevel < a.OldLevel` +
			"\nfunc f() {\n" + strings.ReplaceAll(code, "OPEN", fmt.Sprint(open)) + "\n}")},
	})
}

func TestNewCodeIsFound(t *testing.T) {
	recorded := linesOf(usesIn(t, ""))
	for code, allowed := range map[string]bool{
		"const newLevel = 4":                         false,
		"const newLevel = uint64(a.Three)":           false,
		"_ = t.FeatureLevel >= 4":                    false,
		"_ = a.Three < c.Level()":                    false,
		"_ = Op{Since: 4}":                           false,
		"op.Since = 4":                               false,
		"s.RequireLevel(4, x)":                       false,
		"s.AtLevel(a.OldLevel)":                      false,
		"s.AtLevel(a.Feature.Since)":                 false,
		"check(a.OldLevel)":                          false,
		"const newLevel = OPEN; s.AtLevel(newLevel)": true,
		"_ = len(x) > a.Three":                       true,
	} {
		if got := compare(recorded, usesIn(t, code)); (got == nil) != allowed {
			t.Errorf("%s: %q", code, got)
		}
	}
}
