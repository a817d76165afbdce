package matches

import (
	"fmt"
	"io"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

// Options says what to measure.
type Options struct {
	Nodes   int           // 1 to process.NodesMax: the players of each match are spread over them
	Matches int           // 1 to MatchesMax, of Players each
	Rate    float64       // messages a second that each player sends, load.RateMin to RateMax
	Seconds float64       // for which each load is measured, up to load.SecondsMax
	Warm    time.Duration // before that
	Server  process.Own
	Log     io.Writer // progress for people
}

const (
	// Players is how many play a match.
	Players = 8
	// MatchesMax is how many matches there may be: one address has no more ports for players.
	MatchesMax = 3000
	// RateMax is how many messages a second one player may send.
	RateMax = 1000

	// window is how many messages of a player are under way when they go as fast as they can.
	window = 8
	// perCoreMin is how many deliveries a second each core of the server is to make: four times as
	// many as Nakama, which made 71,000.
	perCoreMin = 284_000
	// latencyMax is how many ms a message may take, but for one of a hundred.
	latencyMax = 10
)

// Defaults returns what is measured when nothing else is asked for.
func Defaults() Options {
	return Options{Nodes: 1, Matches: 50, Rate: 20, Seconds: 10, Warm: 2 * time.Second,
		Log: io.Discard}
}

// Check refuses what cannot be measured, by the names of the command's flags.
func (o *Options) Check() error {
	if err := process.CheckNodes(o.Nodes, 1); err != nil {
		return err
	}
	if o.Matches < 1 || o.Matches > MatchesMax {
		return fmt.Errorf("--matches %d: want 1 to %d", o.Matches, MatchesMax)
	}
	if !(o.Rate >= load.RateMin && o.Rate <= RateMax) {
		return fmt.Errorf("--rate %g: want %g to %d a second", o.Rate, load.RateMin, RateMax)
	}
	return load.CheckSeconds(o.Seconds)
}
