package main

import "cmp"

// A suite is a named set of tests.
type suite struct {
	name     string
	stage    string // for the gate's suites, the target of the Makefile
	summary  string
	needs    []string // arguments of .ci/test-needs
	parts    []part
	alsoMake string // a target of the Makefile, for tests that are not in Go or need other flags
	// subjects are the files and directories whose changes call for this suite, besides its own
	// tests and their helpers. The gate's suites always run, and so have none.
	subjects []string
}

// target returns the target of the Makefile that runs the suite.
func (s suite) target() string { return cmp.Or(s.stage, "suite-"+s.name) }

// A part is a set of tests that run with the same flags. If several parts claim a test, the one
// that names it gets it, or else the one with the longest pattern for its package.
type part struct {
	mode mode
	// packages are directories, or patterns that end in "/...". They start in this order, so put
	// the slowest first.
	packages []string
	tests    []string // if there are any, only these
	tag      string   // a build tag that the tests need
	flags    []string // for go test
}

type mode int

const (
	full       mode = iota // all tests
	quick                  // with -short, so only the tests that need nothing but Go
	slow                   // only the tests that can skip under -short
	raced                  // with the race detector; this repeats tests that run elsewhere too
	replayable             // through go tool sim
)

func (p *part) buildTags() []string {
	switch {
	case p.mode == raced:
		return []string{"race"}
	case p.mode == replayable:
		return []string{"replay"}
	case p.tag != "":
		return []string{p.tag}
	}
	return nil
}
