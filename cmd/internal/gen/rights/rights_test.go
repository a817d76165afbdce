package main

import (
	"cmp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
)

var callers = map[caller]string{own: "a player", other: "another player", backend: "the backend"}

// TestRights checks that every client protocol enforces the permission rules. It also checks that rejected requests
// change nothing.
func TestRights(t *testing.T) {
	v := startServer(t)
	for _, g := range groups() {
		for _, r := range g.rules {
			t.Run(r.what, func(t *testing.T) { v.checkRule(t, &r, edges, own, other, backend) })
		}
	}
}

// An attempt is a rule's request from one caller over one protocol.
type attempt struct {
	*rule
	edge   edge
	caller caller
}

func (a attempt) String() string { return callers[a.caller] + ", by " + a.edge.name }

func (a attempt) allowed() bool { return a.may&a.caller != 0 }

// checkRule checks the replies to a rule's request, and that only allowed writes change the state.
func (v *testServer) checkRule(t *testing.T, r *rule, over []edge, from ...caller) {
	var writes, others []attempt
	for _, e := range over {
		for _, c := range from {
			a := attempt{r, e, c}
			switch {
			case !e.has(r, c):
			case a.allowed() && r.shows == "" && !r.idle:
				writes = append(writes, a)
			default:
				others = append(others, a)
			}
		}
	}
	if len(others) > 0 {
		v.checkUnchanged(t, others)
	}
	for _, a := range writes {
		s := v.fixture(t)
		if v.try(t, s, a) {
			program.Eventually(t, a.String()+" has changed something", func() bool { return v.change(s) != "" })
		}
		v.clear()
	}
}

// checkUnchanged reads the state only after the last attempt, because that visits every slot.
func (v *testServer) checkUnchanged(t *testing.T, attempts []attempt) {
	s := v.fixture(t)
	for _, a := range attempts {
		v.try(t, s, a)
	}
	if change := v.change(s); change != "" {
		t.Errorf("after the requests of %q, %s", attempts, change)
	}
	if t.Failed() {
		v.clear()
	}
}

// try sends a request, and reports whether the server allows or denies it as its rule states.
func (v *testServer) try(t *testing.T, s *liveFixture, a attempt) bool {
	t.Helper()
	want := fault.OK
	if !a.allowed() && !a.hidden {
		want = cmp.Or(a.refused, fault.PermissionDenied)
	}
	reply, err := a.edge.ask(t.Context(), v, &s.fixture, s.callers[a.caller], a.rule)
	if got := fault.CodeOf(err); got != want {
		t.Errorf("%v: the answer is %v, want %v: %v", a, got, want, err)
		return false
	}
	if a.shows != "" && strings.Contains(reply, s.fill(a.shows)) != a.allowed() {
		t.Errorf("%v: shown %v, want %v: %.500s", a, !a.allowed(), a.allowed(), reply)
		return false
	}
	return true
}
