package client

import (
	"time"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/share"
)

// The server answers one request for the shared state a second, and sends at least one frame a
// second.
const (
	askSharedEvery   = time.Second
	sharedSilenceMax = 2500 * time.Millisecond
)

// replica is a stream's copy of a match's shared state. Client.mu guards it.
type replica struct {
	share.Copy
	timer   *time.Timer // asks for the whole state, unless a frame arrives first
	asked   time.Time
	asking  bool // the request has not been answered
	changed bool // Next has yet to report it
}

// Shared returns a snapshot of the parts that the match shares with this player. It is empty until
// the first SharedChanged event.
func (m *Match) Shared() share.Copy {
	m.client.mu.Lock()
	defer m.client.mu.Unlock()
	if m.shared == nil {
		return share.Copy{}
	}
	return m.shared.Copy
}

// onJoinReply starts the copy if the match shares state. The caller holds mu.
func (s *Stream) onJoinReply(k *call) {
	if k.err != nil || k.kind != authoritative.Join.Kind || s.shared != nil {
		return
	}
	r, err := authoritative.Join.Decode(new(pack.NewCursor(k.reply)))
	if err != nil || !r.Shares {
		return
	}
	s.shared = &replica{timer: time.AfterFunc(askSharedEvery, func() {
		s.client.mu.Lock()
		defer s.client.mu.Unlock()
		s.askShared()
	})}
	s.askShared()
}

// askShared asks for the whole state, until a frame can be applied. The caller holds mu.
func (s *Stream) askShared() {
	c, r := s.client, s.shared
	if r == nil || s.err != nil || c.mu.err != nil {
		return
	}
	if r.timer.Reset(askSharedEvery); s.on && !r.asking {
		k := c.request(&match.Send.Op, &match.SendRequest{Key: s.key, OpCode: share.OpBinary})
		k.hook, r.asking, r.asked = func(error) { r.asking = false }, true, time.Now()
		c.enqueue(k)
		c.wake()
	}
}

// isFrame reports whether match data carries shared state.
func (s *Stream) isFrame(e *match.DataEvent) bool {
	return s.shared != nil && share.Reserved(e.OpCode)
}

// onFrame applies a frame of shared state. The caller holds mu.
func (s *Stream) onFrame(e *match.DataEvent) {
	r := s.shared
	if e.OpCode == share.OpJSON { // the session or the host has changed
		s.askShared()
	} else if changed, err := r.Apply(e.Data); err != nil {
		r.timer.Reset(askSharedEvery - time.Since(r.asked))
	} else if r.timer.Reset(sharedSilenceMax); changed {
		r.changed = true
		s.signal()
	}
}
