package group

import (
	"strings"

	"github.com/thronggrid/throng/grid/record"
)

// Groups has a row for each group. Every kind of search has an index, so the cost of a page does
// not depend on the total number of groups.
var Groups = stored{}.table(record.Table{
	Name: "groups",
	Indexes: []record.Index{
		{Name: byName, Columns: []string{"name_folded"}},
		{Name: bySize, Columns: []string{"members"}},
		{Name: byOpen, Columns: []string{"open", "members"}},
		{Name: byLanguage, Columns: []string{"lang_tag", "members"}},
		{Name: byBoth, Columns: []string{"open", "lang_tag", "members"}},
	},
})

// Names has a row for each group name, which enforces uniqueness.
var Names = takenName{}.table(record.Table{Name: "group_names"})

// Members has a row for each member, join request and ban.
var Members = membership{}.table(record.Table{
	Name: "group_members",
	Indexes: []record.Index{
		{Name: ofGroup, Columns: []string{"group_id", "state", "since"}},
		{Name: ofUser, Columns: []string{"user_id", "state", "since"}},
	},
	Owners: [][]string{{"group_id"}, {"user_id"}},
})

// The names of the indexes.
const (
	byName     = "by_name"
	bySize     = "by_members"
	byOpen     = "by_open"
	byLanguage = "by_language"
	byBoth     = "by_open_language"
	ofGroup    = "of_group"
	ofUser     = "of_user"
)

// fold case-folds a name. It converts to upper case first, because some lower-case letters share a
// capital.
func fold(name string) []byte { return []byte(strings.ToLower(strings.ToUpper(name))) }

func foldedValue(name string) record.Value { return record.Bytes(fold(name)) }
