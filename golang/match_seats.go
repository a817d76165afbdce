package golang

import (
	"context"

	"github.com/heroiclabs/nakama-common/runtime"

	gonk "github.com/thronggrid/throng/golang/nk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
)

// SizedMatch is a runtime.Match with a limited number of seats. Nakama ignores the method.
type SizedMatch interface {
	// MatchMaxPlayers returns how many users a match admits.
	MatchMaxPlayers() int
}

// OfferedMatch is a runtime.Match that players can find and create with play. Nakama ignores the
// method.
type OfferedMatch interface {
	// MatchOffered reports whether they can. A node asks one match that it never starts.
	MatchOffered() bool
}

// Seater is implemented by the runtime.NakamaModule of Throng.
type Seater interface {
	// MatchPlay finds an open match or creates one, reserves seats in it for the users, and returns
	// its ID. The code may be empty.
	MatchPlay(ctx context.Context, handler string, userIDs []string, code string,
		params map[string]any) (string, error)
}

var _ Seater = (*gonk.Module)(nil)

// LockDispatcher is implemented by every runtime.MatchDispatcher of Throng.
type LockDispatcher interface {
	// MatchLock sets whether the match admits only the users who have a seat already.
	MatchLock(locked bool) error
}

func (d *dispatcher) MatchLock(locked bool) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.queue(0, func() { d.to.SetLocked(locked) })
}

func rulesOf(m runtime.Match) (r authoritative.Rules, err error) {
	if offered, is := m.(OfferedMatch); is {
		r.Offered = offered.MatchOffered()
	}
	if sized, is := m.(SizedMatch); is {
		n := nk.Value{Kind: nk.KindNumber, Number: float64(sized.MatchMaxPlayers())}
		r.MaxPlayers, err = script.MaxPlayers("the result of MatchMaxPlayers", n)
	}
	return r, err
}

func (h *handler) Rules() authoritative.Rules { return h.rules }

func (i interpreter) MatchRules(name string) authoritative.Rules {
	if known, found := i.matchRules.Load(name); found {
		return known.(authoritative.Rules)
	}
	h, err := i.open(name, grid.ID{}, nil)
	if err != nil {
		i.env.Load().Host.Log.Error("cannot read a match's rules", "error", err)
		return authoritative.Rules{}
	}
	h.cancel()
	i.matchRules.Store(name, h.rules)
	return h.rules
}
