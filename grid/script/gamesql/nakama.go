package gamesql

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/grid/nakama"
)

// replacements maps Nakama's tables to the functions that replace SELECT, INSERT, UPDATE and
// DELETE. Those for INSERT also apply if an entry is empty.
var replacements = map[string][4]string{
	"users": {"users_search users_get_id", "authenticate_custom",
		"account_update_id account_metadata_merge wallet_update", "account_delete_id"},
	"groups":         {"groups_list groups_get_id", "group_create", "group_update", "group_delete"},
	"user_device":    {"account_get_id accounts_get_id", "link_device", "", "unlink_device"},
	"user_edge":      {"friends_list", "friends_add friends_block", "", "friends_delete"},
	"user_tombstone": {"users_get_id", "account_delete_id"},
	"group_edge": {"group_users_list user_groups_list", "group_users_add",
		"group_users_promote group_users_demote", "group_users_kick"},
	"storage": {"storage_read storage_list storage_index_list", "storage_write", "",
		"storage_delete"},
	"message": {"channel_messages_list", "channel_message_send", "channel_message_update",
		"channel_message_remove"},
	"notification": {"notifications_list", "notification_send", "notifications_update",
		"notifications_delete"},
	"leaderboard": {"leaderboard_list tournament_list", "leaderboard_create tournament_create", "",
		"leaderboard_delete tournament_delete"},
	"leaderboard_record": {"leaderboard_records_list", "leaderboard_record_write", "",
		"leaderboard_record_delete"},
	"wallet_ledger": {"wallet_ledger_list", "wallet_update", "wallet_ledger_update"},
	"purchase":      {"purchases_list", "purchase_validate_apple purchase_validate_google"},
	"subscription": {"subscriptions_list",
		"subscription_validate_apple subscription_validate_google"},
}

// verbs gives the index in replacements. A "write" is a change of unknown kind.
var verbs = map[string]int{"insert": 1, "update": 2, "merge": 2, "write": 2, "delete": 3,
	"truncate": 3, "drop": 3}

// setters maps columns of users to the functions that change them.
var setters = map[string]string{"metadata": "account_metadata_merge", "wallet": "wallet_update",
	"disable_time": "users_ban_id users_unban_id", "email": "link_email", "password": "link_email",
	"custom_id": "link_custom"}

// NakamaTables returns the names of the tables in which Nakama keeps players' data.
func NakamaTables() []string { return slices.Collect(maps.Keys(replacements)) }

// Language selects the spelling of function names in errors.
type Language int

// The languages of modules.
const (
	Lua Language = iota
	JavaScript
	Go
)

// Use is a statement's use of one of NakamaTables. The zero Use means that there is none.
type Use struct {
	Table  string
	Verb   string // "create", a key of verbs, or "" for a read
	column string // the first one that an UPDATE sets
}

func (u Use) writes() bool { return verbs[u.Verb] > 0 }

// Explain returns an error that names the functions to call instead, or nil for the zero Use.
func (u Use) Explain(l Language) error {
	all, found := replacements[u.Table]
	if !found {
		return nil
	}
	names := strings.Fields(cmp.Or(all[verbs[u.Verb]], all[1]))
	if u.Table == "users" && u.column != "" {
		names = strings.Fields(cmp.Or(setters[u.column], "account_update_id"))
	}
	for i, name := range names {
		if l == Go { // which cannot search
			name = "_" + strings.Replace(name, "search", "get_username", 1)
		}
		if l != Lua {
			names[i] = nakama.CamelCase(name)
		}
	}
	if u.Verb == "create" {
		names = []string{"another name", "a schema, as in game." + u.Table}
	}
	return fault.New(fault.FailedPrecondition, "Throng does not keep Nakama's table %s: use %s",
		u.Table, strings.Join(names, " or "))
}

// copyMark is the SQL comment by which a module says that a query is for an exported copy.
const copyMark = "/* copy */"

var statementStart = regexp.MustCompile(`(?i)^[\s(]*(select|insert|update|delete|with)\s`)

// CheckLiteral returns a warning if a string in a module is a statement on one of NakamaTables, or
// else "".
func CheckLiteral(text string, l Language) string {
	if !statementStart.MatchString(text) {
		return ""
	}
	seeExamples := "; see " + manual.Page("operate/migrate.md#replace-sql-on-nakamas-tables")
	switch use := FindUse(text); {
	case use.writes():
		return fault.Of(use.Explain(l)).Message + seeExamples
	case use.Table != "" && !strings.Contains(text, copyMark):
		return fault.Of(use.Explain(l)).Message + " (for an exported copy, add " + copyMark + ")" +
			seeExamples
	}
	return ""
}

var setsColumn = regexp.MustCompile(`(?i)^(?:\s+\w+){0,2}?\s+set\s+"?(\w+)`)

// depthMax is the deepest nesting of parentheses that FindUse examines.
const depthMax = 200

// scope is what FindUse knows about one level of parentheses.
type scope struct {
	query bool // FROM introduces tables here, unlike in EXTRACT(year FROM column)
	list  bool // a comma is followed by another table
}

// FindUse finds one of NakamaTables that the SQL names as a table, without a schema or in the
// schema public. It prefers a write. It helps with porting a game, and is not an access control.
func FindUse(sql string) (found Use) {
	scopes, defined := []scope{{}}, map[string]bool{}
	verb, previous, isTable := "", "", false // isTable: a table's name may come next
	for token, rest := nextToken(sql); token != ""; token, rest = nextToken(rest) {
		if name := strings.Trim(token, `"`); replacements[name][0] != "" {
			switch following, _ := nextToken(rest); {
			case definesQuery(rest) && !isTable:
				defined[name] = true
			case following == "(" && (previous == "from" || previous == "join"): // a function
			case isTable && following != "." && (!defined[name] || previous == "."):
				use := Use{Table: name, Verb: verb}
				if set := setsColumn.FindStringSubmatch(rest); set != nil {
					use.column = strings.ToLower(set[1])
				}
				if found = cmp.Or(found, use); use.writes() {
					return use
				}
			}
		}
		// After SELECT or a comma, these words are the names of columns.
		if (verbs[token] > 0 || token == "create") && previous != "select" && previous != "," &&
			previous != "." {
			verb = token
		} else if slices.Contains([]string{"select", "set", "using", "references", ";"}, token) {
			verb = ""
		}
		switch {
		case token == "(" && len(scopes) == depthMax:
			return found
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
	return found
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
