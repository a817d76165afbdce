package matches

import (
	"time"

	"github.com/thronggrid/throng/bench/runner"
)

// Options configures the benchmark.
type Options struct {
	runner.Timing
	Nodes   int     // 1 to process.NodesMax; a match's players are spread over the nodes
	Matches int     // number of matches, 1 to MatchesMax
	Rate    float64 // messages a second that each player sends, load.RateMin to RateMax

	// NoBare omits the bare relay, because the open file limit is too low for its players.
	NoBare bool
	// Authoritative measures server-run matches. Rate is then their ticks per second.
	Authoritative bool
	// JavaScript runs the authoritative matches in JavaScript instead of Lua.
	JavaScript bool
	// Go runs them in Go, in a server that the benchmark builds.
	Go bool
	// NoPGO builds that server without profile-guided optimisation, which saves minutes.
	NoPGO bool
}

const (
	// Players is the number of players in a relayed match.
	Players = 8
	// MatchesMax is the maximum number of matches. Each player needs one of the local TCP ports.
	MatchesMax = 3000
	// RateMax is how many messages a second one player may send.
	RateMax = 1000

	// window is the number of messages in flight per player at full speed.
	window = 8
	// perCoreMin is the target for deliveries per second and core.
	perCoreMin = 284_000
	// latencyMax is the target for p99 latency, as a multiple of the bare relay's.
	latencyMax = 2
	// rounds is the number of parts into which the time at the fixed rate is split.
	rounds = 5
)

const (
	// AuthoritativePlayers is the number of players in an authoritative match.
	AuthoritativePlayers = 4
	// AuthoritativeMatches is the default number of authoritative matches.
	AuthoritativeMatches = 2000
	// AuthoritativeRate is the default number of ticks per second.
	AuthoritativeRate = 10

	// ticksPerCoreMin is the target for ticks per second and core.
	ticksPerCoreMin = AuthoritativeMatches * AuthoritativeRate
	// latenessMax is the target for p99 tick lateness, in ms.
	latenessMax = 5
	// ticksSlack is the allowed difference between a match's actual and expected tick counts. Ticks
	// can be late, or fall on the start or end of the measurement.
	ticksSlack = 3
)

// Defaults returns the default options.
func Defaults() Options {
	return Options{Nodes: 1, Matches: 50, Rate: 20,
		Seconds: 10, Warm: 2 * time.Second}
}
