package gamesql

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
)

// replacements maps Nakama's tables to the functions that provide their data.
var replacements = map[string]string{
	"users":              "users_search (usersSearch in JavaScript) or users_get_id",
	"groups":             "groups_list (groupsList in JavaScript), groups_get_id or group_update",
	"user_device":        "account_get_id (accountGetId in JavaScript) or authenticate_device",
	"user_edge":          "friends_list (friendsList in JavaScript)",
	"user_tombstone":     "users_get_id (usersGetId in JavaScript), which omits deleted users",
	"group_edge":         "group_users_list (groupUsersList in JavaScript) or user_groups_list",
	"storage":            "storage_list (storageList in JavaScript) or storage_index_list",
	"message":            "channel_messages_list (channelMessagesList in JavaScript)",
	"notification":       "notifications_list (notificationsList in JavaScript)",
	"leaderboard":        "leaderboard_list (leaderboardList in JavaScript) or tournament_list",
	"leaderboard_record": "leaderboard_records_list (leaderboardRecordsList in JavaScript)",
	"wallet_ledger":      "wallet_ledger_list (walletLedgerList in JavaScript)",
	"purchase":           "purchases_list (purchasesList in JavaScript)",
	"subscription":       "subscriptions_list (subscriptionsList in JavaScript)",
}

// NakamaTables returns the names of the tables in which Nakama keeps players' data.
func NakamaTables() []string { return slices.Collect(maps.Keys(replacements)) }

// NakamaTableError returns the error for a statement that uses one of NakamaTables.
func NakamaTableError(table string) error {
	return fault.New(fault.FailedPrecondition, "Throng does not keep Nakama's table %s: use %s. "+
		"If script_sql_url names a copy from 'throng export nakama', you can read it but not "+
		"write it. A table of your own needs another name, or a schema as in game.%[1]s",
		table, replacements[table])
}

// copyMark is the SQL comment by which a module says that a query is for an exported copy.
const copyMark = "/* copy */"

var statementStart = regexp.MustCompile(`(?i)^[\s(]*(select|insert|update|delete|with)\s`)

// CheckLiteral returns a warning if a string in a module is a statement on one of NakamaTables, or
// else "".
func CheckLiteral(text string) string {
	if statementStart.MatchString(text) && !strings.Contains(text, copyMark) {
		if err := CheckTables(text); err != nil {
			return fault.Of(err).Message + ". Add " + copyMark + " to a query on the copy"
		}
	}
	return ""
}

// depthMax is the deepest nesting of parentheses that CheckTables examines.
const depthMax = 200

// scope is what CheckTables knows about one level of parentheses.
type scope struct {
	query bool // FROM introduces tables here, unlike in EXTRACT(year FROM column)
	list  bool // a comma is followed by another table
}

// CheckTables returns an error if the SQL names one of NakamaTables as a table, either without a
// schema or in the schema public. It helps with porting a game, and is not an access control.
func CheckTables(sql string) error {
	scopes, defined := []scope{{}}, map[string]bool{}
	previous, isTable := "", false // isTable: a table's name may come next
	for token, rest := nextToken(sql); token != ""; token, rest = nextToken(rest) {
		if name := strings.Trim(token, `"`); replacements[name] != "" {
			switch following, _ := nextToken(rest); {
			case definesQuery(rest) && !isTable:
				defined[name] = true
			case following == "(" && (previous == "from" || previous == "join"): // a function
			case isTable && following != "." && (!defined[name] || previous == "."):
				return NakamaTableError(name)
			}
		}
		switch {
		case token == "(" && len(scopes) == depthMax:
			return nil
		case token == "(":
			isTable = isTable && previous != "using" // JOIN … USING (column)
			scopes = append(scopes, scope{})
		case token == ")":
			scopes, isTable = scopes[:max(1, len(scopes)-1)], false
		default:
			isTable = scopes[len(scopes)-1].advance(previous, token, isTable)
		}
		previous = token
	}
	return nil
}

// advance reads a token and reports whether a table's name may follow it. The isTable argument is
// the result for the previous token.
func (s *scope) advance(previous, token string, isTable bool) bool {
	switch token {
	case "select", "delete", "update", "merge":
		s.query, s.list = true, false
		return token == "update"
	case "from", "using":
		isTable = s.query && previous != "distinct"
		s.list = s.list || isTable
		return isTable
	case "join", "into", "table", "truncate", "references", "copy":
		return true
	case "only", "if", "not", "exists", "public", `"public"`, ".":
		return isTable
	case ",":
		return s.list
	case "where", "group", "order", "window", "returning", "set", "for", "[":
		s.list = false
	case ";":
		*s = scope{}
	}
	return false
}

// definesQuery reports whether the text after a name makes it the name of a WITH query.
func definesQuery(rest string) bool {
	token, rest := nextToken(rest)
	if token == "(" { // skip the column names
		if end := strings.IndexAny(rest, "()"); end >= 0 {
			token, rest = nextToken(rest[end+1:])
		}
	}
	following, _ := nextToken(rest)
	return token == "as" && (following == "(" || following == "materialized" || following == "not")
}
