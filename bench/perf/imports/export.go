package imports

import (
	"context"
	"fmt"
	"net/url"
	"time"

	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/process"
)

// The players' load during the export.
const playerShards, playerRate = 2, 1000

// export copies the game into an empty database and then brings that copy up to date, while players
// submit scores.
func (b *bench) export(ctx context.Context, o *Options) error {
	to, err := url.Parse(b.from)
	if err == nil {
		err = b.exec(ctx, "create database exported")
	}
	if err != nil {
		return err
	}
	to.Path = "/exported"
	args := []string{"export", "nakama", "--to", to.String()}
	players, err := steady.Start(ctx, b.Runner, playerShards, playerRate)
	if err != nil {
		return err
	}
	players.Window()
	process.Pause(ctx, min(20*time.Second, time.Duration(o.Players)*200*time.Microsecond))
	usual, start := players.Window(), time.Now()
	b.peak = 0
	if o.Kill != "none" {
		if _, err := b.run(ctx, args, "exporter"); err != nil {
			return err
		}
	}
	first, err := b.run(ctx, args, "none")
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	seconds, during := time.Since(start).Seconds(), players.Window()
	b.Check("the export is verified", first.Verified, "%d rows", first.Rows)
	b.Metric("first export", seconds, "s")
	b.Metric("first export, last attempt", first.Seconds, "s")
	b.AtLeast("export rate", float64(first.Rows)/seconds, 20_000, "rows/s")
	b.Metric("players' usual p99", usual.P99.Seconds()*1000, "ms")
	b.AtMost("players' p99 during the export", during.P99.Seconds()*1000,
		2*usual.P99.Seconds()*1000, "ms")

	second, err := b.run(ctx, args, "none")
	if err != nil {
		return fmt.Errorf("export again: %w", err)
	}
	b.Metric("second export", second.Seconds, "s")
	few := second.Written > 0 && second.Written <= int64(len(players.Writers))
	b.Check("the second export writes only the players' scores", second.Verified && few,
		"%d rows written", second.Written)
	b.Metric("exporter peak memory", float64(b.peak>>20), "MiB")
	return players.Conclude(ctx)
}
