package demo

import (
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

const (
	// BotsMax is the maximum number of bots. Each has its own connection and goroutines.
	BotsMax = 5000
	killMin = 1.0 // minimum seconds between node kills
	// LinesMax is how many chat lines a Frame has at most.
	LinesMax = 4
	// TopMax is how many leaderboard records a Frame has at most.
	TopMax = 5
)

// Options configures Run.
type Options struct {
	Bots    int           // 1 to BotsMax
	Nodes   int           // 1 to process.NodesMax; more than 1 starts a cluster
	Seconds float64       // duration, up to load.SecondsMax; 0 runs until ctx ends
	Kill    float64       // seconds between node kills and restarts; 0 disables them
	Every   time.Duration // time between frames
	Server  process.Selection
	APIKey  string      // for bots on Nakama's protocol
	Toggle  <-chan int  // numbers of nodes to kill or restart; may be nil
	Draw    func(Frame) // shows a frame; called by one goroutine at a time
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Bots: 200, Nodes: 1, Every: time.Second, APIKey: player.APIKey,
		Draw: func(Frame) {}}
}

// Check validates the options. Its errors name the command's flags.
func (o *Options) Check() error {
	if o.Bots < 1 || o.Bots > BotsMax {
		return fmt.Errorf("--bots %d: want 1 to %d", o.Bots, BotsMax)
	}
	if o.Seconds != 0 {
		if err := load.CheckSeconds(o.Seconds); err != nil {
			return err
		}
	}
	if o.Nodes < 1 || o.Nodes > process.NodesMax {
		return fmt.Errorf("--nodes %d: want 1 to %d", o.Nodes, process.NodesMax)
	}
	if o.Nodes > 1 && o.Server.Addr != "" {
		return errors.New("--nodes starts its own cluster and cannot be used with --addr")
	}
	if o.Kill != 0 && o.Nodes == 1 {
		return errors.New("--kill needs several nodes; add --nodes 3")
	}
	if o.Kill != 0 && !(o.Kill >= killMin && o.Kill <= load.SecondsMax) { // also rejects NaN
		return fmt.Errorf("--kill %g: want %g to %d seconds", o.Kill, killMin,
			load.SecondsMax)
	}
	return o.Server.Check()
}

// A Frame is one screen update. Its rates cover the time since the previous frame.
type Frame struct {
	Addr     string // where to connect a client
	KeyFile  string // path of the server key, or "" for an external server
	Console  string // a link that logs in to the console, or "" for an external server
	Nodes    []Node // empty unless the demo started a cluster
	Elapsed  time.Duration
	Sessions int
	SDKs     int           // sessions on Nakama's protocol
	Messages float64       // chat messages acknowledged per second
	Scores   float64       // scores acknowledged per second
	Pushes   float64       // pushes received per second
	P50, P99 time.Duration // write latency
	Kills    int64         // nodes killed so far
	Longest  time.Duration // highest write latency since the last kill
	Found    int64         // acknowledged messages that were read back
	Lost     int64         // acknowledged writes that are missing
	Top      []Standing    // the top of the leaderboard
	Lines    []string      // the last chat lines of one room
}

// A Node describes one node of the demo's cluster.
type Node struct {
	Number int
	State  State
	Addr   string // where clients connect
	NodeCounts
}

// A Standing is one bot's rank and score on the leaderboard.
type Standing struct {
	Rank  int
	Name  string
	Score int64
}

// A Summary holds a run's totals and the result of its verification.
type Summary struct {
	Seconds  float64 `json:"seconds"`
	Bots     int     `json:"bots"`
	SDKBots  int     `json:"sdk_bots"` // bots on Nakama's protocol
	Messages int64   `json:"messages"` // acknowledged chat messages
	Scores   int64   `json:"scores"`   // acknowledged scores
	Pushes   int64   `json:"pushes"`
	Unknown  int64   `json:"unknown"` // calls whose outcome is not known
	P50      float64 `json:"p50_ms"`  // write latency
	P99      float64 `json:"p99_ms"`
	Kills    int64   `json:"kills"`           // nodes killed
	Longest  float64 `json:"longest_wait_ms"` // highest write latency since the first kill

	MessagesRead int64 `json:"messages_read"` // acknowledged messages read back
	// MessagesGone counts messages that their room dropped before they could be checked.
	MessagesGone int64 `json:"messages_gone"`
	PointsAcked  int64 `json:"points"`      // sum of acknowledged points
	PointsRead   int64 `json:"points_read"` // sum of the board's records
	// Lost counts missing chat messages, plus leaderboard records that are missing points.
	Lost  int64    `json:"lost"`
	Wrong []string `json:"wrong"` // mismatches; empty if verification passed
}
