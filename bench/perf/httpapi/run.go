package httpapi

import (
	"context"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// Options configures the benchmark.
type Options struct {
	runner.Timing
	Conns int // 1 to ConnsMax, each with a request in flight
}

// ConnsMax is the maximum number of connections.
const ConnsMax = 100

// Defaults returns the default options.
func Defaults() Options {
	return Options{Conns: 50,
		Seconds: 10, Warm: 2 * time.Second}
}

// board names the leaderboard. It keeps each player's best score, which is Nakama's default.
const board = "weekly"

// Targets for server CPU time per request, in µs.
const (
	loginMax = 157
	writeMax = 150
)

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	if err := r.Start(ctx); err != nil {
		return err
	}
	logins, err := r.MeasureAs(ctx, "login", o.Timing, Plan(o.Conns, players, nil))
	if err != nil {
		return err
	}
	r.AtMost("HTTP login CPU", logins.CPU, loginMax, "µs")

	if err := r.Server.CreateBoardsWith(ctx, leaderboard.Best, board); err != nil {
		return err
	}
	writes, err := r.MeasureAs(ctx, "board write", o.Timing, Plan(o.Conns, players, submit))
	if err != nil {
		return err
	}
	r.AtMost("HTTP board write CPU", writes.CPU, writeMax, "µs")

	backend, err := r.Players.Dial(ctx, 0, player.Backend)
	if err != nil {
		return err
	}
	records, err := readback.Board(ctx, backend, board)
	var sum int64
	for _, record := range records {
		sum += record.Score
	}
	r.Check("the board has what was acknowledged", sum == writes.Total,
		"%d writes were acknowledged, the scores add up to %d", writes.Total, sum)
	return err
}

func submit(n uint64, _ load.Op) Request {
	score := strconv.FormatUint(n+1, 10)
	return Request{Method: "POST", Path: "/v2/leaderboard/" + board,
		Body: `{"score":"` + score + `"}`, Want: `"score":"` + score + `"`}
}
