package sim

import (
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
)

// ageBoard has one record, whose score only grows.
const ageBoard = "sim-age"

// checkAges writes increasing scores during faults, and checks that stale reads are not older than the age that they
// report.
func (w *world) checkAges() {
	writer, reader := w.newClient(8, newNumbers(8)), w.newClient(9, newNumbers(9))
	board := &leaderboard.CreateRequest{Board: ageBoard, Operator: leaderboard.Best}
	if _, fate := writer.write(leaderboard.KindCreate, board); fate != done {
		return
	}
	var mu sync.Mutex
	acked := []time.Time{time.Now()} // when each score was acknowledged, indexed by score
	var writes sync.WaitGroup
	writes.Go(func() {
		for w.faulty() && w.failed() == nil {
			r := &leaderboard.SubmitRequest{Board: ageBoard, Owner: ownerID(1), Score: int64(len(acked))}
			if _, fate := writer.write(leaderboard.KindSubmit, r); fate == done {
				mu.Lock()
				acked = append(acked, time.Now())
				mu.Unlock()
			}
			pauseFor(writer.rand, 100*time.Millisecond)
		}
	})
	for ; w.faulty() && w.failed() == nil; pauseFor(reader.rand, 50*time.Millisecond) {
		reader.node = reader.rand.IntN(len(w.nodes))
		asked := time.Now()
		shown, ok := reader.ageScore()
		if !ok {
			continue
		}
		w.count("ages checked", 1)
		age := reader.age + time.Duration(2*driftMax*float64(reader.age)) + time.Millisecond
		mu.Lock()
		if next := int(shown) + 1; next < len(acked) && acked[next].Before(asked.Add(-age)) {
			w.failIf(true, "a stale read shows the score %d and says that this is %v old at the most, but "+
				"%d was acknowledged %v before", shown, reader.age, next, asked.Sub(acked[next]))
		}
		mu.Unlock()
	}
	writes.Wait()
}

// TestAgeIncludesASleep suspends a follower that cannot reach its leader. Its system clock is wrong too, so its time
// never makes up for the sleep.
func TestAgeIncludesASleep(t *testing.T) {
	parallel(t)
	for name, wrong := range map[string]time.Duration{"ahead": day, "behind": -day} {
		t.Run(name, func(t *testing.T) {
			parallel(t)
			withCluster(t, size{3, 1}, func(w *world) { w.checkAgeAfterSleep(wrong) })
		})
	}
}

func (w *world) checkAgeAfterSleep(wrongClock time.Duration) {
	c := w.newClient(8, newNumbers(8))
	c.write(leaderboard.KindCreate, &leaderboard.CreateRequest{Board: ageBoard})
	leader := w.serving(0)
	follower := w.without(leader)[0]
	follower.wrongClock.Store(wrongClock.Microseconds())
	time.Sleep(2 * time.Second)
	w.net.setCut(leader.addr, follower.addr, true)
	cutAt := time.Now()
	w.pause(follower, 2*time.Second, true)
	follower.process().still.wait()

	checked := 0
	for range 50 {
		time.Sleep(100 * time.Millisecond)
		c.node = follower.index
		silence := time.Since(cutAt)
		if _, ok := c.ageScore(); ok && w.serving(0) == leader {
			checked++
			w.failIf(c.age < silence*9/10, "the age is %v, after %v without the leader", c.age, silence)
		}
	}
	w.failIf(checked == 0, "the follower served no stale read")
	w.repair()
}

// ageScore reads the score on ageBoard with a stale read. It returns 0 if there is no score yet.
func (c *client) ageScore() (int64, bool) {
	reply, err := c.ask(grid.Stale, leaderboard.KindOwners,
		&leaderboard.OwnersRequest{Board: ageBoard, Owners: []grid.ID{ownerID(1)}})
	if err != nil {
		return 0, false
	}
	in := pack.NewCursor(reply)
	page, err := leaderboard.DecodePageReply(&in)
	c.w.failIf(err != nil, "decode a page: %v", err)
	if len(page.Records) == 0 {
		return 0, err == nil
	}
	return page.Records[0].Score, err == nil
}

func pauseFor(r *rand.Rand, most time.Duration) { time.Sleep(time.Duration(r.Int64N(int64(most)))) }
