package authoritative

import (
	"context"
	"encoding/json"
	"maps"

	"github.com/thronggrid/throng/grid"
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

// sharing is the state of a match whose handler shares.
type sharing struct {
	hub   *share.Hub              // nil for other matches
	every int64                   // ticks between two calls of Share
	paced map[grid.SessionID]bool // the sessions that joined with JoinRequest.Paced
	// unshared means that the parts or the viewers may have changed since the handler last shared.
	unshared bool
	warned   bool // the hub's warning has been logged
	misused  bool // the handler has broadcast with a reserved op code
}

// startSharing prepares a match that has been created or restored.
func (l *loop) startSharing() {
	s, is := l.handler.(Sharer)
	if !is {
		return
	}
	decimals, shares := s.Shares()
	if !shares {
		return
	}
	l.unshared = true
	l.every = 1
	if r, is := s.(RateSharer); is && r.ShareRate() > 0 {
		l.every = int64(max(1, divideRounding(l.Rate, r.ShareRate())))
	}
	rate := divideRounding(l.Rate, int(l.every))
	l.hub = share.NewHub(share.Options{Decimals: decimals, Rate: rate, Epoch: l.epoch,
		Send: func(op int64, frame []byte, to []grid.SessionID) {
			l.send(match.DataEvent{OpCode: op, Data: frame, Reliable: true}, to)
		}})
	for _, p := range sorted(l.present) {
		l.syncViewer(p)
	}
}

func divideRounding(a, b int) int { return (a + b/2) / b }

func (l *loop) isShareDue(at int64) bool {
	switch {
	case l.hub == nil:
		return false
	case l.every == 1 || len(l.answers) > 0:
		return true
	case l.rules.Sleeps: // its ticks are irregular
		return at-l.sharedAt >= l.every*l.period() || l.hub.IsBeatDue()
	}
	return l.tick%l.every == 0
}

// notePaced records how an accepted session reads shared state. A paced session that joins again
// has lost its copy, for example in a reload.
func (l *loop) notePaced(who *Applicant) {
	if !who.paced {
		delete(l.paced, who.Session)
		return
	}
	l.paced[who.Session] = true
	if p, joined := l.present[who.Session]; joined {
		l.syncViewer(p)
	}
}

// forgetPaced forgets the sessions that are neither on the stream nor expected.
func (l *loop) forgetPaced(onStream map[grid.SessionID]Player) {
	maps.DeleteFunc(l.paced, func(s grid.SessionID, _ bool) bool {
		_, expected := l.expected[s]
		return !expected && onStream[s] == Player{}
	})
}

// pacedPlayers returns the paced players for a savedMatch.
func (l *loop) pacedPlayers() (all []Player) {
	if l.hub == nil {
		return nil
	}
	for _, p := range sorted(l.present) {
		if l.paced[p.Session] {
			all = append(all, Player{Session: p.Session, User: p.User})
		}
	}
	return all
}

func (l *loop) viewerReconnected(s grid.SessionID) {
	if l.hub != nil {
		l.hub.Reconnected(s)
	}
}

// syncViewer starts or stops the frames of a player who has joined, left or been kicked.
func (l *loop) syncViewer(p Player) {
	l.unshared = true
	switch {
	case l.hub == nil:
	case l.present[p.Session] == Player{} || l.kicked[p.Session] != Player{}:
		l.hub.Leave(p.Session)
	case l.paced[p.Session]:
		l.hub.JoinPaced(p.Session, p.User)
	default:
		l.hub.Join(p.Session, p.User)
	}
}

// share sends the players their parts of the state at the given time, in µs.
func (l *loop) share(at int64) {
	if l.hub == nil {
		return
	}
	l.sharedAt = at
	tick := max(l.tick-1, 0)
	isLast := l.endErr != nil
	if !l.unshared && !isLast {
		l.hub.Repeat(tick, at/1000)
		return
	}
	l.unshared = false
	err := share.ErrReserved
	if !l.misused {
		err = l.hub.Tick(tick, at/1000, isLast, l.collect)
	}
	if warning := l.hub.Warning(); warning != nil && !l.warned {
		l.warned = true
		l.log().Warn("a match shares a value that JSON cannot hold", "error", warning)
	}
	if l.endErr == nil {
		l.endErr = err
	} else if err != nil { // the match keeps its result
		l.log().Error("cannot share a match's last state", "error", err)
	}
}

func (l *loop) collect(p *share.Parts) error { return l.handler.(Sharer).Share(p) }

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

func (l *loop) inspectParts() ([]byte, error) {
	var p SharedParts
	if l.hub != nil {
		p.Parts, p.Total = l.hub.Describe(2 * PlayersMax)
	}
	return json.Marshal(p)
}
