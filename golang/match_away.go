package golang

import (
	"database/sql"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/authoritative"
)

// AwayMatch is a runtime.Match that learns when players lose their connections. Nakama ignores the
// method.
type AwayMatch interface {
	MatchAway(ctx Context, log Logger, db *sql.DB, nk Nakama, d runtime.MatchDispatcher,
		tick int64, state any, presences []runtime.Presence) any
}

// BackMatch is a runtime.Match that learns when players are back. Nakama ignores the method.
type BackMatch interface {
	MatchBack(ctx Context, log Logger, db *sql.DB, nk Nakama, d runtime.MatchDispatcher,
		tick int64, state any, presences []runtime.Presence) any
}

var _ authoritative.AwayHandler = (*handler)(nil)

func (h *handler) HandlesAway() bool {
	_, is := h.match.(AwayMatch)
	return is
}

func (h *handler) Away(tick int64, who []authoritative.Player, away bool) error {
	if x, is := h.match.(AwayMatch); is && away {
		return h.enter("MatchAway", func(m *Module) any {
			return x.MatchAway(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state,
				h.joined(who))
		})
	}
	if x, is := h.match.(BackMatch); is && !away {
		return h.enter("MatchBack", func(m *Module) any {
			return x.MatchBack(h.ctx, h.log, m.db, m.nk, &h.dispatcher, tick, h.state,
				h.joined(who))
		})
	}
	return nil
}
