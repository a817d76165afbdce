package job

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// queue is a Jobs at stepLevel, with its time.
type queue struct {
	*Jobs
	now *grid.Turn
}

func newQueue(p Plan) *queue {
	q := &queue{New(), &grid.Turn{Stamp: second, FeatureLevel: stepLevel, Outbox: new(receipts)}}
	_ = q.setPlan(q.now, p)
	return q
}

// failAll fails the jobs until all are unsettled.
func (q *queue) failAll() {
	for range AttemptsMax {
		for {
			c, _ := q.claim(q.now, claimCommand{})
			if c.id == 0 {
				break
			}
			_ = q.end(q.now, endCommand{leaseID: leaseID{c.id, c.stamp}, failed: true, failure: "no"})
		}
		q.now.Stamp += PauseAfter(AttemptsMax).Microseconds()
	}
}

func TestFailingSchedulePausesAtItsLimit(t *testing.T) {
	q := newQueue(Plan{Schedules: []Schedule{{"pay", "* * * * *"}}})
	for range ScheduleUnsettledMax + 5 {
		q.failAll()
		q.Tick(q.now)
	}
	q.Jobs = gridtest.Recode(t, Decode, q.Clone())
	l, _ := q.load(loadQuery{})
	if l.Jobs != ScheduleUnsettledMax || l.Unsettled != l.Jobs || !slices.Equal(l.Paused, []string{"pay"}) {
		t.Fatalf("got %+v", l)
	}
	_ = q.discard(q.now, jobID{1})
	q.now.Stamp = q.Due()
	q.Tick(q.now)
	if c, _ := q.claim(q.now, claimCommand{}); c.id != ScheduleUnsettledMax+1 {
		t.Errorf("after a discard, the schedule's job is %+v", c)
	}
}

func TestTaskIsKeptWhileTheLevelLags(t *testing.T) {
	q := newQueue(Plan{})
	task := Job{MatchTask, "poker/pay/match", 5, "data"}
	_ = q.enqueue(&grid.Turn{FeatureLevel: stepLevel - 1}, task)
	if got, err := q.find(jobID{1}); got.Job != task {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestUnsettledTurnIsRetriedByItsMatch(t *testing.T) {
	q := newQueue(Plan{})
	for range 3 {
		_ = q.enqueue(q.now, Job{Handler: TurnDue, Subject: "match"})
		if l, _ := q.load(loadQuery{}); l.Jobs != 1 || l.Unsettled != 0 {
			t.Fatalf("got %+v", l)
		}
		q.failAll()
		if page, _ := q.list(listQuery{limit: 5}); len(page.Jobs) != 1 {
			t.Fatalf("got %+v", page)
		}
	}
}

func TestFullListRefusesWorkAndDropsNone(t *testing.T) {
	q := newQueue(Plan{})
	for id := range uint64(UnsettledMax) {
		q.last++
		q.put(id+1, &waiting{Handler: MatchTask, failures: AttemptsMax, isUnsettled: true})
	}
	_ = q.enqueue(q.now, Job{Handler: MatchTask, Subject: "late", Data: "\xff"})
	l, _ := q.load(loadQuery{})
	room := NewRoom()
	room.load.Store(&l)
	if err := room.Check(); fault.CodeOf(err) != fault.ResourceExhausted {
		t.Errorf("a new task gets %v", err)
	}
	if c, _ := q.claim(q.now, claimCommand{}); c.subject != "late" || c.data != "\xff" {
		t.Errorf("the accepted task is %+v", c)
	}
}

// scanned returns the jobs that a search may find, without the index.
func (q *queue) scanned(onlyTasks bool) (ids []uint64) {
	q.byID.Scan(func(id uint64, w *waiting) bool {
		isHeld := w.isHoldable() && q.holdsRewards(q.now.Stamp)
		isWanted := !onlyTasks || w.Handler == MatchTask
		if w.until <= q.now.Stamp && !w.isUnsettled && !isHeld && isWanted {
			ids = append(ids, id)
		}
		return true
	})
	return ids
}

// TestIndexModel compares the index with a scan of all jobs.
func TestIndexModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		q := newQueue(Plan{Handlers: []string{BoardReset}})
		var leases []leaseID
		anyJob := func(t *rapid.T) jobID { return jobID{rapid.Uint64Range(0, q.last).Draw(t, "job")} }
		t.Repeat(map[string]func(*rapid.T){
			"add": func(t *rapid.T) {
				handler := rapid.SampledFrom([]string{BoardReset, MatchTask, TurnDue}).Draw(t, "handler")
				_ = q.enqueue(q.now, Job{Handler: handler, Subject: "a"})
			},
			"claim": func(t *rapid.T) {
				onlyTasks := rapid.Bool().Draw(t, "only tasks")
				want := q.scanned(onlyTasks)
				oldest := q.next(search{now: q.now.Stamp, onlyTasks: onlyTasks, isExact: true})
				c, _ := q.claim(q.now, claimCommand{seed: "seed", onlyTasks: onlyTasks})
				if len(want) == 0 && c.id == 0 {
					return
				}
				if !slices.Contains(want, c.id) || oldest != want[0] {
					t.Fatalf("got %d and the oldest %d, want one of %v", c.id, oldest, want)
				}
				leases = append(leases, leaseID{c.id, c.stamp})
			},
			"end": func(t *rapid.T) {
				if len(leases) > 0 {
					_ = q.end(q.now, endCommand{leaseID: rapid.SampledFrom(leases).Draw(t, "lease"),
						failed: rapid.Bool().Draw(t, "failed")})
				}
			},
			"fail all": func(*rapid.T) { q.failAll() },
			"retry":    func(t *rapid.T) { _ = q.retry(q.now, anyJob(t)) },
			"discard":  func(t *rapid.T) { _ = q.discard(q.now, anyJob(t)) },
			"hold":     func(t *rapid.T) { q.heldFrom = rapid.Int64Range(0, 1).Draw(t, "from") },
			"wait":     func(t *rapid.T) { q.now.Stamp += rapid.Int64Range(1, 9).Draw(t, "seconds") * second },
			"": func(t *rapid.T) {
				restored := gridtest.Recode(t, Decode, q.Clone())
				got, want := &q.index, &restored.index
				if got.bytes != want.bytes || !slices.Equal(got.unsettled.Keys(), want.unsettled.Keys()) ||
					!slices.Equal(got.turns.Values(), want.turns.Values()) {
					t.Fatal("a snapshot gives another index")
				}
			},
		})
	})
}
