package client

import (
	"math"
	"time"

	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/wire"
)

// In a match, both ends give up on a silent connection sooner, because other players are waiting.

// wakePing is the frame id of the ping that follows a pause. Match data that precedes its reply is
// stale.
const wakePing = 1

// countSeats counts the client's real-time matches and parties. The caller holds mu.
func (c *Client) countSeats(s *Stream, by int) {
	switch {
	case s.party:
		c.mu.parties += by
	case s.isMatch() && match.SortOfKey(s.key) != match.TurnBased:
		c.mu.matches += by
	default:
		return
	}
	c.mu.ping = true
	c.wake()
}

// silenceMax returns the idle time before a ping, and the ping's timeout. The caller holds mu.
func (c *Client) silenceMax() time.Duration {
	if every := c.options.PingEvery; c.mu.matches > 0 {
		return max(every/5, min(every, 2*time.Second))
	}
	return c.options.PingEvery
}

// appendPing appends a ping, which tells the server how closely to watch the connection. The caller
// holds mu.
func (c *Client) appendPing(b []byte) []byte {
	id, seconds := uint32(0), 0.0
	if c.mu.stale {
		id = wakePing
	}
	if c.mu.matches+c.mu.parties > 0 {
		seconds = math.Ceil(c.silenceMax().Seconds())
	}
	frame := pack.AppendArray(wire.Begin(b, wire.KindPing, 0, id), 1)
	return wire.End(pack.AppendUint(frame, uint64(seconds)), len(b))
}

// notePause detects that the process has not run, given the time that one read took. The caller
// holds mu.
func (c *Client) notePause(took, timeout time.Duration) {
	if c.mu.matches > 0 && took > 2*(timeout+time.Second) { // by then the player is away
		c.mu.stale, c.mu.ping = true, true
		c.wake()
	}
}
