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
	share.Receiver
	timer   *time.Timer // asks for frames, unless a frame arrives first
	asked   time.Time
	paced   bool // the server expects reports
	intact  bool // the latest frame has applied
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

// onJoinReply prepares the match's calls and shared state. The caller holds mu.
func (s *Stream) onJoinReply(k *call) {
	entersMatch := k.kind == authoritative.Join.Kind || k.kind == authoritative.Watch.Kind
	if k.err != nil || !entersMatch {
		return
	}
	r, err := authoritative.Join.Decode(new(pack.NewCursor(k.reply)))
	if err != nil {
		return
	}
	s.watchedCode = r.Code
	s.startCalls(&r)
	if !r.Shares {
		return
	}
	if s.shared != nil { // a new session has joined
		s.shared.paced = r.Paced
		s.shared.intact = false
		return
	}
	s.shared = &replica{paced: r.Paced, timer: time.AfterFunc(askSharedEvery, func() {
		s.client.mu.Lock()
		defer s.client.mu.Unlock()
		s.askShared()
	})}
	for i := range s.queue { // frames can arrive before the reply
		if s.isFrame(&s.queue[i].Data) {
			s.onFrame(&s.queue[i].Data)
		}
	}
	s.askShared()
}

// askShared asks for frames, until a frame can be applied. The caller holds mu.
func (s *Stream) askShared() {
	c, r := s.client, s.shared
	if r == nil || s.err != nil || c.mu.err != nil {
		return
	}
	r.timer.Reset(askSharedEvery)
	if s.on && !r.asking {
		r.asking = true
		r.asked = time.Now()
		s.sendShared(r.request(), func(error) { r.asking = false })
	}
}

// request returns the data that asks for frames. After a mere silence, the copy is still good.
func (r *replica) request() []byte {
	switch {
	case !r.paced:
		return nil
	case r.intact:
		return r.Progress()
	}
	return share.AskWhole()
}

// reportShared tells the server what has arrived, if a report is due. The caller holds mu.
func (s *Stream) reportShared() {
	if s.shared == nil || !s.shared.paced || !s.on {
		return
	}
	if report := s.shared.Report(); report != nil {
		s.sendShared(report, func(error) {})
	}
}

func (s *Stream) sendShared(data []byte, done func(error)) {
	c := s.client
	k := c.request(&match.Send.Op,
		&match.SendRequest{Key: s.key, OpCode: share.OpBinary, Data: data})
	k.hook = done
	c.enqueue(k)
	c.wake()
}

// isFrame reports whether match data carries shared state.
func (s *Stream) isFrame(e *match.DataEvent) bool {
	return s.shared != nil && share.Reserved(e.OpCode)
}

// onFrame applies a frame of shared state. The caller holds mu.
func (s *Stream) onFrame(e *match.DataEvent) {
	r := s.shared
	if e.OpCode == share.OpJSON { // the session or the host has changed
		r.intact = false
		s.calls.noteFrame(false)
		s.askShared()
		return
	}
	changed, err := r.Receive(e.Data)
	r.intact = err == nil
	s.calls.noteFrame(r.intact && !r.IsPartial())
	if err != nil {
		r.timer.Reset(askSharedEvery - time.Since(r.asked))
		return
	}
	r.timer.Reset(sharedSilenceMax)
	s.reportShared()
	if changed {
		r.changed = true
		s.signal()
	}
}
