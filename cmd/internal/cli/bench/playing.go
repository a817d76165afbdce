package bench

import (
	"fmt"
	"math"
	"os/exec"

	"github.com/thronggrid/throng/bench/perf/playing"
	"github.com/thronggrid/throng/bench/perf/scale"
)

const playingHelp = `The text above describes the quiet population. With --population playing, each
player logs in, loads a save, reads friends and a leaderboard, finds a match, and
sends ten messages a second for three minutes. A script then saves, pays and
scores, and the player chats and starts again. The benchmark searches for the
largest population that keeps a p99 of 100 ms, unless you pass --sessions. This
takes a few minutes per server, and needs Linux and PostgreSQL. The defaults are
--seconds 20 and --friends 10, and --report saves profiles instead of plots.

A bare relay then carries the same load, for comparison. With --protocol binary,
these players use the Go SDK, and authoritative matches use play, defineMatch and
shared state. The benchmark then measures one and three nodes, or only --nodes.`

// choosePopulation adds --population and the flags of the playing population. The flags that both
// populations share are parsed into quiet.
func (c *command) choosePopulation(quiet *scale.Options) {
	o := playing.Defaults()
	f := c.Flags()
	population := f.String("population", "quiet", "`kind` of players: quiet or playing")
	f.StringVar(&o.Nakama, "nakama", "",
		"playing: Nakama `executable` to compare with one and three nodes, or with --nodes")
	overload := f.Bool("overload", false,
		"playing: also offer twice the capacity for a minute, or for --seconds")
	f.BoolVar(&o.SlowFunction, "slow-function", false,
		"playing: with --overload, also flood a script function that takes 30 ms")
	f.StringVar(&o.Matches, "matches", o.Matches,
		"playing: `kind` of matches: mixed, relayed or authoritative")
	c.choices("matches", &o.Matches,
		[]string{playing.Mixed, playing.Relayed, playing.Authoritative})
	c.programFlag(&o.Server, "server", "playing: throng `binary` to measure instead of this one")
	isPlaying := func() bool { return *population == "playing" }
	c.choices("population", population, []string{"quiet", "playing"})
	c.smokeFlag(o.Shorten)
	c.defaultIf(isPlaying, "sessions", o.Sessions)
	c.defaultIf(isPlaying, "seconds", o.Seconds)
	c.defaultIf(isPlaying, "friends", o.Friends)
	c.reject("--nakama and --overload need --population playing",
		func() bool { return !isPlaying() && (*overload || o.Nakama != "") })
	c.reject("--matches and --server need --population playing",
		func() bool { return !isPlaying() && (f.Changed("matches") || o.Server != "") })
	c.reject("--slow-function needs --overload",
		func() bool { return o.SlowFunction && !*overload })
	c.check(func() error {
		if !isPlaying() {
			return checkScale(quiet, c.config.Addr != "")
		}
		o.Sessions = quiet.Sessions
		o.Seconds = int(math.Ceil(quiet.Seconds))
		o.Friends = quiet.Friends
		o.Binary = quiet.Binary
		o.Nodes = quiet.Nodes
		o.Sockets = quiet.Sockets
		o.ReportDir = quiet.PageDir
		if *overload && f.Changed("seconds") {
			o.OverloadSeconds = o.Seconds
		} else if *overload {
			o.OverloadSeconds = 60
		}
		c.run = o.Run
		return c.checkPlaying(&o)
	})
}

func (c *command) checkPlaying(o *playing.Options) error {
	for _, name := range []string{"active", "addr", "api-key", "in-memory", "kill", "machine",
		"machines", "name", "room-size", "stay", "tls"} {
		if c.Flags().Changed(name) {
			return fmt.Errorf("--%s needs --population quiet", name)
		}
	}
	if o.Sessions > o.PlayersMax() {
		return fmt.Errorf("--sessions %d: the open file limit allows %d; raise it with ulimit -n",
			o.Sessions, o.PlayersMax())
	}
	if _, err := exec.LookPath(o.Nakama); err != nil && o.Nakama != "" {
		return fmt.Errorf("--nakama: %w", err)
	}
	return nil
}
