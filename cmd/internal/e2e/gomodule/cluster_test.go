package gomodule_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/netio/client"
)

// buildArena builds testdata/arena, which has no go.mod, and checks that no file was added.
func buildArena(t *testing.T, name string) string {
	dir := write(t, "main.go", read(t, "testdata/arena/main.go"), "build.go",
		fmt.Sprintf("package main\nconst build = %q", name))
	binary, out, err := build(t, dir)
	if files, _ := os.ReadDir(dir); err != nil || len(files) != 2 ||
		!matches(out, []string{`warning: main.go:\d+: .*users`}) {
		t.Fatalf("the build printed %s%v, and left %v", out, err, files)
	}
	return binary
}

type arena struct {
	*testing.T
	*process.Cluster
	backend *client.Client
}

func (a arena) player(name string, node int) *client.Client {
	c, err := program.Dial(a.Context(), strings.Join(a.Addrs(), ","), client.Options{
		Credential: client.Custom("custom-" + name), Patience: program.Patience, First: a.Addrs()[node%len(a.Nodes)]})
	program.Must(a, err)
	a.Cleanup(func() { _ = c.Close() })
	return c
}

// play starts matches, each with one player.
func (a arena) play(handler string, count int) (all []*client.Match) {
	for n := range count {
		id, err := a.backend.StartMatch(a.Context(), authoritative.CreateRequest{Module: handler})
		program.Must(a, err)
		m, err := a.player(fmt.Sprint(handler, n), n%3).JoinMatch(a.Context(), id)
		program.Must(a, err)
		all = append(all, m)
	}
	return all
}

// receives waits for the match's next data, and checks it.
func (a arena) receives(m *client.Match, want string) {
	a.Helper()
	ctx, cancel := context.WithTimeout(a.Context(), program.Patience)
	defer cancel()
	for {
		e, err := m.Next(ctx)
		if err != nil || e.Kind == client.DataReceived && string(e.Data.Data) != want {
			a.Fatalf("match %s sent %q, %v; want %q", m.ID(), e.Data.Data, err, want)
		} else if e.Kind == client.DataReceived {
			return
		}
	}
}

func (a arena) signal(matches []*client.Match, want string) {
	a.Helper()
	for _, m := range matches {
		if got, err := a.backend.SignalMatch(a.Context(), m.ID(), ""); got != want {
			a.Fatalf("match %s replied %q, %v; want %q", m.ID(), got, err, want)
		}
		a.receives(m, want)
	}
}

// pay calls a function on each node until stop is called, and checks that each call counts once.
func (a arena) pay() (stop func()) {
	paying, cancel := context.WithCancel(a.Context())
	var payers sync.WaitGroup
	for node := range a.Nodes {
		c := a.player(fmt.Sprint("payer", node), node)
		payers.Go(func() {
			n := 1
			for ; paying.Err() == nil; n++ {
				if got, err := c.CallFunction(a.Context(), "pay", ""); got != fmt.Sprint(n) {
					a.Errorf("call %d gave %q, %v", n, got, err)
					return
				}
				process.Pause(paying, 10*time.Millisecond)
			}
			a.Logf("%d calls succeeded", n-1)
		})
	}
	return func() { cancel(); payers.Wait() }
}

func TestCluster(t *testing.T) {
	ctx, first, second := t.Context(), buildArena(t, "v1"), buildArena(t, "v2")
	c := program.StartCluster(t, program.Options{Binary: first, Database: postgres.Start(t).Empty(t),
		Flags: []string{"--shards", "3", "--shutdown-timeout", "30s", "--script-timeout", "1m"}})
	program.Must(t, c.AwaitBalanced(ctx, 3))
	backend, err := program.Dial(ctx, strings.Join(c.Addrs(), ","),
		client.Options{Credential: client.ServerKey(c.Key), Patience: program.Patience, First: c.Addrs()[0]})
	program.Must(t, err)
	defer backend.Close()

	t.Run("a fleet's answer reaches another node", func(t *testing.T) {
		ada := arena{t, c, backend}.player("ada", 0)
		id, err := ada.CallFunction(ctx, "allocate", "")
		program.Must(t, err)
		fetch(t, "GET", c.Addrs()[2], "/ready?id="+id, "")
		program.Eventually(t, "the callback has run", func() bool {
			wallet, _ := backend.Wallet(ctx, ada.User())
			return wallet["192.0.2.1"] == 1
		})
	})

	t.Run("rolling upgrade", func(t *testing.T) {
		a := arena{t, c, backend}
		saved, pinned := a.play("saved", 9), a.play("pinned", 9)
		a.signal(saved, "v1 1")
		a.signal(pinned, "v1 1")
		stop := a.pay()
		defer stop()
		for i, n := range c.Nodes {
			n.Use(second)
			program.Must(t, n.Stop(ctx), n.Start(ctx), n.Ready(ctx))
			program.Await(t, "the cluster can lose a node", func() error { return c.Replicated(ctx) })
			if i > 0 {
				continue
			}
			out, _ := n.Script(ctx, "status", "-o", "json")
			if !strings.Contains(string(out), "node 2 runs another build, which does not have: match new in v2") {
				t.Errorf("the builds are described as %s", out)
			}
		}
		a.signal(saved, "v2 2")
		for _, m := range pinned {
			a.receives(m, "grace 12")
		}
		a.signal(a.play("new in v2", 1), "v2 1")
	})

	t.Run("a slot waits for its matches", func(t *testing.T) {
		a := arena{t, c, backend}
		program.Must(t, c.AwaitBalanced(ctx, 3)) // first, because a pinned match can hold up a leader's move
		pinned := a.play("pinned", 1)[0]
		for shard := range 3 { // one of them is led by another node than the match's
			slot := fmt.Sprint(grid.SlotOf(match.Key(pinned.ID())))
			_, _ = c.Nodes[0].Admin(ctx, "reshard", "--slots", slot, "--to", fmt.Sprint(shard), "--yes")
			_, _ = c.Nodes[0].Admin(ctx, "watch")
		}
		a.receives(pinned, "grace 12")
	})

	t.Run("a node without the module is refused", func(t *testing.T) {
		n := c.Nodes[2]
		n.Use(program.Path(t))
		program.Must(t, n.Stop(ctx))
		if err := n.Start(ctx); err == nil || !strings.Contains(err.Error(), "Go module") {
			t.Errorf("the node started with %v", err)
		}
	})
}
