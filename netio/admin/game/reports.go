package game

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ResolveReports acts on a reported player and closes the reports. The routes that list reports are
// derived from their operations.
var (
	ResolveReports = route.New(route.Spec{Name: "report.resolve",
		Pattern: "POST /admin/report/resolve", Doc: "Act on a player's reports, and close them",
		Scope: route.ReportsWrite, Changes: true}, resolveReports)

	reportRoutes = route.List(ResolveReports)
)

// ResolveRequest decides the open reports about a player.
type ResolveRequest struct {
	User route.ID `json:"user_id" audit:"target"`
	// Last is the number of the last report that was read. Later ones stay open.
	Last   uint64 `json:"last,string" audit:"detail"`
	Action string `json:"action" audit:"detail"` // "mute", "ban", "rename" or "dismiss"
	Reason string `json:"reason" audit:"detail"`
	// Seconds is the length of a mute or a ban. A ban without it is permanent.
	Seconds int `json:"seconds,omitempty" audit:"detail"`
	// Username is the new name for "rename", which also clears the display name. It defaults to
	// random letters.
	Username string `json:"username,omitempty" audit:"detail"`
}

// Decision is the result of a ResolveRequest.
type Decision struct {
	Username string `json:"username"` // the player's name afterwards
	Text     string `json:"text"`     // such as "Banned"
}

// resolveReports closes the reports last, so that they stay in the queue if a step fails.
func resolveReports(c *route.Call, q *ResolveRequest) (done Decision, _ error) {
	x, err := affected(c, q.User)
	if err = cmp.Or(err, q.check(c)); err != nil {
		return done, err
	}
	newest, err := route.Do(c, report.List, &report.ListRequest{User: x.User, Limit: 1})
	if err != nil {
		return done, err
	} else if len(newest.Reports) == 0 || newest.Reports[0].Number < q.Last {
		return done, fault.New(fault.NotFound, "there is no report %d about this player", q.Last)
	} else if q.Last <= newest.Closed { // or two moderators would overrule each other unawares
		return done, fault.New(fault.FailedPrecondition,
			"report %d is already closed: the player's notes show the decision", q.Last)
	}
	id := grid.ClientID(x.User, fmt.Appendf(nil, "%d %s %s", q.Last, q.Action, q.Reason))
	done.Text, err = q.act(c, x, id)
	if done.Username = x.Username; err == nil {
		_, err = route.Do(c, note.Add, &note.AddRequest{User: x.User, ID: id,
			Author: c.Actor.String(),
			Text:   fmt.Sprintf("%s after report %d: %s", done.Text, q.Last, q.Reason)})
	}
	if err == nil {
		_, err = route.Do(c, report.Close, &report.CloseRequest{User: x.User, Last: q.Last})
	}
	return done, err
}

func (q *ResolveRequest) check(c *route.Call) error {
	switch {
	case q.Last == 0:
		return invalid("last must be the number of a report")
	case q.Seconds < 0 || q.Seconds == 0 && q.Action == "mute":
		return invalid("seconds must be above 0")
	case q.Seconds > account.BanYearsMax*365*24*60*60:
		return invalid("a mute or ban lasts at most %d years", account.BanYearsMax)
	case q.Action != "dismiss":
		return cmp.Or(c.Require(route.PlayersWrite), grid.CheckText("reason", q.Reason))
	}
	return grid.CheckText("reason", q.Reason)
}

// act carries out a decision and describes it. It updates x.Username.
func (q *ResolveRequest) act(c *route.Call, x *account.Account, id grid.ID) (_ string, err error) {
	until := time.Now().Add(time.Duration(q.Seconds) * time.Second).UTC()
	// The staff's own words stay in the note. They may name the reporter, and a player's export has
	// the reason of a ban.
	reason := "reported by players"
	switch q.Action {
	case "dismiss":
		return "Dismissed", nil
	case "mute":
		_, err = route.Do(c, account.Mute,
			&account.MuteRequest{User: x.User, Seconds: int64(q.Seconds), Reason: reason})
		return "Muted until " + until.Format(time.RFC3339), err
	case "ban":
		ban, text := account.BanRequest{User: x.User, Banned: true, Reason: reason}, "Banned"
		if q.Seconds > 0 {
			ban.Until, text = until.UnixMicro(), "Banned until "+until.Format(time.RFC3339)
		}
		_, err = route.Do(c, account.Ban, &ban)
		return text, err
	case "rename":
		x.Username = cmp.Or(strings.TrimSpace(q.Username), account.LettersOf(id))
		_, err = route.Do(c, account.Rename, &account.RenameRequest{User: x.User, Name: x.Username})
		if err == nil {
			_, err = route.Do(c, account.DisplayName, &account.RenameRequest{User: x.User})
		}
		if err == nil {
			err = renameOnBoards(c, x.User)
		}
		return "Renamed", err
	}
	return "", invalid("action must be mute, ban, rename or dismiss")
}
