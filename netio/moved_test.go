package netio

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
)

// A player added to a stream by a backend receives its pushes until removed.
func TestServerMovesAPlayer(t *testing.T) {
	s := serve(t, nil)
	player, studio, lobby := s.login(), s.loginServer(), roomKey("lobby")
	studio.done(studio.send(session.KindJoin, 0,
		unnumbered(&session.JoinRequest{User: player.welcome.User, Key: lobby})))
	player.push(presence.KindEntered)
	studio.done(studio.say(lobby, "welcome"))
	player.hears(lobby, "welcome")
	studio.done(studio.send(session.KindLeave, 0,
		unnumbered(&session.LeaveRequest{User: player.welcome.User, Key: lobby})))
	s.shards.wait() // the reply may overtake the push that tells the player's gateway
	studio.done(studio.say(lobby, "he is gone"))
	player.hearsNothing()
}

// If the push about a session joining or leaving a stream is lost, Recheck corrects the connection's subscriptions. The
// user's slot may be local or remote.
func TestRecheckFollowsASession(t *testing.T) {
	for _, remote := range []bool{false, true} {
		s := serve(t, nil)
		if remote {
			s.shards.serveBoundElsewhere()
		}
		player, studio, lobby, old := s.login(), s.loginServer(), roomKey("lobby"), roomKey("old")
		player.track(old)
		for kind, key := range map[grid.Kind]string{session.KindJoin: lobby, session.KindLeave: old} {
			b := pack.AppendArray(nil, 3)
			if kind == session.KindJoin {
				b = pack.AppendArray(nil, 5)
			}
			b = pack.AppendBytes(pack.AppendNil(pack.AppendBytes(b, player.welcome.User[:])), []byte(key))
			if kind == session.KindJoin {
				b = pack.AppendUint(pack.AppendString(b, ""), session.StreamsMax)
			}
			s.shards.silently(t, kind, b)
		}
		s.Recheck(grid.EverySlot())
		s.until("the player is on the other stream", func() bool {
			studio.done(studio.say(lobby, "here"))
			player.reply(player.send(session.KindList, 0, pack.AppendArray(nil, 0)))
			for _, f := range player.pushed {
				if f.Kind == kindSaid {
					return true
				}
			}
			return false
		})
		player.pushed = nil
		studio.done(studio.say(old, "there"))
		player.hearsNothing()
	}
}

// If the push that reports a kick from a group is lost, Recheck notifies the client. Otherwise the client would wait on
// the group's stream forever.
func TestRecheckReportsAMissedKick(t *testing.T) {
	s := serve(t, nil)
	player, group := s.login(), grid.ID{7}
	user, key := player.welcome.User, grid.AppendKey(nil, grid.StreamGroup, group[:])
	studio := s.loginServer()
	studio.done(studio.send(session.KindJoin, 0, unnumbered(&session.JoinRequest{User: user, Key: string(key)})))
	player.push(presence.KindEntered)
	s.shards.silently(t, session.KindLeave, session.LeaveCommand(user, 0, string(key)))
	s.Recheck(grid.EverySlot())
	in := pack.NewCursor(player.push(session.KindRefused))
	if r, err := session.DecodeRefused(&in); err != nil || r.Key != string(key) {
		t.Errorf("%+v, %v", r, err)
	}
}
