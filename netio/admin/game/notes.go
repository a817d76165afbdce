package game

import (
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

// StaffAction is an entry of the audit log, without the actor's network address.
type StaffAction struct {
	Time    time.Time `json:"time"`
	Actor   string    `json:"actor"`
	Action  string    `json:"action"`
	Target  string    `json:"target"`
	Details string    `json:"details"`
}

// StaffActions is a page of actions, newest first. A short page need not be the last.
type StaffActions struct {
	Actions []StaffAction `json:"actions"`
	Cursor  string        `json:"cursor,omitempty"`
}

func playerHistory(c *route.Call, q *PlayerPageRequest) (StaffActions, error) {
	return staffActions(c, audit.Query{Text: q.User.String()}, q.Page)
}

// DeletedPlayersRequest selects deletions by words such as a user id or a part of a username.
type DeletedPlayersRequest struct {
	Query string `json:"q,omitempty"`
	route.Page
}

func deletedPlayers(c *route.Call, q *DeletedPlayersRequest) (StaffActions, error) {
	return staffActions(c, audit.Query{Text: q.Query, Action: DeletePlayer.Name}, q.Page)
}

func staffActions(c *route.Call, q audit.Query, p route.Page) (list StaffActions, err error) {
	if err := c.CheckStaffStore(); err != nil {
		return list, err
	}
	var found []audit.Entry
	q.Result, q.Before, q.Limit = audit.OK, p.Cursor, p.Limit
	found, list.Cursor, err = audit.Search(c, c.Calls, q)
	for _, e := range found {
		if !strings.HasPrefix(e.Action, "console.") { // only names a page that shows the player
			list.Actions = append(list.Actions,
				StaffAction{e.Time, e.Actor, e.Action, e.Target, e.Details})
		}
	}
	return list, err
}
