package main

import (
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/bench/testindex"
)

const root = "../../.."

var readCheckout = sync.OnceValues(func() (plan, error) { return readPlan(root) })

// project returns the plan of this checkout on Linux, the only system on which all suites run.
func project(t *testing.T) plan {
	t.Helper()
	p, err := readCheckout()
	if err != nil {
		t.Fatal(err)
	}
	p.system = "linux"
	return p
}

func read(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(root + "/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// runs counts how often each test runs in full, without the race detector. It goes by the
// commands' flags, and not by the owners from which the plan derives them.
func runs(p plan) map[testindex.Test]int {
	counts := map[testindex.Test]int{}
	for _, s := range p.suites {
		for _, c := range p.commands(s.name) {
			args := c.args(nil)
			for _, which := range p.selected(c) {
				skipsItself := slices.Contains(args, "-short") && p.slow[which]
				built := which.IsBuilt(p.system, c.part.buildTags())
				if built && !skipsItself && !slices.Contains(args, "-race") {
					counts[which]++
				}
			}
		}
	}
	return counts
}

func allTests(p plan) (tests []testindex.Test) {
	for _, dir := range p.dirs {
		tests = append(tests, p.Packages[dir].Tests...)
	}
	return tests
}

func TestEveryTestIsInTheGateOrASuite(t *testing.T) {
	p := project(t)
	counts := runs(p)
	tests := allTests(p)
	if len(tests) < 1000 {
		t.Fatalf("found only %d tests", len(tests))
	}
	for _, which := range tests {
		if counts[which] != 1 {
			t.Errorf("%v runs in %d suites, counting the gate's: list its package in one, in %s",
				which, counts[which], "cmd/internal/suite/table.go")
		}
	}
}

// A renamed test would silently leave its suite, or slow down the race detector's.
func TestTableNamesOnlyWhatExists(t *testing.T) {
	p := project(t)
	tests := allTests(p)
	for _, name := range unraced {
		if !slices.ContainsFunc(tests, func(t testindex.Test) bool { return t.Name == name }) {
			t.Errorf("unraced has %s, which does not exist", name)
		}
	}
	needs := read(t, ".ci/test-needs")
	for _, s := range p.suites {
		for i := range s.parts {
			checkPart(t, p, s.name, &s.parts[i])
		}
		for _, name := range s.needs {
			if !strings.Contains(needs, "\n\t"+name+")") {
				t.Errorf("%s needs %s, which .ci/test-needs does not know", s.name, name)
			}
		}
		for _, subject := range s.subjects {
			if _, err := os.Stat(root + "/" + subject); err != nil && subject != "*.md" {
				t.Errorf("a subject of %s: %v", s.name, err)
			}
		}
	}
}

func checkPart(t *testing.T, p plan, suite string, of *part) {
	var names []string
	for _, c := range p.partCommands(of) {
		for _, which := range p.selected(c) {
			names = append(names, which.Name)
		}
	}
	if len(names) == 0 {
		t.Errorf("the part of %s with %s has no tests", suite, of.packages[0])
	}
	for _, name := range of.tests {
		if !slices.Contains(names, name) {
			t.Errorf("%s names %s, which its packages do not have", suite, name)
		}
	}
	for _, pattern := range of.packages {
		if len(p.packagesOf(&part{packages: []string{pattern}})) == 0 {
			t.Errorf("%s has %s, which matches no package", suite, pattern)
		}
	}
}

// A machine that has run other suites would hide a missing program.
func TestSuitesInstallTheServersThatTheyStart(t *testing.T) {
	p := project(t)
	for need, starters := range map[string]map[testindex.Test]bool{
		"postgres":  p.Calling("durable/recordtest/postgres", "StartOwn"),
		"pgbouncer": p.Calling("durable/recordtest/postgres", "BouncerFor"),
		"minio":     p.Calling("durable/recordtest/s3", "Start"),
	} {
		if len(starters) == 0 {
			t.Errorf("no test starts %s: has its function been renamed?", need)
		}
		for _, s := range p.suites {
			for _, c := range p.commands(s.name) {
				for _, which := range p.selected(c) {
					if starters[which] && c.part.mode != quick && !slices.Contains(s.needs, need) {
						t.Errorf("%s needs %s for %v", s.name, need, which)
					}
				}
			}
		}
	}
}

// words returns the words in the first group of each match of a pattern in a file.
func words(t *testing.T, file, pattern string) (all []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(read(t, file), -1) {
		all = append(all, strings.Fields(strings.ReplaceAll(match[1], ",", " "))...)
	}
	return all
}

func gateStages(t *testing.T) []string { return words(t, ".ci/run", `(?m)^\w+ground=\((.*)\)`) }

func TestGateRunsItsSuites(t *testing.T) {
	for _, s := range gate {
		if !slices.Contains(gateStages(t), s.stage) {
			t.Errorf(".ci/run has no stage %s", s.stage)
		}
		run := words(t, "Makefile", `(?m)^`+s.stage+`:.*\n\t@\$\(suite\) run (\S+)`)
		if !slices.Equal(run, []string{s.name}) {
			t.Errorf("make %s runs %q, want %s", s.stage, run, s.name)
		}
	}
}

func TestWhereTestsRun(t *testing.T) {
	p := toy(t, map[string]string{
		"a/a_test.go": `import "testing"; func TestQuick() {}; func TestSlow() { testing.Short() }`,
		"b/b_test.go": `func TestLeftOut() {}`,
	},
		suite{name: "quick", stage: "test", parts: []part{{mode: quick, packages: list("a")}}},
		suite{name: "rest", parts: []part{{mode: slow, packages: list("a b")}}},
	)
	var got []string
	for _, which := range allTests(p) {
		got = append(got, p.targetOf(p.owner(which, false)))
	}
	if want := list("test suite-rest none"); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestGitHubRunsTheGateAndEverySuite(t *testing.T) {
	want := gateStages(t)
	for _, s := range suites {
		want = append(want, s.target())
	}
	jobs := words(t, ".github/workflows/ci.yaml", `(?s)stage:\s+\[(.*?)\]`)
	slices.Sort(jobs)
	slices.Sort(want)
	if !slices.Equal(jobs, want) {
		t.Errorf("the workflow has the jobs %q, want %q", jobs, want)
	}
}

func TestManualListsEverySuite(t *testing.T) {
	page := read(t, "docs/internals/testing.md")
	for _, s := range suites {
		if !strings.Contains(page, "| `"+s.name+"` | "+s.summary+" |") {
			t.Errorf("docs/internals/testing.md has no row for %s: %s", s.name, s.summary)
		}
	}
}

// toy returns the plan of a small tree. Each source gets a package clause.
func toy(t *testing.T, sources map[string]string, table ...suite) plan {
	files := fstest.MapFS{}
	for name, text := range sources {
		constraint, code, found := strings.Cut(text, "\n")
		if !found {
			constraint, code = "", text
		}
		code = strings.ReplaceAll(code, `"./`, `"`+testindex.Module)
		files[name] = &fstest.MapFile{Data: []byte(constraint + "\n\npackage p\n" + code)}
	}
	index, err := testindex.Read(files)
	if err != nil {
		t.Fatal(err)
	}
	p := newPlan(index, table)
	p.system = "linux"
	return p
}

func TestTestsThatNoSuiteRunsAreFound(t *testing.T) {
	p := toy(t, map[string]string{
		"needs/needs.go":       `import "testing"; func Met() { testing.Short() }; func Other() {}`,
		"needs/server.go":      `import "testing"; func (Server) Start() { Met() }`,
		"a/method_test.go":     `func TestThroughAMethod() { server.Start() }`,
		"a/b/b_test.go":        `func TestWithAnotherMethod() { timer.Start() }`,
		"a/a_test.go":          `import n "./needs"; func TestQuick() { n.Other() }; func TestNeeds() { n.Met() }`,
		"a/helper_test.go":     `import "testing"; func (w world) start() { testing.Short() }`,
		"a/indirect_test.go":   `func TestThroughAHelper() { newWorld().start() }`,
		"a/tagged_test.go":     "//go:build integration\nfunc TestTagged() {}",
		"a/a_darwin_test.go":   `func TestOnlyOnMacOS() {}`,
		"a/testdata/a_test.go": `func TestThatIsData() {}`,
		"new/new_test.go":      `func TestNew() {}; func FuzzNew() {}; func Testify() {}`,
		"raced/raced_test.go":  `func TestOnlyRaced() {}`,
	}, suite{name: "s", parts: []part{
		{mode: quick, packages: []string{"a/..."}},
		{mode: raced, packages: []string{"raced"}},
	}})
	counts := runs(p)
	var left []string
	for _, which := range allTests(p) {
		if counts[which] == 0 {
			left = append(left, which.Name)
		}
	}
	want := "TestOnlyOnMacOS TestNeeds TestThroughAHelper TestThroughAMethod TestTagged TestNew FuzzNew TestOnlyRaced"
	if got := strings.Join(left, " "); got != want {
		t.Errorf("no suite runs %s\nwant %s", got, want)
	}
}

func TestCommands(t *testing.T) {
	p := toy(t, map[string]string{
		runsServer + "/build.go": ``,
		"support/support.go":     `import "./` + runsServer + `"`,
		"unit/a/a_test.go":       `import "testing"; func TestA() {}; func TestSlow() { testing.Short() }`,
		"unit/b/b_test.go":       `func TestB() {}; func TestCluster() {}`,
		"unit/cli/cli_test.go":   `import "./support"; func TestCLI() {}`,
		"long/x/x_test.go":       `func TestCore() {}; func TestX() {}`,
		"long/y/y_test.go":       `func TestCore() {}`,
	},
		suite{name: "quick", parts: []part{{mode: quick, packages: []string{"unit/..."}}}},
		suite{name: "slow", parts: []part{{mode: slow, packages: []string{"unit/..."}}}},
		suite{name: "core", parts: []part{{packages: []string{"long/x"}, tests: []string{"TestCore"}}}},
		suite{name: "long", parts: []part{{packages: []string{"long/..."}, flags: []string{"-p=3"}}}},
		suite{name: "race", parts: []part{{mode: raced, packages: []string{"unit/a", "unit/b"}}}},
	)
	for name, want := range map[string][]string{
		// Only the package that runs the server's binary is not cached.
		"quick": {"-short ./unit/a ./unit/b", "-count=1 -short ./unit/cli"},
		"slow":  {"-count=1 -run=^(TestSlow)$ ./unit/a"},
		"core":  {"-count=1 -run=^(TestCore)$ ./long/x"},
		// One command would also skip the other package's TestCore.
		"long": {"-count=1 -skip=^(TestCore)$ -p=3 ./long/x", "-count=1 -p=3 ./long/y"},
		"race": {"-race -skip=^(TestCluster)$ ./unit/a ./unit/b"},
	} {
		var got []string
		for _, c := range p.commands(name) {
			got = append(got, strings.TrimPrefix(strings.Join(c.args(nil), " "), "bash .ci/go-test "))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s runs %q, want %q", name, got, want)
		}
	}
}

func TestConcernedSuites(t *testing.T) {
	var all []string
	for _, s := range suites {
		all = append(all, s.name)
	}
	want := map[string]string{
		"LICENSE":                                "",
		"docs/operate/clocks.md":                 "docs",
		"netio/README.md":                        "docs",
		"netio/console/web/src/main.tsx":         "console",
		"netio/godot/addons/throng/client.gd":    "sdks",
		"golang/module.go":                       "modules",
		"cmd/internal/e2e/cluster/gift_test.go":  "cluster",
		"cmd/internal/e2e/sdk/testdata/play/new": "sdks",
		"grid/wallet/history_test.go":            "race",
		"cmd/internal/suite/table.go":            "tools",
		"cmd/internal/importer/importer.go":      "restore",
		"go.mod":                                 strings.Join(all, " "),
	}
	p := project(t)
	got := map[string][]string{}
	for _, s := range suites {
		for _, file := range p.concerns(s, slices.Collect(maps.Keys(want))) {
			got[file] = append(got[file], s.name)
		}
	}
	for file := range want {
		if strings.Join(got[file], " ") != want[file] {
			t.Errorf("%s concerns %q, want %q", file, got[file], want[file])
		}
	}
}

func TestHelpersConcernTheSuitesThatImportThem(t *testing.T) {
	s := suite{name: "s", parts: []part{{packages: []string{"a"}}}}
	p := toy(t, map[string]string{
		server + "/main.go": `import "./product"`,
		"product/p.go":      ``,
		"helper/h.go":       `import "./inner"`,
		"inner/i.go":        `import "./product"`,
		"a/a_test.go":       `import "./helper"; func TestA() {}`,
	}, s)
	got := p.concerns(s, []string{"product/p.go", "inner/i.go", "inner/i_test.go", "other/o.go"})
	if !slices.Equal(got, []string{"inner/i.go"}) {
		t.Errorf("got %q, want only the helper's source", got)
	}
}

// A new directory of the server must become the subject of some suite.
func TestEveryPackageOfTheServerConcernsASuite(t *testing.T) {
	p := project(t)
	var subjects []string
	for _, s := range suites {
		subjects = append(subjects, s.subjects...)
	}
	for dir := range p.Dependencies(server) {
		isCovered := slices.ContainsFunc(subjects, func(s string) bool { return covers(s, dir+"/a.go") })
		if p.Packages[dir] != nil && !isCovered {
			t.Errorf("%s is not among the subjects of any suite", dir)
		}
	}
}

func TestChangedFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("needs Git")
	}
	dir := t.TempDir()
	history := exec.Command("bash", "-ec", `
		commit() { git add -A; git -c user.name=t -c user.email=t@example.invalid commit -qm "$1"; }
		git init -qb main; echo text >old; commit first
		git checkout -qb work; git mv old 'new name'; commit move
		git checkout -q main; touch later; commit later
		git checkout -q work; touch untracked`)
	history.Dir = dir
	if out, err := history.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for commits, want := range map[string][]string{
		"main..work": {"new name", "old"},
		"main^!":     {"later"},
		"HEAD":       {"untracked"},
		"main":       {"new name", "old", "untracked"},
	} {
		if got, err := changedFiles(dir, commits); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: got %q, %v; want %q", commits, got, err, want)
		}
	}
	if _, err := changedFiles(dir, "main..typo"); err == nil || !strings.Contains(err.Error(), "typo") {
		t.Errorf("an unknown commit gives %v", err)
	}
}
