package playing

import (
	"fmt"

	"github.com/thronggrid/throng/bench/report"
)

// Targets relative to other servers in the same run.
const (
	// relayRatioMax limits one node's CPU time for relayed matches, relative to the bare relay's.
	relayRatioMax = 1.25
	// clusterPercentMin is for three nodes' players per core with the SDK, relative to one node's.
	clusterPercentMin = 75
	// nakamaRatioMin is for three nodes' players per core, relative to Nakama's.
	nakamaRatioMin = 2
)

// compareWithRelay reports the bare relay's figures for the same population, and Throng's CPU time
// relative to them. Only relayed matches on one node do the same work, and have a target.
func (t *trial) compareWithRelay(relay *step) {
	t.metric(relayName+": deliveries", relay.Rate(relayed), "1/s")
	t.metric(relayName+": CPU time per delivery", relay.cpuPerDelivery(), "µs")
	for _, p := range []int{50, 99} {
		took := relay.Of(relayed).Percentile(p)
		t.metric(fmt.Sprintf("%s: %s, p%d", relayName, relayed, p), report.Millis(took), "ms")
	}
	if !relay.passed() {
		t.Note("%s: the %s failed with %s", t.name, relayName, relay)
	}
	ratio := t.result.cpuPerDelivery() / relay.cpuPerDelivery()
	t.metric("CPU time per delivery over the bare relay", ratio, "")
	switch {
	case t.nodes > 1:
	case t.Matches != Relayed:
		t.Note("%s: the ratio to the bare relay is judged only with --matches relayed", t.name)
	case t.isComparable(relay, "the bare relay"):
		t.AtMost("T29 "+t.name+": relay", ratio, relayRatioMax,
			"× the bare relay's CPU time per delivery")
	}
}

// compareWithSingle reports a cluster's players per core relative to one node's. Only Throng's SDKs
// can move to their match's node, so Nakama's protocol has no target.
func (t *trial) compareWithSingle(single *step) {
	percent := 100 * t.result.playersPerCore() / single.playersPerCore()
	t.metric("players per core over one node", percent, "%")
	if t.Binary && t.isComparable(single, "one node") {
		t.AtLeast("T29 "+t.name+": one node", percent, clusterPercentMin,
			"% of one node's players per core")
	}
}

// compareWithNakama reports Throng's players per core relative to Nakama's.
func (t *trial) compareWithNakama(nakama *step) {
	ratio := t.result.playersPerCore() / nakama.playersPerCore()
	t.metric("players per core over Nakama", ratio, "")
	switch {
	case t.nodes != 3 || t.Binary: // with the SDK, the two servers run different games
	case !nakama.passed() || !t.result.passed():
		t.Note("%s: the ratio to Nakama is not judged, because a population failed", t.name)
	default:
		t.AtLeast("T29 "+t.name+": Nakama", ratio, nakamaRatioMin, "× Nakama's players per core")
	}
}

// isComparable reports whether both servers carried their load. If not, it adds a note.
func (t *trial) isComparable(other *step, name string) bool {
	if t.result.carried() && other.carried() {
		return true
	}
	t.Note("%s: the ratio to %s is not judged, because deliveries were lost or too few played",
		t.name, name)
	return false
}
