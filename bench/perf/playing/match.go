package playing

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/process"
)

const (
	matchSize = 4 // SEATS in arena.lua
	sendEvery = 100 * time.Millisecond
	// An input holds the sender's number in 4 bytes, the moment when it was due in 8, and padding.
	inputBytes = 24
	// patience is the least time after which a player leaves a lobby and looks for another.
	patience = 3 * time.Second
)

var (
	errSocketLost = errors.New("the socket was lost")
	errWrongData  = errors.New("match data was damaged, repeated or out of order")
)

// match is the schedule of one match. crowd.mu guards it until it starts. After that, only its end
// changes.
type match struct {
	id      string
	seats   []*seat
	started chan struct{} // closed when all seats are taken
	endsAt  atomic.Int64
}

// seat is a player's place in a match.
type seat struct {
	*member
	first moment // when the player's first input is due
}

func (m *match) end() moment { return moment(m.endsAt.Load()) }

// abort ends the match early, but after any input that is being sent. The caller holds crowd.mu.
func (m *match) abort(now moment) { m.endsAt.Store(int64(min(m.end(), now+sendEvery))) }

// dueBefore returns how many of a player's inputs are due before a moment.
func (m *match) dueBefore(s *seat, at moment) int {
	played := max(0, min(at, m.end())-s.first)
	return int((played + sendEvery - 1) / sendEvery)
}

// enter seats a player whose join the server has acknowledged, and starts the match if it is full.
func (c *crowd) enter(id string, newcomer *seat) *match {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := c.lobbies[id]
	if m == nil {
		m = &match{id: id, started: make(chan struct{})}
		c.lobbies[id] = m
	}
	m.seats = slices.DeleteFunc(append(m.seats, newcomer), (*seat).dismissed)
	if len(m.seats) < matchSize {
		return m
	}
	length := c.matchLength
	if newcomer.match == nil {
		length = c.firstLength(newcomer.mode)
	}
	start := c.samples.now() + c.pause
	m.endsAt.Store(int64(start + length))
	for _, s := range m.seats {
		// Real players do not send in step. Inputs that arrive together would share the server's
		// wake-ups and writes, and hide part of their cost.
		s.first = start + rand.N(sendEvery)
		s.match = m
	}
	delete(c.lobbies, id)
	c.matches = append(c.matches, m)
	close(m.started)
	return m
}

// firstLength returns what remains of a match of new players, so that matches end at the steady
// rate from the start. Multiples of the golden ratio spread the ends evenly, whereas random lengths
// can leave a short measurement without any. The caller holds c.mu.
func (c *crowd) firstLength(mode kind) time.Duration {
	c.firsts[mode]++
	_, share := math.Modf(float64(c.firsts[mode]) * math.Phi)
	if mode == relayed {
		share = 1 - share // otherwise two matches would always end together
	}
	return time.Duration(share * float64(c.matchLength))
}

// awaitStart reports whether a match has started with the player. If not, it frees the seat.
func (c *crowd) awaitStart(m *match, own *seat) bool {
	select {
	case <-m.started:
	case <-own.stay.Done():
	case <-time.After(patience + rand.N(patience)):
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lobbies[m.id] == m {
		m.seats = slices.DeleteFunc(m.seats, func(s *seat) bool { return s == own })
		if len(m.seats) == 0 {
			delete(c.lobbies, m.id)
		}
	}
	return own.match == m
}

// sendInputs plays a match to its end. An overdue input is sent at once, and never skipped.
func (s *session) sendInputs(ctx context.Context, m *match, own *seat) error {
	const suffix = `"}}`
	input := make([]byte, inputBytes)
	binary.BigEndian.PutUint32(input, s.number)
	blank := base64.StdEncoding.EncodeToString(input)
	frame := player.AppendMessage(nil,
		`{"match_data_send":{"match_id":"`+m.id+`","op_code":"1","data":"`+blank+suffix)
	data := frame[len(frame)-len(suffix)-len(blank):]
	for due := own.first; ; due += sendEvery {
		time.Sleep(due - s.samples.now()) // short, and cheaper than a timer with a channel
		if due >= m.end() || ctx.Err() != nil {
			return ctx.Err()
		}
		s.samples.end(lateness, due, nil)
		binary.BigEndian.PutUint64(input[4:], uint64(due))
		base64.StdEncoding.Encode(data, input)
		err := s.device.Post(frame)
		if err != nil {
			// Otherwise the empty seat would count as lost data in later measurements too.
			s.mu.Lock()
			m.abort(s.samples.now())
			s.mu.Unlock()
			return errSocketLost
		}
	}
}

// awaitInputs waits for the other players' last inputs, which leaving would lose.
func (s *session) awaitInputs(ctx context.Context, m *match) {
	expected := 0
	for _, other := range m.seats {
		if other.member != s.member {
			expected += m.dueBefore(other, m.end())
		}
	}
	process.Poll(ctx, grace, pollEvery,
		func() bool { return int(s.inbox.received.Load()) >= expected })
}

// inbox receives the pushes of one socket, which serves one match.
type inbox struct {
	samples  *recorder
	owner    *member
	matched  chan []byte   // the matchmaker's result
	lost     chan struct{} // closed when the socket is lost
	received atomic.Int64  // inputs of other players

	// Only the socket's reader uses these fields.
	latest map[uint32]moment // of each sender's inputs
	buffer []byte
}

func newInbox(samples *recorder, owner *member) *inbox {
	return &inbox{samples: samples, owner: owner, matched: make(chan []byte, 1),
		lost: make(chan struct{}), latest: map[uint32]moment{}}
}

// Disconnected implements player.SocketEvents.
func (in *inbox) Disconnected() { close(in.lost) }

// Pushed implements player.SocketEvents.
func (in *inbox) Pushed(message []byte) {
	switch {
	case bytes.HasPrefix(message, []byte(`{"match_data"`)):
		in.receive(message)
	case bytes.HasPrefix(message, []byte(`{"matchmaker_matched"`)):
		select {
		case in.matched <- bytes.Clone(message):
		default:
			in.samples.addError(errors.New("a ticket was matched more than once"))
		}
	default:
		err := player.ErrorIn(message)
		if player.RetryAfter(err) > 0 { // games do not resend inputs, so this one is also lost
			in.samples.update(in.samples.now(), func(t *tally) { t.refusals++ })
		} else if err != nil {
			in.samples.addError(fmt.Errorf("match data: %w", err))
		}
	}
}

// receive records the inputs in a message. Decoding its JSON would cost more than relaying it does.
func (in *inbox) receive(message []byte) {
	_, text, _ := bytes.Cut(message, []byte(`"data":"`))
	text, _, _ = bytes.Cut(text, []byte(`"`))
	inputs, err := base64.StdEncoding.AppendDecode(in.buffer[:0], text)
	if err != nil || len(inputs)%inputBytes != 0 {
		in.samples.addError(errWrongData)
		return
	}
	in.buffer = inputs
	for input := range slices.Chunk(inputs, inputBytes) {
		sender := binary.BigEndian.Uint32(input)
		due := moment(binary.BigEndian.Uint64(input[4:]))
		switch {
		case sender == in.owner.number: // the match handler broadcasts to all players
		case due <= in.latest[sender] || due > in.samples.now():
			in.samples.addError(errWrongData)
		default:
			in.latest[sender] = due
			in.samples.end(in.owner.mode, due, nil)
			in.received.Add(1)
		}
	}
}
