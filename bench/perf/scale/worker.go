package scale

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
)

// WorkerCommand is the subcommand of throng bench that runs a load process.
const WorkerCommand = "scale-load"

// assignment is the first message to a load process.
type assignment struct {
	Game
	Target
	First, Stride int // the process simulates the players First, First+Stride and so on
	AtOnce        int // concurrent joins while the population grows, and concurrent verifications
	Doomed        int // index of the node that --kill kills
}

// order tells a load process what to do until the next order.
type order struct {
	Sessions int  // players to keep online
	Play     bool // players act, leave and are replaced
	Verify   bool // read the acknowledged writes back
	Stop     bool // the nodes are stopping, so players do not reconnect
	Collect  bool // collect garbage now, rather than during the next measurement
}

// status is a load process's reply to an order.
type status struct {
	Online     int
	Pending    int    // joins, actions and verifications in progress
	Unverified int    // acknowledged writes that have not been read back
	Stats      *stats // player activity since the previous status
}

// write identifies an acknowledged write.
type write struct {
	action    *action
	player, n int
}

const (
	tick = 5 * time.Millisecond
	// pendingMax limits the work in progress, so that a hung server cannot exhaust the load
	// process's memory.
	pendingMax = 50_000
)

// worker is the state of a load process.
type worker struct {
	assignment
	ctx     context.Context
	dialers []player.Dialer // one per node

	online, pending, lastWrite atomic.Int64
	stopping                   atomic.Bool
	identities                 [1 << 15]atomic.Pointer[identity] // see identify
	// lanes limits a soak's concurrent actions. After a stall, a burst of them would fill the
	// server's pools, which would look like a leak.
	lanes [16]sync.Mutex

	mu         sync.Mutex
	order      order
	sessions   []*session // in the order in which they joined
	created    int        // players so far, including any who have left
	unverified []write
	stats      *stats
}

