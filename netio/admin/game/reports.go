package game

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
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
	// Shorten allows replacing a ban or mute that lasts longer. Otherwise that one stays.
	Shorten bool `json:"shorten,omitempty" audit:"detail"`
}

// Decision is the result of a ResolveRequest.
type Decision struct {
	Username string `json:"username"` // the player's name afterwards
	Text     string `json:"text"`     // such as "Banned"
}

func resolveReports(c *route.Call, q *ResolveRequest) (done Decision, _ error) {
	s, reports := services(c), report.CloseRequest{User: grid.ID(q.User), Last: q.Last}
	x, err := affected(c, q.User)
	if err = cmp.Or(q.check(c), err); q.Action == "dismiss" && fault.CodeOf(err) == fault.NotFound {
		// A report can arrive while its player is being deleted.
		return Decision{Text: "Dismissed"}, report.Decide(c, s, reports, nil, nil)
	} else if err != nil {
		return done, err
	}
	n := note.Note{Created: s.Clock.Micros(), Author: c.Actor.String()}
	c.Calls.Random(n.ID[:])
	sanction, text := q.sanction(n.ID)
	var commands []account.Command
	if q.Action != "dismiss" {
		commands, err = sanction.Prepare(c, s)
	}
	if errors.Is(err, account.ErrLonger) {
		commands, text = nil, "Kept the longer "+q.Action
		c.Detail("kept_longer", true)
	} else if err != nil {
		return done, err
	}
	n.Text = fmt.Sprintf("%s after report %d: %s", text, q.Last, q.Reason)
	if err := report.Decide(c, s, reports, &n, commands); err != nil {
		return done, err
	}
	if sanction.Await(c, s); q.Action == "rename" && renameOnBoards(c, x.User) != nil {
		text += ", but scores may still show an older name"
	}
	return Decision{cmp.Or(sanction.Username, x.Username), text}, nil
}

func (q *ResolveRequest) check(c *route.Call) error {
	switch {
	case !slices.Contains([]string{"mute", "ban", "rename", "dismiss"}, q.Action):
		return invalid("action must be mute, ban, rename or dismiss")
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

// sanction returns the decision's sanction, and describes it.
func (q *ResolveRequest) sanction(random grid.ID) (s account.Sanction, text string) {
	until := time.Now().Add(time.Duration(q.Seconds) * time.Second).UTC()
	// The staff's own words stay in the note. They may name the reporter, and a player's export has
	// the reason of a ban.
	s = account.Sanction{User: grid.ID(q.User), Reason: "reported by players", Shorten: q.Shorten}
	switch text = "Banned"; {
	case q.Action == "dismiss":
		text = "Dismissed"
	case q.Action == "rename":
		text = "Renamed"
		s.Username = cmp.Or(strings.TrimSpace(q.Username), account.LettersOf(random))
	case q.Action == "mute":
		s.MuteSeconds, text = int64(q.Seconds), "Muted until "+until.Format(time.RFC3339)
	case q.Seconds > 0:
		s.BanUntil, text = until.UnixMicro(), "Banned until "+until.Format(time.RFC3339)
	}
	return s, text
}

// redactEvidence removes from reports the chats that the caller may not read.
func redactEvidence(c *route.Call, reply any) {
	list, _ := reply.(report.ListReply)
	for i, r := range list.Reports {
		kind, _, _ := strings.Cut(r.Channel, ":")
		if !c.Actor.Sees(route.SocialRead) || kind != "room" && !c.Actor.Has(route.PrivateRead) {
			list.Reports[i].Channel, list.Reports[i].Messages = kind, nil
		}
	}
}
