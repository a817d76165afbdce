// Package scripts measures RPCs over HTTP. It also measures how other players are affected by
// scripts that exhaust memory or never finish. Options.Run checks Lua against its performance
// targets, and Languages.Run compares Lua with JavaScript.
package scripts

import (
	"context"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/perf/httpapi"
	"github.com/thronggrid/throng/bench/runner"
)

const module = `
local nk = require("nakama")
nk.register_rpc(function(context, payload) return payload end, "echo")
nk.register_rpc(function(context, payload)
  local sum = 0
  for i = 1, 1000 do sum = sum + i % 7 end
  return tostring(sum)
end, "count")
nk.register_rpc(function(context, payload)
  local object = {collection = "bench", key = "save", user_id = context.user_id,
    value = nk.json_decode(payload)}
  nk.storage_write({object})
  return nk.json_encode(nk.storage_read({object})[1].value)
end, "storage")
`

// The request body of the echo and storage functions, and the reply that both must give.
const payload, echoed = `"{\"level\":3}"`, `{"payload":"{\"level\":3}"}`

// Options configures the benchmark.
type Options struct {
	runner.Timing
	Conns  int // connections, each with one call in flight
	Rounds int // rounds with hostile scripts, each lasting 1.5 × Seconds
}

// Defaults returns the default options.
func Defaults() Options {
	return Options{Conns: 50,
		Seconds: 10, Warm: 2 * time.Second, Rounds: 9}
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	s, err := o.start(ctx, r, "bench.lua", module+hostile)
	if err != nil {
		return err
	}
	for _, f := range []struct {
		name, what, payload, want string
		rateMin                   float64
	}{
		{"echo", "echo", payload, echoed, 32_000},
		{"count", "1,000 steps", `""`, `{"payload":"3003"}`, 3_100},
	} {
		m, err := s.measure(ctx, f.what, f.name, f.payload, f.want)
		if err != nil {
			return err
		}
		r.AtLeast("T21 "+f.what, m.PerSecond(), f.rateMin, "calls/s")
	}
	return s.run(ctx)
}

// start starts a server with one module.
func (o *Options) start(
	ctx context.Context, r *runner.Runner, name, code string,
) (*hostileRun, error) {
	file, err := r.TempFile(name, code)
	if err != nil {
		return nil, err
	}
	s := &hostileRun{Runner: r, Options: o, dir: filepath.Dir(file)}
	r.Config.Admin = true
	if err := r.Start(ctx, "--script-dir", s.dir); err != nil {
		return nil, err
	}
	return s, s.connect(ctx)
}

// measure calls a function at full speed, and reports the results under the given title.
func (s *hostileRun) measure(
	ctx context.Context, title, function, body, want string,
) (load.Measured, error) {
	q := httpapi.Request{Method: "POST", Path: "/v2/rpc/" + function, Body: body, Want: want}
	return s.MeasureAs(ctx, title, s.Timing,
		httpapi.Plan(s.Conns, 1, func(uint64, load.Op) httpapi.Request { return q }))
}
