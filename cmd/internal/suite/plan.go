package main

import (
	"errors"
	"maps"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/testindex"
)

// runsServer is the package that builds the server's binary for tests. Go does not know that
// their results depend on that binary, so it must not cache them.
const runsServer = "bench/process/program"

// A plan assigns the tests of a tree to the parts of suites.
type plan struct {
	*testindex.Index
	dirs   []string                // the packages of "./...", sorted
	slow   map[testindex.Test]bool // the tests that can skip under -short
	suites []suite
	system string // the value of GOOS
}

// readPlan returns the plan of the checkout in the directory root.
func readPlan(root string) (plan, error) {
	if _, err := os.Stat(root + "/.ci/go-test"); err != nil {
		return plan{}, errors.New("run this at the top of Throng's source tree")
	}
	index, err := testindex.Read(os.DirFS(root))
	return newPlan(index, slices.Concat(gate, suites)), err
}

func newPlan(index *testindex.Index, suites []suite) plan {
	return plan{
		Index:  index,
		dirs:   slices.DeleteFunc(slices.Sorted(maps.Keys(index.Packages)), testindex.IsData),
		slow:   index.Calling("testing", "Short"),
		suites: suites,
		system: runtime.GOOS,
	}
}

// A command is one call of .ci/go-test or go tool sim.
type command struct {
	part     *part
	packages []string
	run      []string // if there are any, only these tests run
	skip     []string
	cached   bool
}

// owner returns the part that runs a test with or without the race detector, or nil. Among the
// parts that claim a test, the most specific one wins.
func (p plan) owner(t testindex.Test, race bool) *part {
	var best *part
	bestRank := 0
	for _, s := range p.suites {
		for i := range s.parts {
			candidate := &s.parts[i]
			if (candidate.mode == raced) != race {
				continue
			}
			if rank := p.rank(candidate, t); rank > bestRank {
				best = candidate
				bestRank = rank
			}
		}
	}
	return best
}

// targetOf returns the target of the Makefile that runs a part, which may be nil.
func (p plan) targetOf(of *part) string {
	for _, s := range p.suites {
		for i := range s.parts {
			if &s.parts[i] == of {
				return s.target()
			}
		}
	}
	return "none"
}

// rank returns how specific a part's claim to a test is, or zero if it has none. A test's name is
// more specific than any package, and a longer pattern is more specific than a shorter one.
func (p plan) rank(candidate *part, t testindex.Test) int {
	const byName = 1 << 16
	rank := 0
	for _, pattern := range candidate.packages {
		if pattern == t.Dir {
			rank = max(rank, len(pattern)+1)
		} else if matches(pattern, t.Dir) {
			rank = max(rank, len(strings.TrimSuffix(pattern, "/...")))
		}
	}
	switch {
	case rank == 0:
		return 0
	case !t.IsBuilt(p.system, candidate.buildTags()):
		return 0
	case candidate.mode == quick && p.slow[t]:
		return 0
	case candidate.mode == slow && !p.slow[t]:
		return 0
	case candidate.mode == raced && slices.Contains(unraced, t.Name):
		return 0
	case len(candidate.tests) == 0:
		return rank
	case slices.Contains(candidate.tests, t.Name):
		return byName + rank
	}
	return 0
}

// matches reports whether a pattern, such as "grid/chat" or "grid/...", includes a directory.
func matches(pattern, dir string) bool {
	parent, wild := strings.CutSuffix(pattern, "/...")
	if wild {
		return within(parent, dir)
	}
	return pattern == dir
}

// within reports whether a path is the given file or directory, or lies below it.
func within(parent, name string) bool {
	return name == parent || strings.HasPrefix(name, parent+"/")
}

// commands returns the commands of the named suite.
func (p plan) commands(name string) (all []command) {
	for _, s := range p.suites {
		if s.name != name {
			continue
		}
		for i := range s.parts {
			all = append(all, p.partCommands(&s.parts[i])...)
		}
	}
	return all
}

