package scale

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"syscall"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
)

const (
	// A player pauses for a random time of up to retryPause before reconnecting. The limit doubles
	// after each failed attempt, up to retryPauseMax, unless the TCP connection was refused.
	retryPause    = time.Second
	retryPauseMax = 30 * time.Second
)

// session is one simulated player.
type session struct {
	*worker
	number int

	busy    sync.Mutex // held while the player does anything; guards the fields below
	device  population.Session
	binary  player.BinaryDevice // replaces device on the binary protocol
	entered grid.SessionID      // the binary session that has entered the player's streams
	joined  bool
	victim  bool   // the player has been online on the node that --kill kills
	acts    uint32 // actions so far
	since   int64  // when the player first came online, in Unix milliseconds
}

// isBystander reports whether the player was online at the given time, and has never been on the
// node that --kill kills. The caller holds s.busy.
func (s *session) isBystander(at time.Time) bool { return !s.victim && s.since <= at.UnixMilli() }

// join connects the player, trying random nodes until it succeeds or the run ends. It returns the
// time at which the socket was opened. The caller holds s.busy.
func (s *session) join() (connected time.Time) {
	for pause := retryPause; s.ctx.Err() == nil; {
		ctx, cancel := context.WithTimeout(s.ctx, population.RequestTimeout)
		var err error
		if !s.hasSocket() { // after a refused request, the player keeps the socket
			err = s.connect(ctx)
			connected = time.Now()
		}
		if err == nil && s.Binary {
			err = s.enterBinary(ctx)
		} else if err == nil {
			err = runner.Steps(ctx, s.follow, s.joinRoom)
		}
		if cancel(); err == nil {
			s.joined, s.victim = true, s.victim || s.device.Node == s.Doomed
			s.online.Add(1)
			break
		}
		if errors.Is(err, syscall.ECONNREFUSED) {
			err = syscall.ECONNREFUSED // without addresses, which would make each message distinct
		} else {
			pause = min(2*pause, retryPauseMax)
		}
		if !isOverload(err) { // the pause counts towards the join's latency
			s.record(func(t *stats) { t.Errors.Add("join: "+err.Error(), 1) })
		}
		process.Pause(s.ctx, rand.N(pause))
	}
	return connected
}

// connect logs in and opens the socket at a random node.
func (s *session) connect(ctx context.Context) (err error) {
	s.disconnect()
	s.device.PickNode(s.dialers)
	if s.Binary {
		err = s.binary.Connect(ctx, s.device.Dial, s.Game.login(s.number), s)
	} else if err = s.login(ctx, true); err == nil {
		err = s.device.Connect(ctx, s)
	}
	if err != nil {
		s.disconnect()
	}
	return err
}

func (s *session) hasSocket() bool { return s.device.HasSocket() || s.binary.IsOpen() }

// leave makes the player go offline for good.
func (s *session) leave() {
	s.busy.Lock()
	defer s.busy.Unlock()
	defer s.disconnect()
	if s.binary.IsOpen() {
		ctx, cancel := context.WithTimeout(s.ctx, population.RequestTimeout)
		defer cancel()
		if err := s.binary.End(ctx); err != nil {
			s.record(func(t *stats) { t.addError("leave: "+err.Error(), !s.victim) })
		}
	}
}

// disconnect closes the player's connections. The caller holds s.busy.
func (s *session) disconnect() {
	s.binary.Close()
	if s.device.Close(); s.joined {
		s.joined = false
		s.online.Add(-1)
	}
}

// nextAction chooses what the player does next. The caller holds s.busy.
func (s *session) nextAction() *action {
	if s.acts++; s.AllFeatures {
		return soakAction(s.number, int(s.acts))
	}
	return pickAction(rand.N(100))
}

// act performs an action that was scheduled for the given time.
func (s *session) act(due time.Time) {
	s.busy.Lock()
	defer s.busy.Unlock()
	if !s.joined {
		return // the player has just left
	}
	if lane := &s.lanes[s.number%len(s.lanes)]; s.AllFeatures {
		lane.Lock()
		defer lane.Unlock()
	}
	ctx, cancel := context.WithTimeout(s.ctx, population.RequestTimeout)
	defer cancel()
	a, n := s.nextAction(), int(s.lastWrite.Add(1))
	err := s.perform(ctx, a, n)
	s.record(func(t *stats) {
		t.addRequest(a.name, due, s.isBystander(due), err)
		if err == nil && a.stored != nil {
			s.unverified = append(s.unverified, write{a, s.number, n})
		}
	})
}

func (s *session) perform(ctx context.Context, a *action, n int) error {
	if s.Binary {
		return a.doBinary(s, ctx, n)
	}
	if err := s.login(ctx, false); err != nil { // renews a token that is about to expire
		return err
	}
	return a.do(s, ctx, n)
}

// Pushed implements player.SocketEvents.
func (s *session) Pushed(message []byte) {
	name, _, _ := bytes.Cut(bytes.TrimPrefix(message, []byte(`{"`)), []byte(`"`))
	s.record(func(t *stats) { t.Pushes[string(name)]++ })
}

// Disconnected implements player.SocketEvents. The player reconnects after a random pause, without
// any limit on how many others do the same.
func (s *session) Disconnected() {
	if s.stopping.Load() {
		return
	}
	go func() {
		s.busy.Lock()
		defer s.busy.Unlock()
		if !s.joined || s.hasSocket() {
			return // the player has left, or join has already replaced the socket
		}
		s.disconnect()
		s.record(func(t *stats) { t.Dropped[s.device.Node]++ })
		process.Pause(s.ctx, rand.N(retryPause))
		before := s.entered
		connected := s.join()
		s.record(func(t *stats) {
			if s.Binary && s.entered == before {
				t.Resumed++
			}
			t.Reconnected = append(t.Reconnected, connected)
			t.Restored = append(t.Restored, time.Now())
		})
	}()
}
