package config

import (
	"log/slog"
	"time"

	"github.com/thronggrid/throng/netio"
)

// Logs configures logging.
type Logs struct {
	LevelName   string
	Format      string        // auto, text or json
	RepeatsMax  int           // 0 means no limit
	SlowRequest time.Duration // 0 disables logging of slow requests
}

// Level returns the minimum log level.
func (l *Logs) Level() slog.Level {
	var level slog.Level
	_ = level.UnmarshalText([]byte(l.LevelName)) // already validated
	return level
}

func (l *Logs) keys() []Key {
	return []Key{{
		Name:       "log_level",
		Doc:        "minimum log `level`",
		Reloadable: true,
		value: &text{at: &l.LevelName, def: "info",
			oneOf: []string{"debug", "info", "warn", "error"}},
	}, {
		Name:  "log_format",
		Doc:   "log `format`; auto selects text on a terminal and json otherwise",
		value: &text{at: &l.Format, def: "auto", oneOf: []string{"auto", "text", "json"}},
	}, {
		Name: "log_repeats_max",
		Doc: "maximum `number` of times that a message is logged in 10 seconds; further repeats " +
			"are only counted",
		Reloadable: true,
		value:      whole(&l.RepeatsMax, 100, 1, 1_000_000, "no limit"),
	}, {
		Name:       "slow_request",
		Doc:        "log requests that take this much `time` or more, with the client's trace id",
		Reloadable: true,
		value: span(&l.SlowRequest, netio.DefaultLimits().SlowRequest,
			time.Microsecond, time.Hour, "no logging"),
	}}
}
