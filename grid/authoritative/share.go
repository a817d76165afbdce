package authoritative

import (
	"context"
	"encoding/json"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share"
)

// Sharer is a Handler that can say which parts of its state each player sees.
type Sharer interface {
	// Shares reports whether the game does so, and returns share.Options.Decimals.
	Shares() (decimals int, shares bool)
	// Share gives the parts. It follows Loop, and any other call that returns ErrOver.
	Share(*share.Parts) error
}

// RateSharer is a Sharer that need not share after every tick.
type RateSharer interface {
	Sharer
	// ShareRate returns about how many times a second Share is called, or 0 for each tick.
	ShareRate() int
}

// sharing sends a match's shared state to its players and spectators.
type sharing struct {
	l        *loop
	hub      *share.Hub // nil unless the handler shares
	every    int64      // ticks between two calls of Share
	sharedAt int64      // in µs
	// unshared means that the parts or the viewers may have changed since the handler last shared.
	unshared bool
	warned   bool // the hub's warning has been logged
	misused  bool // the handler has broadcast with a reserved op code
}

func shares(h Handler) bool {
	s, is := h.(Sharer)
	if is {
		_, is = s.Shares()
	}
	return is
}

func (s *sharing) isOn() bool { return s.hub != nil }

// start prepares a match that has been created or restored.
func (s *sharing) start() {
	l := s.l
	if !shares(l.handler) {
		return
	}
	decimals, _ := l.handler.(Sharer).Shares()
	s.unshared = true
	s.every = 1
	if r, is := l.handler.(RateSharer); is && r.ShareRate() > 0 {
		s.every = int64(max(1, divideRounding(l.record.Rate, r.ShareRate())))
	}
	rate := divideRounding(l.record.Rate, int(s.every))
	s.hub = share.NewHub(share.Options{Decimals: decimals, Rate: rate, Epoch: l.record.epoch,
		Send: func(op int64, frame []byte, to []grid.SessionID) {
			l.output.send(match.DataEvent{OpCode: op, Data: frame, Reliable: true}, to)
		}})
	for _, m := range l.roster.Members((*roster.Member).IsSeated) {
		s.syncViewer(m.Session)
	}
}

func divideRounding(a, b int) int { return (a + b/2) / b }

func (s *sharing) isDue(at int64) bool {
	l := s.l
	switch {
	case s.hub == nil:
		return false
	case s.every == 1 || len(l.calls.answers) > 0:
		return true
	case l.rules.Sleeps: // its ticks are irregular
		return at-s.sharedAt >= s.every*l.ticker.period() || s.hub.IsBeatDue()
	}
	return l.tick%s.every == 0
}

// hasFramesToSend reports whether the match has shared state to send, or answers that wait for it.
func (s *sharing) hasFramesToSend() bool {
	if s.hub == nil {
		return false
	}
	return s.unshared || s.hub.IsBusy() || len(s.l.calls.answers) > 0
}

// isBehind reports whether a session waits for frames that will follow.
func (s *sharing) isBehind(session grid.SessionID) bool {
	return s.l.endErr == nil && s.hub != nil && s.hub.IsBehind(session)
}

// beat makes this tick send each session a frame.
func (s *sharing) beat() {
	if s.hub != nil {
		s.hub.Beat()
	}
}

// receive handles an input with a reserved op code, and reports whether it had one.
func (s *sharing) receive(in *Input) bool {
	if s.hub == nil || !share.Reserved(in.OpCode) {
		return false
	}
	s.hub.Receive(in.Session, in.OpCode, in.Data)
	return true
}

// permits reports whether the handler may send an op code. If not, the next frame ends the match.
func (s *sharing) permits(op int64) bool {
	isReserved := s.hub != nil && share.Reserved(op)
	s.misused = s.misused || isReserved
	return !isReserved
}

func (s *sharing) reconnected(session grid.SessionID) {
	if s.hub != nil {
		s.hub.Reconnected(session)
	}
}

// syncViewer starts or stops the frames of a session that has joined, left or been kicked.
func (s *sharing) syncViewer(session grid.SessionID) {
	if s.hub == nil {
		return
	}
	m := s.l.roster.Member(session)
	if m == nil || m.State != roster.Present || m.Kicked {
		s.hub.Leave(session)
		return
	}
	s.unshared = true
	user := m.User
	if m.Role == roster.Spectator {
		user = grid.ID{} // no player has this id, so it gets only the parts for everyone
	}
	if m.Paced {
		s.hub.JoinPaced(session, user)
	} else {
		s.hub.Join(session, user)
	}
}

// share sends the viewers their parts of the state at the given time, in µs.
func (s *sharing) share(at int64) {
	l := s.l
	if s.hub == nil {
		return
	}
	s.sharedAt = at
	tick := max(l.tick-1, 0)
	isLast := l.endErr != nil
	if !s.unshared && !isLast {
		s.hub.Repeat(tick, at/1000)
		return
	}
	s.unshared = false
	err := share.ErrReserved
	if !s.misused {
		err = s.hub.Tick(tick, at/1000, isLast, l.handler.(Sharer).Share)
	}
	if warning := s.hub.Warning(); warning != nil && !s.warned {
		s.warned = true
		l.log().Warn("a match shares a value that JSON cannot hold", "error", warning)
	}
	if l.endErr == nil {
		l.endErr = err
	} else if err != nil { // the match keeps its result
		l.log().Error("cannot share a match's last state", "error", err)
	}
}

// try runs the handler's Share for the seated players, and sends nothing.
func (s *sharing) try() error {
	l := s.l
	if s.hub == nil {
		return nil
	}
	sharer := l.handler.(Sharer)
	decimals, _ := sharer.Shares()
	hub := share.NewHub(share.Options{Decimals: decimals, Rate: l.record.Rate,
		Send: func(int64, []byte, []grid.SessionID) {}})
	for _, m := range l.roster.Members((*roster.Member).IsSeated) {
		hub.Join(m.Session, m.User)
	}
	return hub.Tick(l.tick, l.host.Clock.Micros()/1000, false, sharer.Share)
}

// SharedParts describes what a match shared in its latest tick.
type SharedParts struct {
	Parts []share.PartInfo `json:"parts"` // the first 2,000
	Total int              `json:"total"`
}

// InspectParts returns the shared parts of a running match.
func InspectParts(ctx context.Context, hosts grid.Matches, id grid.ID) (p SharedParts, _ error) {
	if hosts == nil {
		return p, errNotFound
	}
	answer, err := hosts.Ask(ctx, id, newMessage(askParts, id, 0))
	if err == nil {
		err = json.Unmarshal(answer, &p)
	}
	return p, err
}

func (s *sharing) inspect() ([]byte, error) {
	var p SharedParts
	if s.hub != nil {
		p.Parts, p.Total = s.hub.Describe(2 * PlayersMax)
	}
	return json.Marshal(p)
}
