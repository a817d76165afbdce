package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
)

// stats counts the events of a run by name.
type stats map[string]int

// minimums is how often each event must occur per hundred seeds, because a simulation with little activity finds no
// bugs. See also faultsMin and requestsMin.
var minimums = map[string]int{
	"operations":                            5000,
	"commands that failed":                  50,
	"stale reads":                           500,
	"leases that were over":                 10,
	"elections":                             200,
	"crashes":                               200,
	"starts cut short":                      25,
	"snapshots":                             200,
	"snapshots sent":                        25,
	"nodes declared dead":                   20,
	"nodes that learned of their death":     2,
	"replicas relocated":                    50,
	"moves restarted unseen":                2,
	"writes that waited for space":          25,
	"commands refused for want of space":    100,
	"sessions":                              200,
	"sessions resumed":                      200,
	"sessions resumed on another node":      100,
	"messages":                              2000,
	channelsLoaded:                          300,
	"commands sent on":                      500,
	"group.kick":                            500,
	"group.ban":                             100,
	"friend.block":                          100,
	"presence.enter":                        2000,
	"players refused by closed rooms":       500,
	"data of matches received":              200,
	"boards deleted":                        500,
	"looks for a score that is hidden":      500,
	"scores that are for their owner alone": 100,
	"messages that are hidden":              300,
	"parties joined":                        200,
	"hosts replaced":                        100,
	"snapshots of hosts loaded":             100,
	"parties looked at":                     200,
	"scores in a tournament":                100,
	"tournaments listed":                    100,
	"moves in turn-based matches":           500,
	"moves that came after a timeout":       20,
	"inputs of authoritative matches":       5000,
	"authoritative matches that went on":    150,
	"matches handed over":                   50,
	"matches resumed from a checkpoint":     100,
	"matches lost without a checkpoint":     20,
	"players told that a match was resumed": 30,
	"tickets matched":                       500,
	"names drawn":                           500,
	"names set":                             500,
	"names that were taken":                 500,
	"snapshots cut off in the middle":       2,

	"commands that a paused node read late": 50,

	// The card game
	"calls answered":                         5000,
	"calls repeated after they had run":      1000,
	"states shown in a frame":                5000,
	"states shown in a message":              10_000,
	"players who could not pay the stake":    100,
	"payments of tables":                     4000,
	"steps repeated by their process":        200,
	"steps replayed by another process":      40,
	"throws between prizes":                  100,
	"payouts resumed by another process":     15,
	"payouts of tables that are not durable": 100,
	"tables resumed with an old version":     300,
	"tables that ended as finished":          200,
	"tables that ended as empty":             200,
	"tables that ended as failed":            50,
	"tables that ended as stopped":           50,
	"match.find_code":                        requestsMin,
	"match.watch":                            requestsMin,
	"tables watched":                         100,
	"frames shown to a spectator":            300,
}

const (
	// faultsMin is how often each fault must be injected per hundred seeds.
	faultsMin = 5
	// requestsMin is how often each kind of request must be sent per hundred seeds, so that every kind is tested under
	// faults.
	requestsMin = 100
	// The minimum event counts are checked only with at least seedsMeaningful seeds. A shorter test could miss a
	// minimum by chance.
	seedsMeaningful = 100
)

func (s stats) add(o stats) {
	for what, n := range o {
		s[what] += n
	}
}

// String lists the event counts, sorted by name.
func (s stats) String() string {
	var all []string
	for what, n := range s {
		all = append(all, fmt.Sprintf("%d %s", n, what))
	}
	slices.SortFunc(all, func(a, b string) int {
		return strings.Compare(strings.TrimLeft(a, "0123456789 "), strings.TrimLeft(b, "0123456789 "))
	})
	return strings.Join(all, ", ")
}

// exercised fails the test if any event, fault or request occurred less often than its minimum.
func (s stats) exercised(t *testing.T, seeds int) {
	if seeds < seedsMeaningful {
		return
	}
	check := func(what string, perHundred int) {
		minimum := perHundred * seeds / 100
		if s[what] < minimum {
			t.Errorf("only %d %s: %d seeds must go through at least %d", s[what], what, seeds, minimum)
		}
	}
	for what, minimum := range minimums {
		check(what, minimum)
	}
	for _, f := range faults {
		check(f.name, faultsMin)
	}
	for _, o := range slot.Ops(new(grid.Services)) {
		if runsInSlot := o.Serve == nil && o.Commit == nil; runsInSlot {
			check(o.Name, requestsMin)
		}
	}
}

// count adds to the named event counter.
func (w *world) count(what string, times int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stats[what] += times
}
