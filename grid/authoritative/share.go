package authoritative

import (
	"context"
	"encoding/json"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/share"
)

// Sharer is a Handler that can say which parts of its state each player sees.
type Sharer interface {
	// Shares reports whether the game does so, and returns share.Options.Decimals.
	Shares() (decimals int, shares bool)
	// Share gives the parts. It follows every Loop, and any other call that returns ErrOver.
	Share(*share.Parts) error
}

// sharing is the state of a match whose handler shares.
type sharing struct {
	hub     *share.Hub // nil for other matches
	collect func(*share.Parts) error
	misused bool // the handler has broadcast with a reserved op code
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
	l.collect = s.Share
	l.hub = share.NewHub(share.Options{Decimals: decimals, Rate: l.Rate, Epoch: l.epoch,
		Send: func(op int64, frame []byte, to []grid.SessionID) {
			l.push(match.DataEvent{OpCode: op, Data: frame, Reliable: true}, to)
		}})
	for _, p := range sorted(l.present) {
		l.syncViewer(p)
	}
}

// syncViewer starts or stops the frames of a player who has joined, left or been kicked.
func (l *loop) syncViewer(p Player) {
	switch {
	case l.hub == nil:
	case l.present[p.Session] != Player{} && l.kicked[p.Session] == Player{}:
		l.hub.Join(p.Session, p.User)
	default:
		l.hub.Leave(p.Session)
	}
}

// share sends the players their parts of the state at the given time, in µs.
func (l *loop) share(at int64) {
	if l.hub == nil {
		return
	}
	err := share.ErrReserved
	if !l.misused {
		err = l.hub.Tick(max(l.tick-1, 0), at/1000, l.endErr != nil, l.collect)
	}
	if l.endErr == nil {
		l.endErr = err
	} else if err != nil { // the match keeps its result
		l.host.Log.Error("cannot share a match's last state", "module", l.Module,
			"match", match.Name(l.ID), "error", err)
	}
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

func (l *loop) inspectParts() ([]byte, error) {
	var p SharedParts
	if l.hub != nil {
		p.Parts, p.Total = l.hub.Describe(2 * PlayersMax)
	}
	return json.Marshal(p)
}
