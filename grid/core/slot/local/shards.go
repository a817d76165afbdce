// Package local implements grid.Shards with real slots in memory and no log. "throng script test"
// runs a game's modules on it, and package slottest adds helpers for Go tests.
//
// Record tables are in memory too. Each write is applied immediately, together with its outbox
// messages. Odd-numbered slots behave as if another node led them. No pushes are sent.
package local

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"math"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
)

// Shards is an in-memory grid.Shards that serves all slots. It is safe for concurrent use.
type Shards struct {
	// CheckAccounts makes payments to users without an account fail, as on a real node. Without it,
	// tests can pay made-up users. Set it before calling Client.
	CheckAccounts bool

	mu     sync.Mutex
	slots  map[grid.Slot]*slot.Slot
	micros int64
	held   bool
	fences grid.Fences
	missed []func()
	drawn  uint64
	level  uint64

	records record.Store
}

var _ grid.Shards = (*Shards)(nil)

// New returns shards without any state, at the highest feature level.
func New() *Shards {
	records, err := memory.New(slot.Tables()...)
	if err != nil {
		panic(err) // a table definition is invalid
	}
	return &Shards{slots: make(map[grid.Slot]*slot.Slot), level: math.MaxUint64, records: records}
}

// Client returns a client for all operations. The optional callbacks can modify its grid.Services.
func (s *Shards) Client(change ...func(*grid.Services)) *call.Client {
	var calls *call.Client
	services := grid.Services{Records: s.records, Clock: clock.Real(), FeatureLevel: s.Level,
		Limits: func() *grid.Limits { return calls.StateLimits() }}
	for _, f := range change {
		f(&services)
	}
	var accounts account.Client
	options := commit.Options{Ops: slot.Ops(&services), Records: s.records, Clock: written{s}}
	if s.CheckAccounts {
		options.FindAccount = accounts.Check
	}
	shards := commit.Over(s, options)
	calls = call.New(call.Options{Shards: shards, Ops: slot.Ops,
		Services: services, Random: s.draw,
		Now: clock.Nanos()})
	accounts.Calls = calls
	return calls
}

// written is the fake clock for writes to record tables. It returns the time set by SetTime.
type written struct{ *Shards }

// Micros implements clock.Clock.
func (w written) Micros() int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.micros
}

// AfterFunc implements clock.Clock. It never fires.
func (written) AfterFunc(d time.Duration, _ func()) clock.Timer {
	return clock.Real().AfterFunc(d, func() {})
}

// draw fills b with deterministic pseudo-random bytes.
func (s *Shards) draw(b []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(b) > 0 {
		s.drawn++
		sum := sha256.Sum256(binary.BigEndian.AppendUint64(nil, s.drawn))
		b = b[copy(b, sum[:]):]
	}
}

// SetTime sets the time of subsequent writes, in Unix microseconds.
func (s *Shards) SetTime(micros int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.micros = micros
}

// Apply executes a command, and returns its status code followed by its reply.
func (s *Shards) Apply(c *slot.Command) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.apply(c)
}

// Slots returns the slots that have been used. Do not access them while requests are running.
func (s *Shards) Slots() map[grid.Slot]*slot.Slot { return s.slots }

// EachUsed calls f for each slot that has applied a command. No request runs meanwhile.
func (s *Shards) EachUsed(f func(grid.Slot, *slot.Slot)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n, at := range s.slots {
		if at.Stamp() != 0 {
			f(n, at)
		}
	}
}

// Records returns the record tables.
func (s *Shards) Records() record.Store { return s.records }

// Level returns the feature level in force.
func (s *Shards) Level() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.level
}

// SetLevel sets the feature level for subsequent writes.
func (s *Shards) SetLevel(level uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.level = level
}

// Hold withholds the replies to subsequent writes. The writes still execute.
func (s *Shards) Hold() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = true
}

// Release delivers the replies withheld since Hold was called, and stops withholding replies.
func (s *Shards) Release() {
	s.mu.Lock()
	missed := s.missed
	s.held, s.missed = false, nil
	s.mu.Unlock()
	for _, answer := range missed {
		answer()
	}
}