// partCommands groups a part's packages into as few commands as their flags allow.
func (p plan) partCommands(of *part) (all []command) {
	for _, dir := range p.packagesOf(of) {
		next, found := p.packageCommand(of, dir)
		if !found {
			continue
		}
		index := slices.IndexFunc(all, func(c command) bool { return p.canMerge(c, next) })
		if index < 0 {
			all = append(all, next)
		} else {
			all[index] = merge(all[index], next)
		}
	}
	return all
}

// packagesOf returns the packages that a part's patterns match, in the patterns' order.
func (p plan) packagesOf(of *part) (dirs []string) {
	for _, pattern := range of.packages {
		for _, dir := range p.dirs {
			if matches(pattern, dir) && !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// packageCommand returns the command for a part's tests in one package, if it has any there.
func (p plan) packageCommand(of *part, dir string) (c command, found bool) {
	var own, others []string
	for _, t := range p.Packages[dir].Tests {
		switch {
		case !t.IsBuilt(p.system, of.buildTags()):
		case p.owner(t, of.mode == raced) == of:
			own = append(own, t.Name)
		case of.mode == quick && p.slow[t]:
			// It skips itself. A list of such tests in -skip would change the cache's key often.
		default:
			others = append(others, t.Name)
		}
	}
	c = command{part: of, packages: []string{dir}}
	if len(of.tests) > 0 || of.mode == slow {
		c.run = own
	} else {
		c.skip = others
	}
	// Tests outside these modes run other programs, whose changes Go cannot see either.
	if of.mode == quick || of.mode == raced {
		c.cached = !p.TestDependencies(dir)[runsServer]
	}
	return c, len(own) > 0
}

// canMerge reports whether one command can do the work of two. Its -run and -skip apply to all its
// packages, which may have tests of the same name.
func (p plan) canMerge(a, b command) bool {
	if a.cached != b.cached {
		return false
	}
	return slices.Equal(p.selected(merge(a, b)), slices.Concat(p.selected(a), p.selected(b)))
}

func merge(a, b command) command {
	a.packages = slices.Concat(a.packages, b.packages)
	a.run = slices.Concat(a.run, b.run)
	a.skip = slices.Concat(a.skip, b.skip)
	return a
}

// selected returns the tests that a command's -run and -skip select.
func (p plan) selected(c command) (tests []testindex.Test) {
	for _, dir := range c.packages {
		for _, t := range p.Packages[dir].Tests {
			wanted := len(c.run) == 0 || slices.Contains(c.run, t.Name)
			if wanted && !slices.Contains(c.skip, t.Name) {
				tests = append(tests, t)
			}
		}
	}
	return tests
}

// args returns the command line, with the caller's flags last so that they win.
func (c command) args(more []string) []string {
	var flags []string
	if len(c.run) > 0 {
		flags = append(flags, "-run="+anyOf(c.run))
	}
	if len(c.skip) > 0 {
		flags = append(flags, "-skip="+anyOf(c.skip))
	}
	flags = slices.Concat(flags, c.part.flags, more)
	if c.part.mode == replayable {
		return append([]string{"go", "tool", "sim"}, flags...)
	}

	args := []string{"bash", ".ci/go-test"}
	if !c.cached {
		args = append(args, "-count=1")
	}
	switch c.part.mode {
	case quick:
		args = append(args, "-short")
	case raced:
		args = append(args, "-race")
	}
	if c.part.tag != "" {
		args = append(args, "-tags=pebblegozstd,"+c.part.tag) // it replaces the tag of .ci/env
	}
	args = append(args, flags...)
	for _, dir := range c.packages {
		args = append(args, "./"+dir)
	}
	return args
}

// anyOf returns the regular expression that matches exactly the given tests.
func anyOf(names []string) string {
	unique := slices.Compact(slices.Sorted(slices.Values(names)))
	return "^(" + strings.Join(unique, "|") + ")$"
}