// Work runs a load process. It reads JSON messages from in: one assignment, followed by orders. For
// each order, it writes a status to out. It returns at the end of the input, without closing the
// players' sockets; the process is expected to exit.
func Work(ctx context.Context, in io.Reader, out io.Writer) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w, input := &worker{ctx: ctx, stats: newStats()}, json.NewDecoder(in)
	if err := input.Decode(&w.assignment); err != nil {
		return fmt.Errorf("read the assignment: %w", err)
	}
	if w.dialers, err = w.Target.dialers(ctx); err != nil {
		return err
	}
	go w.run()
	for err == nil {
		var o order
		if err = input.Decode(&o); err == nil {
			if o.Collect {
				runtime.GC()
			}
			err = json.NewEncoder(out).Encode(w.take(o))
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func (w *worker) take(o order) status {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := status{int(w.online.Load()), int(w.pending.Load()), len(w.unverified), w.stats}
	w.order, w.stats = o, newStats()
	w.stopping.Store(o.Stop)
	return s
}

// run starts the work that is due in each tick.
func (w *worker) run() {
	var actionsDue, leavesDue float64
	for due := range load.Schedule(w.ctx, time.Now(), tick) {
		w.mu.Lock()
		n := len(w.sessions)
		if w.order.Play {
			actionsDue += float64(n) * w.Active / 100 * tick.Seconds() / activePeriod.Seconds()
		}
		if w.order.Play && w.Stay > 0 {
			leavesDue += float64(n) * tick.Seconds() / w.Stay.Seconds()
		}
		for ; actionsDue >= 1; actionsDue-- {
			s := w.sessions[rand.N(n)]
			if !w.startWithin(due, s.act) {
				w.stats.addRequest(pickAction(rand.N(100)).name, due, true, errBacklog)
			}
		}
		for ; leavesDue >= 1; leavesDue-- {
			if !w.startWithin(due, w.replaceOldest) {
				w.stats.addRequest(joins, due, false, errBacklog)
			}
		}
		for range w.AtOnce - int(w.pending.Load()) {
			if n < w.order.Sessions {
				w.start(w.grow)
			} else if w.order.Verify && len(w.unverified) > 0 {
				w.start(w.verify)
			}
		}
		w.mu.Unlock()
	}
}

var errBacklog = errors.New("too many unanswered requests")

// start runs a task in the background, and reports whether there was room for it.
func (w *worker) start(task func()) bool {
	if w.pending.Load() >= pendingMax {
		return false
	}
	w.pending.Add(1)
	go func() {
		defer w.pending.Add(-1)
		task()
	}()
	return true
}

// startWithin is like start, but the task is due at a random time within the tick that begins now.
// Requests that arrive together would share the server's wake-ups, and hide part of their cost.
func (w *worker) startWithin(now time.Time, task func(due time.Time)) bool {
	due := now.Add(rand.N(tick))
	return w.start(func() {
		time.Sleep(time.Until(due))
		task(due)
	})
}

// grow adds players, one at a time, until there are as many as the current order asks for.
func (w *worker) grow() {
	for w.ctx.Err() == nil {
		w.mu.Lock()
		if len(w.sessions) >= w.order.Sessions {
			w.mu.Unlock()
			return
		}
		s := w.newSession()
		w.mu.Unlock()
		w.welcome(s, time.Now())
	}
}

// replaceOldest makes the player who joined first leave, and a new player join.
func (w *worker) replaceOldest(due time.Time) {
	w.mu.Lock()
	oldest := w.sessions[0]
	w.sessions[0], w.sessions = nil, w.sessions[1:]
	w.stats.Left++
	s := w.newSession()
	w.mu.Unlock()
	var leaving sync.WaitGroup
	leaving.Go(oldest.leave) // may wait for the old player's request, which the new player does not
	w.welcome(s, due)
	leaving.Wait()
}

// newSession adds a player and locks its busy mutex, which welcome unlocks. The caller holds w.mu.
func (w *worker) newSession() *session {
	s := &session{worker: w, number: w.First + w.created*w.Stride}
	s.busy.Lock()
	w.created++
	w.sessions = append(w.sessions, s)
	return s
}

// welcome connects a new player whose arrival was scheduled for the given time.
func (w *worker) welcome(s *session, due time.Time) {
	defer s.busy.Unlock()
	s.join()
	s.since = time.Now().UnixMilli()
	w.record(func(t *stats) { t.addRequest(joins, due, false, nil) })
}

// verify reads acknowledged writes back until none is left. It logs in as each writer without
// creating the account, so a lost account is an error too.
func (w *worker) verify() {
	s := &session{worker: w}
	s.device.Dial = w.dialers[0] // the first node is never killed
	defer s.device.Close()
	for next, ok := w.takeWrite(); ok; next, ok = w.takeWrite() {
		s.number = next.player
		ctx, cancel := context.WithTimeout(w.ctx, population.RequestTimeout)
		stored, err := s.readBack(ctx, next)
		// All load processes read from one node, which sheds what it cannot serve.
		for errors.As(err, new(player.BusyError)) && ctx.Err() == nil {
			process.Pause(ctx, time.Second)
			stored, err = s.readBack(ctx, next)
		}
		cancel()
		w.record(func(t *stats) {
			if err != nil {
				t.Errors.Add("verify "+string(next.action.name)+": "+err.Error(), 1)
				return
			}
			t.Verified++
			if !stored {
				t.Lost++
			}
		})
	}
}

func (s *session) readBack(ctx context.Context, w write) (stored bool, _ error) {
	s.device.Logout()
	if err := s.login(ctx, false); err != nil {
		return false, err
	}
	return w.action.stored(s, ctx, w.n)
}

func (w *worker) takeWrite() (next write, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if ok = len(w.unverified) > 0; ok {
		next, w.unverified = w.unverified[0], w.unverified[1:]
	}
	return next, ok
}

// record updates the stats while holding w.mu.
func (w *worker) record(update func(*stats)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	update(w.stats)
}
