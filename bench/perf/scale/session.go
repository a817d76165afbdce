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
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/runner"
)

const (
	requestTimeout = 30 * time.Second
	// A player pauses for a random time of up to retryPause before reconnecting. The limit doubles
	// after each failed attempt, up to retryPauseMax, unless the TCP connection was refused.
	retryPause    = time.Second
	retryPauseMax = 30 * time.Second
)

// session is one simulated player.
type session struct {
	*worker
	number int

	busy   sync.Mutex // held while the player does anything; guards the fields below
	device player.Device
	node   int // index of the node that the device uses
	joined bool
	victim bool   // the player has been online on the node that --kill kills
	acts   uint32 // actions so far
	since  int64  // when the player first came online, in Unix milliseconds
}

// isBystander reports whether the player was online at the given time, and has never been on the
// node that --kill kills. The caller holds s.busy.
func (s *session) isBystander(at time.Time) bool { return !s.victim && s.since <= at.UnixMilli() }

// join connects the player, trying random nodes until it succeeds or the run ends. It returns the
// time at which the socket was opened. The caller holds s.busy.
func (s *session) join() (connected time.Time) {
	for pause := retryPause; s.ctx.Err() == nil; {
		ctx, cancel := context.WithTimeout(s.ctx, requestTimeout)
		var err error
		if !s.device.HasSocket() { // after a refused request, the player keeps the socket
			err = s.connect(ctx)
			connected = time.Now()
		}
		if err == nil {
			err = runner.Steps(ctx, s.follow, s.joinRoom)
		}
		if cancel(); err == nil {
			s.joined, s.victim = true, s.victim || s.node == s.Doomed
			s.online.Add(1)
			break
		}
		s.record(func(t *stats) { t.Errors.add("join: "+err.Error(), 1) })
		if !errors.Is(err, syscall.ECONNREFUSED) {
			pause = min(2*pause, retryPauseMax)
		}
		process.Pause(s.ctx, rand.N(pause))
	}
	return connected
}

// connect logs in and opens the socket at a random node.
func (s *session) connect(ctx context.Context) error {
	s.device.Close()
	s.node = s.pickNode()
	s.device.Dial = s.dialers[s.node]
	err := s.login(ctx, true)
	if err == nil {
		err = s.device.Connect(ctx, s)
	}
	if err != nil {
		s.device.Close()
	}
	return err
}

// disconnect closes the player's connections. The caller holds s.busy.
func (s *session) disconnect() {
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
	ctx, cancel := context.WithTimeout(s.ctx, requestTimeout)
	defer cancel()
	a, n := s.nextAction(), int(s.lastWrite.Add(1))
	err := s.login(ctx, false) // renews a token that is about to expire
	if err == nil {
		err = a.do(s, ctx, n)
	}
	s.record(func(t *stats) {
		t.addRequest(a.name, due, s.isBystander(due), err)
		if err == nil && a.stored != nil {
			s.unverified = append(s.unverified, write{a, s.number, n})
		}
	})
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
		if !s.joined || s.device.HasSocket() {
			return // the player has left, or join has already replaced the socket
		}
		s.disconnect()
		s.record(func(t *stats) { t.Dropped[s.node]++ })
		process.Pause(s.ctx, rand.N(retryPause))
		connected := s.join()
		s.record(func(t *stats) {
			t.Reconnected = append(t.Reconnected, connected)
			t.Restored = append(t.Restored, time.Now())
		})
	}()
}
