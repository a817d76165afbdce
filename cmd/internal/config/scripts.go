package config

import (
	"errors"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script"
)

// Scripts configures the script modules and their limits.
type Scripts struct {
	Dir                 string // the module directory; may be empty
	Entrypoint          string // the JavaScript entry file, relative to Dir; may be empty
	Timeout, JobTimeout time.Duration
	MatchEmptyTimeout   time.Duration // 0 means never
	MatchInputsMax      int
	InstructionsMax     int
	BytesMax            int
	HTTPHosts           []string // hosts that modules may send requests to
	HTTPPrivate         bool     // allow HTTPHosts to resolve to private addresses
	Env                 []string // KEY=value
	NodeName            string   // empty selects the host name
	ErrorTraces         bool
	RemoveGoModule      bool
	SQLURL              string // the database of the game's own tables; may be empty
	SQLTimeout          time.Duration
	SQLConnections      int
}

func (s *Scripts) keys() []Key {
	return []Key{{
		Name: "script_dir",
		Doc: "`directory` of Lua, TypeScript and JavaScript modules; a start deploys it " +
			"if it has changed since the node last read it",
		value: &path{at: &s.Dir, check: checkPath},
	}, {
		Name: "script_entrypoint",
		Doc: "`path` of the JavaScript or TypeScript file that defines InitModule, relative to " +
			"script_dir, such as build/index.js (default: found automatically)",
		value: &path{at: &s.Entrypoint},
	}, {
		Name: "script_timeout",
		Doc: "maximum `time` for a call of a Lua, JavaScript or Go function or hook, including " +
			"waits but not time queued behind other calls",
		value: span(&s.Timeout, script.DefaultTime, 10*time.Millisecond, time.Minute, ""),
	}, {
		Name: "match_empty_timeout",
		Doc: "`time` after which an authoritative match without players ends, without a call of " +
			"its handler",
		value: span(&s.MatchEmptyTimeout, 0, time.Second, 365*24*time.Hour, "never"),
	}, {
		Name: "match_inputs_max",
		Doc: "maximum `number` of a player's messages that wait for an authoritative match's " +
			"next tick",
		value: whole(&s.MatchInputsMax, authoritative.InputsPerPlayerMax, 1, 1<<16, ""),
	}, {
		Name: "script_job_timeout",
		Doc: "maximum `time` for a job, which is a scheduled or leaderboard reset callback in " +
			"Lua, JavaScript or Go",
		value: span(&s.JobTimeout, script.DefaultJobTime, time.Second, 24*time.Hour, ""),
	}, {
		Name: "script_instructions_max",
		Doc: "maximum `number` of instructions per Lua or JavaScript call; jobs get ten times " +
			"as many",
		value: whole(&s.InstructionsMax, script.DefaultSteps, 10_000, 1<<40, ""),
	}, {
		Name:  "script_memory_max",
		Doc:   "maximum memory `size` per Lua or JavaScript call or job",
		value: size(&s.BytesMax, script.DefaultBytes, 1<<20, 1<<30, ""),
	}, {
		Name: "script_http_hosts",
		Doc: "`hosts` that Lua and JavaScript modules may send HTTP requests to, on any port, " +
			"such as api.example.com (default none)",
		value: &list{at: &s.HTTPHosts, check: checkHost},
	}, {
		Name: "script_http_private",
		Doc: "whether Lua and JavaScript modules may reach names in script_http_hosts that " +
			"resolve to private or loopback addresses; a listed IP address is always allowed",
		value: &yesNo{at: &s.HTTPPrivate},
	}, {
		Name: "script_env",
		Doc: "KEY=value `variables` for context.env in Lua, JavaScript and Go; the values may be " +
			"secrets and are never shown (default none)",
		value: &list{at: &s.Env, check: checkVariable, secret: true},
	}, {
		Name:  "script_node_name",
		Doc:   "`name` that modules see as context.node (default the host name)",
		value: &text{at: &s.NodeName},
	}, {
		Name: "script_error_traces",
		Doc: "whether the client of a failed module also gets the stack trace, which reveals " +
			"file and function names",
		value: &yesNo{at: &s.ErrorTraces},
	}, {
		Name:  "remove_go_module",
		Doc:   "whether a node that last ran with a Go module may start without one",
		value: &yesNo{at: &s.RemoveGoModule},
	}}
}

func (s *Scripts) sqlKeys() []Key {
	return []Key{{
		Name: "script_sql_url", Reloadable: true,
		Doc: "`URL` of the PostgreSQL database in which modules run SQL on the game's own " +
			"tables; its role must have no access to Throng's tables (default none)",
		value: &text{at: &s.SQLURL, check: optional(CheckDatabase), password: true},
	}, {
		Name:  "script_sql_timeout",
		Doc:   "maximum `time` for a module's SQL statement, including the wait for a connection",
		value: span(&s.SQLTimeout, 3*time.Second, 10*time.Millisecond, time.Hour, ""),
	}, {
		Name:  "script_sql_connections",
		Doc:   "maximum `number` of connections from this node to script_sql_url",
		value: whole(&s.SQLConnections, 8, 1, 1000, ""),
	}}
}

// checkVariable validates a KEY=value pair. The error does not quote it.
func checkVariable(pair string) error {
	if name, _, is := strings.Cut(pair, "="); !is || name == "" {
		return errors.New("want KEY=value for each; if a value has commas, use a YAML or JSON list")
	}
	return nil
}

// withoutValues formats KEY=value pairs with the values redacted.
func withoutValues(pairs []string) string {
	shown := make([]string, len(pairs))
	for i, pair := range pairs {
		name, _, _ := strings.Cut(pair, "=")
		shown[i] = name + "=xxxxx"
	}
	return strings.Join(shown, ",")
}

// checkHost accepts a host name or IP address without scheme, port or path.
func checkHost(host string) error {
	switch {
	case isIP(host):
		return nil
	case strings.Contains(host, "*"):
		return errors.New("want a full host name: wildcards are not supported")
	case strings.ContainsAny(host, ":/@[]?# \t"):
		return errors.New("want a host without scheme or port, such as api.example.com")
	case numbers.MatchString(host):
		return errors.New("invalid IP address")
	}
	return nil
}