// Freeze clones all slots. The returned function restores them through a snapshot round trip.
func (s *Shards) Freeze() (restore func() error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	clones := make(map[grid.Slot]*slot.Slot, len(s.slots))
	for n, at := range s.slots {
		clones[n] = at.Clone()
	}
	return func() error {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.slots = make(map[grid.Slot]*slot.Slot, len(clones))
		for n, clone := range clones {
			var b bytes.Buffer
			if err := clone.EncodeForDigest(&b); err != nil {
				return err
			}
			at, err := slot.Decode(pack.NewDecoder(&b))
			if err != nil {
				return err
			}
			s.slots[n] = at
		}
		return nil
	}
}

// Open implements grid.Shards.
func (s *Shards) Open(deliver grid.Deliver) grid.ShardClient { return &client{s, deliver} }

// Listen implements grid.Shards. It never delivers pushes.
func (s *Shards) Listen(func(*grid.Effects)) {}

// Origin implements grid.Shards.
func (s *Shards) Origin() grid.Origin { return grid.OriginOf(1, 1) }

func (s *Shards) at(n grid.Slot) *slot.Slot {
	if s.slots[n] == nil {
		s.slots[n] = slot.New()
	}
	return s.slots[n]
}

// apply executes a command and delivers all resulting outbox messages.
func (s *Shards) apply(c *slot.Command) []byte {
	out := s.execute(c)
	for busy := []grid.Slot{c.Slot}; len(busy) > 0; busy = busy[1:] {
		if to := s.deliver(busy[0]); len(to) > 0 {
			busy = append(append(busy, to...), busy[0]) // one delivery may not have taken all
		}
	}
	return out
}

func (s *Shards) execute(c *slot.Command) []byte {
	return s.at(c.Slot).Apply(&grid.Turn{Fences: s.fences, FeatureLevel: s.level}, s.micros, c, nil)
}

// deliver delivers a slot's outbox messages and returns their destinations.
func (s *Shards) deliver(from grid.Slot) (to []grid.Slot) {
	var commands []slot.Command
	s.at(from).Deliveries(from, nil, func(at grid.Slot, last uint64, body []byte) {
		to = append(to, at)
		commands = append(commands,
			slot.Command{Slot: at, Kind: slot.KindDeliver, Body: bytes.Clone(body)},
			slot.Command{Slot: from, Kind: slot.KindAcknowledged,
				Body: slot.AppendAcknowledged(nil, at, last)})
	})
	for i := range commands {
		s.execute(&commands[i])
	}
	return to
}

type client struct {
	*Shards
	deliver grid.Deliver
}

func (c *client) answer(ref grid.Ref, out []byte) {
	c.deliver(&grid.Outcomes{Refs: []grid.Ref{ref}, Ends: []uint32{uint32(len(out))}, Bytes: out})
}

func (c *client) Write(
	n grid.Slot, kind grid.Kind, id grid.RequestID, body []byte, ref grid.Ref,
) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	out := c.apply(&slot.Command{Slot: n, Kind: kind, ID: id, Body: body})
	if c.held {
		c.missed = append(c.missed, func() { c.answer(ref, out) })
	} else {
		go c.answer(ref, out)
	}
	return nil
}

func (c *client) Read(
	n grid.Slot, _ grid.Level, kind grid.Kind, body, out []byte,
) ([]byte, error) {
	if n%2 == 1 {
		return out, grid.ErrRemote
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.at(n).Query(kind, body, out)
}

func (c *client) Ask(n grid.Slot, _ grid.Level, kind grid.Kind, body []byte, ref grid.Ref) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	out, err := c.at(n).Query(kind, body, []byte{byte(fault.OK)})
	switch {
	case errors.Is(err, grid.ErrPartial):
		out[0] = grid.StatusPartial
	case err != nil:
		out = fault.Of(err).Append([]byte{byte(fault.CodeOf(err))})
	}
	go c.answer(ref, out)
	return nil
}

func (*client) Flush()                            {}
func (*client) Confirm(grid.Slot, grid.Ref) error { return nil }

// Fence makes later commands treat a gateway as dead. Unlike slot.KindSweep, it does not release
// the gateway's sessions.
func (s *Shards) Fence(dead grid.Origin) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fences = s.fences.With(dead + 1)
}
