package game

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for a player's live sessions.
var (
	ListSessions = route.New(route.Spec{Name: "session.list", Pattern: "GET /admin/sessions",
		Doc: "List a player's live sessions", Scope: route.PlayersRead}, listSessions)
	EndSession = route.New(route.Spec{Name: "session.end", Pattern: "POST /admin/sessions/end",
		Doc: "Disconnect a session", Scope: route.PlayersWrite, Changes: true}, endSession)
	LogOutPlayer = route.New(route.Spec{Name: "player.logout",
		Pattern: "POST /admin/players/logout", Doc: "Revoke a player's tokens and end all sessions",
		Scope: route.PlayersWrite, Changes: true}, logOutPlayer)

	sessionRoutes = route.List(ListSessions, EndSession, LogOutPlayer)
)

// PlayerSession is a player's realtime connection.
type PlayerSession struct {
	ID        uint64    `json:"id,string"`
	Opened    time.Time `json:"opened"`
	Connected bool      `json:"connected"` // false while the client can still resume the session
	Streams   []string  `json:"streams"`   // the rooms, matches and parties that it has joined
}

// PlayerSessionList is a page of sessions, oldest first.
type PlayerSessionList struct {
	Sessions []PlayerSession `json:"sessions"`
	Cursor   string          `json:"cursor,omitempty"`
}

func listSessions(c *route.Call, q *PlayerPageRequest) (list PlayerSessionList, _ error) {
	after, err := strconv.ParseUint(cmp.Or(q.Cursor, "0"), 10, 64)
	if err != nil {
		return list, grid.ErrCursor
	}
	page, err := route.Do(c, session.List,
		&session.ListRequest{User: grid.ID(q.User), After: grid.SessionID(after)})
	for _, s := range page.Sessions[:min(len(page.Sessions), q.Limit)] {
		s.Keys = slices.DeleteFunc(s.Keys, func(key string) bool {
			kind, scope := grid.StreamKind(key[0]), route.SocialRead
			if kind == grid.StreamMatch || kind == grid.StreamParty {
				scope = route.MatchesRead
			}
			return !c.Actor.Sees(scope) ||
				kind == grid.StreamDirect && !c.Actor.Has(route.PrivateRead)
		})
		streams := convert(s.Keys, func(key string) string { return grid.StreamText([]byte(key)) })
		list.Sessions = append(list.Sessions,
			PlayerSession{uint64(s.ID), timeOf(s.Opened), s.Attached, streams})
	}
	if n := len(page.Sessions); n > q.Limit || n == session.ListMax {
		list.Cursor = strconv.FormatUint(list.Sessions[len(list.Sessions)-1].ID, 10)
	}
	return list, err
}

// EndSessionRequest names a player's session.
type EndSessionRequest struct {
	User    route.ID `json:"user_id" audit:"target"`
	Session string   `json:"session_id" audit:"detail"` // also as a script or an SDK shows it
}

func endSession(c *route.Call, q *EndSessionRequest) (route.Empty, error) {
	id, _ := strconv.ParseUint(q.Session, 10, 64)
	if uuid, err := grid.ParseID(alias.SessionText(q.Session)); err == nil {
		id = uint64(alias.Session(uuid))
	}
	if id == 0 {
		return route.Empty{}, invalid("session_id must be the id of a session")
	}
	return changePlayer(c, q.User, session.End,
		&session.EndRequest{User: grid.ID(q.User), Session: grid.SessionID(id)})
}

func logOutPlayer(c *route.Call, q *PlayerRequest) (route.Empty, error) {
	id := grid.ID(q.User)
	done, err := changePlayer(c, q.User, account.LogoutAll, &account.LogoutRequest{User: id})
	for more := true; more && err == nil; {
		var page session.ListReply
		if page, err = route.Do(c, session.List, &session.ListRequest{User: id}); err != nil {
			break
		}
		more = len(page.Sessions) == session.ListMax
		err = call.Each(len(page.Sessions), func(i int) error {
			_, err := route.Do(c, session.End,
				&session.EndRequest{User: id, Session: page.Sessions[i].ID})
			return err
		})
	}
	return done, err
}
