package events

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/netio/client"
)

const (
	// visitors is how many players buy and are deleted at a time.
	visitors = 4
	// visitsPerKill is how many players are deleted before each kill.
	visitsPerKill = 10
	// requestTimeout is how long a request is repeated, which must cover a restart.
	requestTimeout = 2 * time.Minute
	attemptTimeout = 5 * time.Second

	accountDeleted, purchaseChanged = "account.deleted", "purchase.changed"
)

// The numbers of the writes of one visit.
const (
	bought = 1 + iota
	refunded
	deleted
)

// killer kills servers while players make a purchase, get a refund and are deleted.
type killer struct {
	*runner.Runner
	purchases bool // the servers have record tables

	visits atomic.Int64 // completed ones
	mu     sync.Mutex
	writes []write // acknowledged ones
}

// run kills one node after the other, and deletes its buffer of events each time. It leaves the
// last node of a cluster dead.
func (k *killer) run(ctx context.Context, kills int) error {
	var over atomic.Bool
	visited := make(chan struct{})
	go func() {
		defer close(visited)
		k.Fail(load.Each(ctx, visitors, visitors, func(i int) error {
			for n := 0; !over.Load(); n++ {
				if err := k.visit(ctx, i, fmt.Sprintf("visitor-%d-%d", i, n)); err != nil {
					return err
				}
			}
			return nil
		}))
	}()
	var err error
	for i := 0; i < kills && err == nil; i++ {
		err = k.kill(ctx, i%len(k.Servers), i == kills-1)
	}
	over.Store(true)
	<-visited
	return errors.Join(err, ctx.Err())
}

func (k *killer) kill(ctx context.Context, node int, isLast bool) error {
	goal := k.visits.Load() + visitsPerKill
	if !process.Await(ctx, requestTimeout, func() bool { return k.visits.Load() >= goal }) {
		return errors.New("players are no longer being deleted")
	}
	k.Logf("killing node %d", node+1)
	server := k.Servers[node]
	server.Kill()
	if err := os.RemoveAll(filepath.Join(server.Dir(), "events")); err != nil {
		return err
	}
	const majorityWithoutOne = 3
	switch {
	case k.Cluster == nil:
		return server.Start(ctx)
	case isLast && len(k.Servers) >= majorityWithoutOne:
		return nil
	}
	return k.Cluster.Nodes[node].Rejoin(ctx)
}

// visit repeats each request until it is acknowledged, so that every change is known.
func (k *killer) visit(ctx context.Context, node int, name string) error {
	var user grid.ID
	logIn := func(_ context.Context, c *client.Client) error {
		user = c.User()
		return nil
	}
	if err := k.request(ctx, node, client.Custom(name), logIn); err != nil {
		return err
	}
	first := int64(deleted)
	if k.purchases {
		first = bought
	}
	for number := first; number <= deleted; number++ {
		w := write{purchaseChanged, user.String(), number}
		if number == deleted {
			w.what = accountDeleted
		}
		do := func(ctx context.Context, c *client.Client) error {
			return change(ctx, c, user, number)
		}
		if err := k.request(ctx, node, client.Credential{}, do); err != nil {
			return fmt.Errorf("%s: %w", w.what, err)
		}
		k.mu.Lock()
		k.writes = append(k.writes, w)
		k.mu.Unlock()
	}
	k.visits.Add(1)
	return nil
}

func change(ctx context.Context, backend *client.Client, user grid.ID, number int64) error {
	if number == deleted {
		return backend.DeleteAccount(ctx, user)
	}
	p := purchase.Purchase{User: user, Transaction: user.String(), Product: "gems",
		Environment: purchase.Production}
	if number == refunded {
		p.Refunded = 1 // a fixed time, so that a repeated request changes nothing
	}
	request := purchase.RecordRequest{Purchases: []purchase.Purchase{p}}
	_, err := backend.RecordPurchases(ctx, request)
	return err
}

// request connects and calls do, until both succeed. The zero credential is the backend's.
func (k *killer) request(
	ctx context.Context, node int, as client.Credential,
	do func(context.Context, *client.Client) error,
) error {
	return process.Retry(ctx, requestTimeout, 50*time.Millisecond, func(ctx context.Context) error {
		server := k.Servers[node%len(k.Servers)]
		node++
		// A dead node must not hold the request up for long.
		ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
		defer cancel()
		c, err := server.Dial(ctx, client.Options{Credential: as})
		if err != nil {
			return err
		}
		defer c.Close()
		return do(ctx, c)
	})
}
