package golang

import (
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/share"
)

// Share receives the parts that players see. A value is read during the call, by the rules of
// encoding/json. Later releases may add methods.
type Share interface {
	// All gives a part to all players.
	All(name string, value any)
	// To gives a part to the listed users.
	To(userIDs []string, name string, value any)
}

// SharingMatch is a runtime.Match whose players have a copy of parts of its state. Nakama ignores
// the method.
type SharingMatch interface {
	// MatchShare says who sees what after each tick. It must not change the state.
	MatchShare(state any, share Share)
}

// RoundingMatch is a SharingMatch whose numbers are rounded, which makes patches smaller.
type RoundingMatch interface {
	// MatchShareDecimals returns the number of decimals, from 0 to 9.
	MatchShareDecimals() int
}

// ShareRateMatch is a SharingMatch that shares less often than it ticks.
type ShareRateMatch interface {
	// MatchShareRate returns how many times a second the state is shared.
	MatchShareRate() int
}

var _ authoritative.RateSharer = (*handler)(nil)

func shareRate(m runtime.Match) (int, error) {
	var n nk.Value
	if r, is := m.(ShareRateMatch); is {
		n = nk.Value{Kind: nk.KindNumber, Number: float64(r.MatchShareRate())}
	}
	return script.ShareRate("the result of MatchShareRate", n)
}

func (h *handler) ShareRate() int { return h.shareRate }

func shareDecimals(m runtime.Match) (int, error) {
	var n nk.Value
	if r, is := m.(RoundingMatch); is {
		n = nk.Value{Kind: nk.KindNumber, Number: float64(r.MatchShareDecimals())}
	}
	return script.ShareDecimals("the result of MatchShareDecimals", n)
}

func (h *handler) Shares() (int, bool) { return h.decimals, h.shares }

func (h *handler) Share(p *share.Parts) error {
	s := &sharer{parts: p}
	err := guard(func() error {
		h.match.(SharingMatch).MatchShare(h.state, s)
		return p.Err()
	})
	if s.parts = nil; err != nil {
		return h.failure("MatchShare", err)
	}
	return nil
}

// sharer implements Share. It can ignore errors, because the parts keep the first one.
type sharer struct{ parts *share.Parts }

func (s *sharer) All(name string, v any) { _ = s.during().All(name, reader(v)) }

func (s *sharer) To(users []string, name string, v any) {
	_ = s.during().To(users, name, reader(v))
}

func (s *sharer) during() *share.Parts {
	if s.parts == nil {
		panic("parts can be shared only inside MatchShare")
	}
	return s.parts
}
