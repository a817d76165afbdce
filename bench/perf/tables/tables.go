// Package tables measures turn-based matches that are written with defineMatch in TypeScript.
//
// A single node shows what a table costs while its four players think. Three nodes with PostgreSQL
// then show how long a call takes in a plain match, in a durable one, and with a wallet write.
// The players use the Go SDK.
package tables

import (
	"context"
	_ "embed" // for main.ts
	"fmt"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/netio/client"
)

//go:embed main.ts
var module string

// Seats is the number of players at a table.
const Seats = 4

// The matches of main.ts.
const (
	plainMatch   = "plain"
	durableMatch = "durable"
)

// Options configures the benchmark.
type Options struct {
	Tables  int           // idle ones
	Seconds float64       // duration of each measurement
	Settle  time.Duration // the pause before CPU time and memory are measured
}

// Defaults returns the default options.
func Defaults() Options { return Options{Tables: 200, Seconds: 10, Settle: 5 * time.Second} }

type bench struct {
	*runner.Runner
	*Options
}

// Run runs the benchmark. It is a runner.Func.
func (o *Options) Run(ctx context.Context, r *runner.Runner) error {
	path, err := r.TempFile("main.ts", module)
	if err != nil {
		return err
	}
	r.Config.Args = append([]string{"--script-dir", filepath.Dir(path)}, r.Config.Args...)
	err = r.Sub(ctx, func(ctx context.Context, r *runner.Runner) error {
		return bench{r, o}.measureIdle(ctx)
	})
	if err != nil {
		return err
	}
	return bench{r, o}.measureCalls(ctx)
}

// player is a client at a table.
type player struct {
	client *client.Client
	match  *client.Match
}

// table holds the players of one match.
type table [Seats]player

// seat fills new tables of a match. Each table gets a code, which starts with the given name.
func (b bench) seat(ctx context.Context, name, match string, count int) ([]table, error) {
	clients, err := b.Players.DialMany(ctx, name, count*Seats)
	if err != nil {
		return nil, err
	}
	const atOnce = 4
	tables := make([]table, count)
	err = load.Each(ctx, count, atOnce, func(i int) error {
		options := client.PlayOptions{Code: fmt.Sprint(name, i)}
		for seat, c := range clients[i*Seats:][:Seats] {
			joined, err := c.Play(ctx, match, options)
			if err != nil {
				return fmt.Errorf("join table %d: %w", i+1, err)
			}
			tables[i][seat] = player{c, joined}
			b.Go(func() { discardEvents(ctx, joined) })
		}
		return nil
	})
	return tables, err
}

// discardEvents keeps a match's queue of events empty, until the match closes or ctx ends.
func discardEvents(ctx context.Context, m *client.Match) {
	for {
		_, err := m.Next(ctx)
		if err != nil {
			return
		}
	}
}

// call sends a message as a call, and returns how many calls the table has applied.
func (p player) call(ctx context.Context, message string) (applied int, err error) {
	reply, err := p.match.Call(ctx, message, nil)
	if err != nil {
		return 0, fmt.Errorf("call %s: %w", message, err)
	}
	err = reply.Decode(&applied)
	return applied, err
}
