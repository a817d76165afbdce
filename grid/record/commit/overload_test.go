package commit_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
)

// slowQueue is a write queue over a store whose transactions each take a set time.
type slowQueue struct {
	record.Store
	client                          grid.ShardClient
	delay, executed, served, failed atomic.Int64
	seq                             uint64
}

func (q *slowQueue) Update(ctx context.Context, f func(record.Tx) error) error {
	time.Sleep(time.Duration(q.delay.Load()))
	return q.Store.Update(ctx, f)
}

func newSlowQueue(t *testing.T, delay time.Duration) *slowQueue {
	store, err := memory.New(commit.Tables...)
	if err != nil {
		t.Fatal(err)
	}
	q := &slowQueue{Store: store}
	q.delay.Store(int64(delay))
	op := grid.Op{Kind: kindAdd, Write: true}.CommittedBy(nil,
		func(_ record.Tx, _ int64, _, out []byte) ([]byte, error) {
			q.executed.Add(1)
			return out, nil
		})
	shards := commit.Over(new(slots), commit.Options{Ops: []grid.Op{op}, Records: q, Clock: clock.Real(),
		Linger: commit.DefaultLinger})
	q.client = shards.Open(func(o *grid.Outcomes) {
		if o.Err == nil {
			q.served.Add(int64(len(o.Refs)))
		} else if e := fault.Of(o.Err); e.Retry > 0 && !e.Unknown {
			q.failed.Add(int64(len(o.Refs)))
		}
	})
	return q
}

// write sends n writes for a client, and returns how many were queued.
func (q *slowQueue) write(client byte, n int) (queued int) {
	for range n {
		q.seq++
		id := grid.RequestID{Client: grid.ID{client}, Seq: q.seq, Low: q.seq}
		if q.client.Write(0, kindAdd, id, nil, grid.Ref{}) == nil {
			queued++
		}
	}
	q.client.Flush()
	return queued
}

func TestHungStoreRefusesWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newSlowQueue(t, time.Minute)
		queued := q.write(1, 300) // too many for one transaction
		time.Sleep(time.Second)
		queued += q.write(2, 10)
		time.Sleep(4 * time.Second)
		if late := q.write(3, 1); queued != 310 || late != 0 || q.failed.Load() != 310-256 {
			t.Errorf("%d writes were queued, %d during the hang, and %d were abandoned", queued, late, q.failed.Load())
		}
		q.delay.Store(0)
		time.Sleep(time.Minute)
		q.write(3, 1000)
		time.Sleep(time.Second)
		if q.served.Load() != 1256 || q.executed.Load() != 2*1256 { // this store runs each transaction twice
			t.Errorf("%d writes were served and %d executed", q.served.Load(), q.executed.Load())
		}
	})
}

func TestOverloadedQueueIsShortAndFair(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const takes, rounds = 200 * time.Millisecond, 30
		q := newSlowQueue(t, takes)
		greedy, modest := q.write(1, 256), 0
		time.Sleep(takes / 2)
		for range rounds {
			greedy += q.write(1, 3*256)
			modest += q.write(2, 1)
			time.Sleep(takes)
		}
		time.Sleep(2 * time.Second)
		if served := int(q.served.Load()); modest != rounds || served != greedy+modest || served < 256*rounds {
			t.Errorf("%d greedy and %d modest writes were queued, and %d served", greedy, modest, served)
		}
		time.Sleep(time.Minute)
	})
}

func TestOnlyBusyQueueLingers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := newSlowQueue(t, 0)
		for _, step := range []struct {
			what   string
			writes int
			sleep  time.Duration
			served int64
		}{
			{"an idle queue", 1, 0, 1},
			{"a single writer", 1, 0, 1},
			{"a burst", 10, 0, 10},
			{"some writers return", 6, 0, 0},
			{"the others return", 4, 0, 10},
			{"only two return", 2, commit.DefaultLinger - 1, 0},
			{"the wait ends", 0, 1, 2},
			{"the queue is no longer busy", 1, 0, 1},
			{"a large burst", 200, 0, 200},
			{"a full group", 64, commit.DefaultLinger, 64},
			{"idle again", 1, 0, 1},
		} {
			q.write(1, step.writes)
			time.Sleep(step.sleep)
			synctest.Wait()
			if served := q.served.Swap(0); served != step.served {
				t.Errorf("%s: %d writes were served, want %d", step.what, served, step.served)
			}
		}
	})
}
