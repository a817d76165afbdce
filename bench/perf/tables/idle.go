package tables

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

// usage is what a node consumes while nobody acts.
type usage struct {
	cpu float64 // ms a second
	rss float64 // KiB
}

// measureIdle reports what each idle table adds to the cost of an empty node.
func (b bench) measureIdle(ctx context.Context) error {
	err := b.Start(ctx)
	if err != nil {
		return err
	}
	empty, err := b.readUsage(ctx)
	if err != nil {
		return err
	}
	b.Logf("seating %d players", b.Tables*Seats)
	tables, err := b.seat(ctx, "idle", plainMatch, b.Tables)
	if err != nil {
		return err
	}
	full, err := b.readUsage(ctx)
	if err != nil {
		return err
	}
	b.Metric("idle table, CPU", (full.cpu-empty.cpu)/float64(b.Tables), "ms/s")
	b.Metric("idle table, resident memory", (full.rss-empty.rss)/float64(b.Tables), "KiB")

	running := 0
	for _, t := range tables {
		applied, err := t[0].call(ctx, "move")
		if err != nil {
			return err
		}
		if applied == 1 {
			running++
		}
	}
	b.Check("every idle table still answers", running == b.Tables, "%d of %d", running, b.Tables)
	return nil
}

func (b bench) readUsage(ctx context.Context) (usage, error) {
	process.Pause(ctx, b.Settle)
	server := b.Server.Process()
	meter := process.NewMeter(server)
	began := time.Now()
	process.Pause(ctx, load.Seconds(b.Seconds))
	cpu := meter.PerOp(time.Since(began).Milliseconds())
	if math.IsNaN(cpu) {
		return usage{}, errors.New("cannot read CPU time: the node exited, or this is not Linux")
	}
	memory, err := server.Memory()
	if err != nil {
		return usage{}, fmt.Errorf("read the node's memory: %w", err)
	}
	return usage{cpu: cpu, rss: float64(memory.RSS) / 1024}, ctx.Err()
}
