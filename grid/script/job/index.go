package job

import (
	"encoding/binary"

	"github.com/tidwall/btree"
)

// A lane is a group of jobs that a runner may have to skip as a whole.
type lane int

const (
	taskLane   lane = iota // MatchTask
	rewardLane             // the jobs that wait while the game is closed
	otherLane
	lanes
)

func (w *waiting) lane() lane {
	switch {
	case w.Handler == MatchTask:
		return taskLane
	case w.isHoldable():
		return rewardLane
	}
	return otherLane
}

// index finds jobs without a scan of the queue. It is derived from the jobs, so snapshots omit it.
// Each job is in exactly one of ready, timed and unsettled.
type index struct {
	ready     [lanes]btree.Set[uint64]
	timed     [lanes]btree.Set[string] // the leased and the paused jobs, by timedKey
	unsettled btree.Set[uint64]

	turns      btree.Map[string, uint64] // each match's TurnDue job that no runner has claimed
	bySchedule btree.Map[string, int]    // the numbers of unsettled jobs
	bytes      int64
	payload    int64 // the part of bytes that QueueBytesMax limits
}

func (x *index) clone() index {
	c := index{unsettled: *x.unsettled.Copy(), turns: *x.turns.Copy(),
		bySchedule: *x.bySchedule.Copy(), bytes: x.bytes, payload: x.payload}
	for l := range lanes {
		c.ready[l] = *x.ready[l].Copy()
		c.timed[l] = *x.timed[l].Copy()
	}
	return c
}

// timedKey sorts jobs by the time at which they become available.
func timedKey(id uint64, w *waiting) string {
	var key [16]byte
	binary.BigEndian.PutUint64(key[:], uint64(w.until))
	binary.BigEndian.PutUint64(key[8:], id)
	return string(key[:])
}

func parseTimedKey(key string) (id uint64, until int64) {
	return binary.BigEndian.Uint64([]byte(key[8:])), int64(binary.BigEndian.Uint64([]byte(key[:8])))
}

func (x *index) add(id uint64, w *waiting) {
	x.bytes += w.size()
	x.payload += w.payload()
	switch {
	case w.isUnsettled:
		x.unsettled.Insert(id)
		x.countUnsettled(w, 1)
	case w.until > 0:
		x.timed[w.lane()].Insert(timedKey(id, w))
	default:
		x.ready[w.lane()].Insert(id)
	}
	if w.Handler == TurnDue && w.claim == 0 {
		x.turns.Set(w.Subject, id)
	}
}

func (x *index) remove(id uint64, w *waiting) {
	x.bytes -= w.size()
	x.payload -= w.payload()
	switch {
	case w.isUnsettled:
		x.unsettled.Delete(id)
		x.countUnsettled(w, -1)
	case w.until > 0:
		x.timed[w.lane()].Delete(timedKey(id, w))
	default:
		x.ready[w.lane()].Delete(id)
	}
	if w.Handler == TurnDue && w.claim == 0 {
		x.turns.Delete(w.Subject)
	}
}

func (x *index) countUnsettled(w *waiting, change int) {
	if w.Handler != Scheduled {
		return
	}
	count, _ := x.bySchedule.Get(w.Subject)
	if count+change == 0 {
		x.bySchedule.Delete(w.Subject)
	} else {
		x.bySchedule.Set(w.Subject, count+change)
	}
}

// A search selects the job that a runner gets.
type search struct {
	version   uint64 // of the runner's modules
	now       int64
	onlyTasks bool
	// isExact compares all jobs whose time has come, instead of the first in each lane. The levels
	// below stepLevel need that, and have only a few such jobs.
	isExact bool
}

// next returns the ID of an old job that is available. It returns 0 if there is none, or if the
// runner does not have the active version of the modules.
func (s *Jobs) next(q search) (oldest uint64) {
	if q.version != s.plan.Version {
		return 0
	}
	consider := func(id uint64) {
		if oldest == 0 || id < oldest {
			oldest = id
		}
	}
	for l := range lanes {
		isUnwanted := q.onlyTasks && l != taskLane
		isHeld := l == rewardLane && s.holdsRewards(q.now)
		if isUnwanted || isHeld {
			continue
		}
		if id, found := s.index.ready[l].Min(); found {
			consider(id)
		}
		s.index.timed[l].Scan(func(key string) bool {
			id, until := parseTimedKey(key)
			if until > q.now {
				return false
			}
			consider(id)
			return q.isExact
		})
	}
	return oldest
}
