package importer

import (
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/friend"
)

var friendRows, friendCountRows = bulk.Rows(friend.Table), bulk.Rows(friend.Counts)

var friendsTable = Table{Name: "user_edge", Read: readFriends,
	Sets: []*bulk.Set{friendRows, friendCountRows}}

// sourceFriend is a row of Nakama's user_edge table.
type sourceFriend struct {
	user, other    grid.ID
	state          int64
	position       int64 // when the row was created, in Unix nanoseconds
	updated        Time
	metadata       JSON
	blockedByOther bool
}

func readFriends(r *Reader) error {
	var f sourceFriend
	var list friend.ImportedList
	err := r.Each(`select source_id, destination_id, state, position, update_time, `+
		r.Column("user_edge", "metadata", "'{}'::jsonb")+`, blocker is not null
		from user_edge left join (
		select source_id as blocker, destination_id as blocked from user_edge where state = 3
		) b on blocker = destination_id and blocked = source_id
		order by source_id, position, destination_id`,
		[]any{&f.user, &f.other, &f.state, &f.position, &f.updated, &f.metadata, &f.blockedByOther},
		func() error {
			if f.user != list.User {
				putFriendCounts(r, &list)
				list = friend.ImportedList{User: f.user}
			}
			f.put(r, &list)
			return nil
		})
	putFriendCounts(r, &list)
	return err
}

func (f *sourceFriend) label() string { return fmt.Sprintf("user %v, friend %v", f.user, f.other) }

func (f *sourceFriend) put(r *Reader, list *friend.ImportedList) {
	e := friend.Entry{User: f.other, State: friend.State(f.state), Updated: int64(f.updated),
		Metadata: objectText(f.metadata)}
	switch {
	case f.state < 0 || f.state > int64(friend.Blocked):
		r.Misfit(f.label(), "the friend state is unknown", "set it to a value from 0 to 3")
	case f.user == f.other:
		r.Note(f.label(), "a player is in their own friend list", "the entry is left out")
	case f.blockedByOther && e.State != friend.Blocked:
		r.Note(f.label(), "a blocked player still has a friend entry for the blocker",
			"only the block is imported")
	default:
		noteLargeJSON(r, f.user, f.metadata, friend.MetadataBytesMax)
		r.PutRow(friendRows, list.Add(e, f.position/1000))
		if e.State == friend.Blocked && !f.blockedByOther {
			r.PutRow(friendRows, list.BlockedRow(e))
		}
	}
}

func putFriendCounts(r *Reader, list *friend.ImportedList) {
	if list.User == (grid.ID{}) {
		return
	}
	row, overLimit := list.CountRow()
	if overLimit {
		r.Note(userLabel(list.User),
			fmt.Sprintf("the player has more than %d friends, requests or blocks",
				friend.RelationsMax),
			"all are imported, but their number cannot grow")
	}
	r.PutRow(friendCountRows, row)
}
