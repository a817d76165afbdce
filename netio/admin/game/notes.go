package game

import (
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes that tell staff what their colleagues know about a player. Those that list and remove
// notes are derived from their operations.
var (
	AddNote = route.New(route.Spec{Name: "note.add", Pattern: "POST /admin/note/add",
		Doc: "Add a note to a player", Scope: route.NotesWrite, Changes: true}, addNote)
	PlayerHistory = route.New(route.Spec{Name: "player.history",
		Pattern: "GET /admin/players/history", Doc: "List what staff have done to a player",
		Scope: route.NotesRead}, playerHistory)
	DeletedPlayers = route.New(route.Spec{Name: "player.deleted",
		Pattern: "GET /admin/players/deleted", Doc: "List the players that staff have deleted",
		Scope: route.NotesRead}, deletedPlayers)

	noteRoutes = route.List(AddNote, PlayerHistory, DeletedPlayers)
)

// NoteRequest adds a note in the caller's name.
type NoteRequest struct {
	User route.ID `json:"user_id" audit:"target"`
	Text string   `json:"text"`
	// RequestID is any unique text. A retry with the same id adds no second note.
	RequestID string `json:"request_id"`
}

func addNote(c *route.Call, q *NoteRequest) (route.Empty, error) {
	user := grid.ID(q.User)
	return changePlayer(c, q.User, note.Add, &note.AddRequest{User: user, Text: q.Text,
		Author: c.Actor.String(), ID: grid.ClientID(user, []byte(q.RequestID))})
}

// StaffAction is an entry of the audit log, without the actor's network address. Target and
// Details are empty unless the caller may read the data that the action concerns.
type StaffAction struct {
	Time    time.Time `json:"time"`
	Actor   string    `json:"actor"`
	Action  string    `json:"action"`
	Target  string    `json:"target"`
	Details string    `json:"details"`
	// Result is "ok", "unchanged" if there was nothing to do, "failed" or "unknown".
	Result string `json:"result"`
}

// StaffActions is a page of actions, newest first. A short page need not be the last.
type StaffActions struct {
	Actions []StaffAction `json:"actions"`
	Cursor  string        `json:"cursor,omitempty"`
}

func playerHistory(c *route.Call, q *PlayerPageRequest) (StaffActions, error) {
	return staffActions(c, audit.Query{Text: q.User.String()}, q.Page,
		func(e *audit.Entry) bool {
			if e.Result == audit.Refused || !slices.Contains(e.IDs(), grid.ID(q.User)) {
				return false
			} else if !mayRead(c, e) {
				e.Target, e.Details = "", ""
			}
			// A reset would confirm that an address is the player's.
			return !strings.HasPrefix(e.Action, "console.") &&
				(e.Action != "recovery.send_reset" || c.Actor.Has(route.PrivateRead))
		})
}

// readScopes holds the scope that reads the data of an action, by the first word of its name.
var readScopes = map[string]route.Scope{
	"player": route.PlayersRead, "message": route.SocialRead, "score": route.BoardsRead,
	"tournament": route.BoardsRead, "explorer": route.FunctionsCall,
	"unsettled": route.ModulesRead,
}

// mayRead reports whether the caller could read the data in an entry through other routes.
func mayRead(c *route.Call, e *audit.Entry) bool {
	area, _, _ := strings.Cut(e.Action, ".")
	if e.Action == RemoveMessages.Name {
		area = "message"
	}
	i := slices.IndexFunc(c.Ops,
		func(o grid.Op) bool { return strings.HasPrefix(o.Name, area+".") })
	scope, listed := readScopes[area]
	if !listed && i >= 0 && area != "bundle" { // a bundle has data of several scopes
		data, _, _ := strings.Cut(c.Ops[i].Scope, ".")
		scope = route.Scope(data + ".read")
	}
	private := area == "chat" || area == "message" && !strings.HasPrefix(e.Target, "room:")
	return c.Actor.Has(route.AuditRead) ||
		c.Actor.Has(scope) && (!private || c.Actor.Has(route.PrivateRead))
}

// DeletedPlayersRequest selects deletions by words such as a user id or a part of a username.
type DeletedPlayersRequest struct {
	Query string `json:"q,omitempty"`
	route.Page
}

func deletedPlayers(c *route.Call, q *DeletedPlayersRequest) (StaffActions, error) {
	query := audit.Query{Text: q.Query, Action: DeletePlayer.Name, Result: audit.OK}
	return staffActions(c, query, q.Page, func(e *audit.Entry) bool {
		e.Address = "" // or a search would reveal it
		return query.Matches(e)
	})
}

// staffActions lists the entries that show accepts. That function can also redact them.
func staffActions(
	c *route.Call, q audit.Query, p route.Page, show func(*audit.Entry) bool,
) (list StaffActions, err error) {
	if c.NotReady != nil {
		return list, c.NotReady
	}
	var found []audit.Entry
	q.Before, q.Limit = p.Cursor, p.Limit
	found, list.Cursor, err = audit.Search(c, c.Calls, q)
	for _, e := range found {
		unchanged := strings.HasPrefix(e.Details, route.NoChange)
		if show(&e) {
			if unchanged {
				e.Result = "unchanged"
			}
			list.Actions = append(list.Actions,
				StaffAction{e.Time, e.Actor, e.Action, e.Target, e.Details, e.Result})
		}
	}
	return list, err
}
