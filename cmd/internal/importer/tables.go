package importer

import (
	"slices"

	"github.com/thronggrid/throng/grid/core/bulk"
)

// Table converts one of Nakama's tables.
type Table struct {
	Name string   // the table is skipped if an older schema does not have it
	Also []string // other tables that Read imports along with this one
	// Sets lists the sets that Read adds items to. Several tables may share a set.
	Sets []*bulk.Set
	Read func(r *Reader) error
}

// tables lists the imported tables, in the order in which their sets are written.
var tables = []Table{
	usersTable, tombstonesTable, walletsTable, friendsTable, groupsTable, membersTable,
	notificationsTable,
	storageTable,
	leaderboardTable,
	boardRecordTable,
	messageTable,
	purchaseTable, subscriptionTable,
}

// Sets returns all sets, in the order in which they are written.
func Sets() (sets []*bulk.Set) {
	for _, t := range tables {
		for _, set := range t.Sets {
			if !slices.Contains(sets, set) {
				sets = append(sets, set)
			}
		}
	}
	return sets
}
