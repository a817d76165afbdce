package decision

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/route"
)

// reach says which of an owner's data an action changes.
type reach int

const (
	namedObjects reach = iota + 1 // those in the target
	collections                   // some objects of the collections in the target
	someObjects
	allObjects
	namedScore
	someScores
	wholeBoard
	everything
)

type action struct {
	reach  reach
	effect Effect
}

// actions lists the routes, the operations of /admin/call and the API explorer's endpoints that
// change objects or scores. Entries of earlier releases have these names too.
var actions = map[string]action{
	"storage.write":  {namedObjects, Changed},
	"storage.delete": {namedObjects, Removed},
	"storage.import": {collections, Possible},
	"bundle.write":   {someObjects, Possible},
	"player.import":  {allObjects, Changed},
	// An import may have brought back a part of the data since.
	"player.delete":  {everything, Changed},
	"account.delete": {everything, Changed},
	"DeleteAccount":  {everything, Changed},

	"score.set":         {namedScore, Scored},
	"score.remove":      {namedScore, Removed},
	"board.write":       {namedScore, Changed},
	"board.submit":      {namedScore, Changed},
	"board.remove":      {namedScore, Removed},
	"tournament.write":  {namedScore, Changed},
	"tournament.remove": {namedScore, Removed},
	"board.delete":      {wholeBoard, Removed},

	"board.submit_record": {namedScore, Changed},
	"tournament.submit":   {namedScore, Changed},

	"WriteStorageObjects":     {someObjects, Possible},
	"DeleteStorageObjects":    {someObjects, Possible},
	"WriteLeaderboardRecord":  {someScores, Possible},
	"DeleteLeaderboardRecord": {someScores, Possible},
	"WriteTournamentRecord":   {someScores, Possible},
	"DeleteTournamentRecord":  {someScores, Possible},
}

func actionOf(e *audit.Entry) action {
	if e.Action == "explorer.call" {
		endpoint, _, _ := strings.Cut(e.Target, "/")
		return actions[endpoint]
	}
	return actions[e.Action]
}

// IsDecision reports whether an entry's action may have changed objects or scores.
func IsDecision(e *audit.Entry) bool {
	reach := actionOf(e).reach
	if reach == 0 || e.Result == audit.Refused || strings.HasPrefix(e.Details, route.NoChange) {
		return false
	}
	// A player's deletion or import can fail halfway. An import counts its changes.
	hasChanges := cmp.Or(detail(e, "changes"), "0") != "0"
	return e.Result != audit.Failed || reach == everything || hasChanges
}

const ellipsis = "…"

func isTruncated(e *audit.Entry) bool { return strings.HasSuffix(e.Target, ellipsis) }

// isTarget reports whether the entry's target is the given one, or what fits of it.
func isTarget(e *audit.Entry, target string) bool {
	start, truncated := strings.CutSuffix(e.Target, ellipsis)
	return e.Target == target || truncated && strings.HasPrefix(target, start)
}

func effectOnObject(e *audit.Entry, id storage.ObjectID) Effect {
	a := actionOf(e)
	switch a.reach {
	case someObjects, allObjects, everything:
		return a.effect
	case collections:
		if isTruncated(e) || strings.Contains(" "+e.Target+" ", " "+id.Collection+" ") {
			return a.effect
		}
	case namedObjects:
		// A route's target starts with the owner. An operation's has the owner after each name.
		owner, name := id.Owner.String(), id.Collection+"/"+id.Key
		switch {
		case e.Target == owner+"/"+name, strings.Contains("/"+e.Target, "/"+name+"/"+owner):
			return a.effect
		case isTarget(e, owner+"/"+name), isTruncated(e) && !strings.HasPrefix(e.Target, owner):
			return Possible
		}
	}
	return None
}

func effectOnScore(e *audit.Entry, board string, owner grid.ID) Effect {
	a := actionOf(e)
	switch {
	case a.reach == someScores, a.reach == everything,
		a.reach == wholeBoard && isTarget(e, board),
		a.reach == namedScore && isTarget(e, board+"/"+owner.String()):
		return a.effect
	}
	return None
}

func concernsAllPeriods(e *audit.Entry) bool {
	reach := actionOf(e).reach
	return reach == wholeBoard || reach == everything
}

func decisionOf(e *audit.Entry, effect Effect) Decision {
	d := Decision{Effect: effect, Time: e.Time, Action: e.Action}
	if effect == Scored {
		subscore := cmp.Or(detail(e, "subscore"), detail(e, "old_subscore"), "0")
		var badScore, badSubscore error
		d.Score, badScore = strconv.ParseInt(detail(e, "score"), 10, 64)
		d.Subscore, badSubscore = strconv.ParseInt(subscore, 10, 64)
		if badScore != nil || badSubscore != nil {
			d.Effect = Changed
		}
	}
	if d.HasState() && e.Result != audit.OK {
		d.Effect = Possible
	}
	return d
}

// detail returns the last value of a detail that has no spaces, or "". Text that a player has
// chosen, such as a username, can imitate a detail, but only inside quotes.
func detail(e *audit.Entry, name string) (value string) {
	for rest := e.Details; rest != ""; {
		var key, text string
		key, rest, _ = strings.Cut(strings.TrimLeft(rest, " "), "=")
		if quoted, err := strconv.QuotedPrefix(rest); err == nil && rest[0] == '"' {
			rest = rest[len(quoted):]
			continue
		}
		text, rest, _ = strings.Cut(rest, " ")
		if key == name {
			value = text
		}
	}
	return value
}
