package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// settlePresences waits until the rooms' presences, the users' slots and the players agree on all sessions.
func (w *world) settlePresences() {
	var problem string
	for until := time.Now().Add(4 * grace); time.Now().Before(until) && w.failed() == nil; {
		if problem = w.ghosts(); problem == "" {
			return
		}
		time.Sleep(200 * time.Millisecond)
	}
	w.failIf(w.failed() == nil, "%s", problem)
}

// ghosts describes an inconsistency between presences and sessions, or returns "".
func (w *world) ghosts() string {
	want := make(map[string][]grid.SessionID)
	for _, p := range w.players {
		p.listen() // a command that came late may have ended the session
		sessions, ok := p.sessions()
		if !ok {
			return "a user's sessions cannot be read"
		}
		mine := grid.SessionID(0)
		if p.connected() {
			mine = p.at.Session
		}
		for _, s := range sessions {
			if s.ID != mine || !s.Attached {
				return fmt.Sprintf("%v has the session %v, attached: %v; its player has %v", p.user, s.ID,
					s.Attached, mine)
			}
			for _, k := range s.Keys {
				if !p.may(k) {
					return fmt.Sprintf("%v is in %x, and may not be there", p.user, k)
				}
				if !p.hides(k) || !isModelled(k) {
					want[k] = append(want[k], s.ID)
				}
			}
			for k, on := range p.on {
				if isModelled(k) && on != slices.Contains(s.Keys, k) {
					return fmt.Sprintf("session %v of %v is on %q; its player knows %v", s.ID, p.user, s.Keys, p.on)
				}
			}
		}
		if mine != 0 && len(sessions) == 0 {
			return fmt.Sprintf("session %v of %v is gone", mine, p.user)
		}
	}
	for n := range rooms {
		got, ok := w.players[0].present(roomKey(n))
		if !ok {
			return "a room's presences cannot be read"
		}
		slices.Sort(want[roomKey(n)])
		if !slices.Equal(got, want[roomKey(n)]) {
			return fmt.Sprintf("present in room %d are the sessions %v; on it are %v", n, got, want[roomKey(n)])
		}
		if count, ok := w.players[0].rooms[n].present(grid.Linearizable); !ok || count != len(got) {
			return fmt.Sprintf("present in room %d are the sessions %v, and counted are %d", n, got, count)
		}
	}
	if stray := w.hostedStrays(want); stray != "" {
		return stray
	}
	return w.strays(want)
}

// sessions reads the user's sessions.
func (p *player) sessions() ([]session.Session, bool) {
	reply, ok := p.read(grid.Linearizable, session.KindList, &session.ListRequest{})
	if !ok {
		return nil, false
	}
	in := pack.NewCursor(reply)
	list, err := session.DecodeListReply(&in)
	p.w.failIf(err != nil, "decode a list of sessions: %v", err)
	return list.Sessions, true
}

// present returns the sessions on a stream.
func (p *player) present(key string) ([]grid.SessionID, bool) {
	r := presence.ListRequest{Key: []byte(key), Limit: presence.PageMembersMax}
	reply, ok := p.read(grid.Linearizable, presence.KindList, &r)
	if !ok {
		return nil, false
	}
	in := pack.NewCursor(reply)
	list, err := presence.DecodeListReply(&in)
	p.w.failIf(err != nil, "decode a list of presences: %v", err)
	var all []grid.SessionID
	for _, m := range list.Members {
		all = append(all, m.Session)
	}
	return all, true
}
