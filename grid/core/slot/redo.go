package slot

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/presence"
)

// redoRows is the number of messages that Redo.Write stores in one transaction.
const redoRows = 512

// Redo holds a slot's writes that can be repeated after the database has gone back in time.
type Redo struct {
	messages  []grid.ArchiveRow
	deleted   []grid.ID
	listeners []group.Listener
}

// Redo returns the slot's chat messages, the listeners of its groups, and the deletions after a
// logical time.
func (s *Slot) Redo(since int64) Redo {
	r := Redo{messages: s.feature(chat.KindSend).(*chat.Channels).Archived(),
		deleted: s.at(usersAt).(*account.Accounts).DeletedSince(since)}
	streams := s.feature(presence.KindList).(*presence.Streams)
	streams.EachOfKind(grid.StreamGroup, func(key string, user grid.ID) {
		id := grid.ID([]byte(key[1:]))
		r.listeners = append(r.listeners, group.Listener{Group: id, User: user})
	})
	return r
}

// Write repeats the writes. It is idempotent.
func (r Redo) Write(ctx context.Context, s *grid.Services) error {
	for rows := range slices.Chunk(r.messages, redoRows) {
		if err := s.Archive.Store(rows); err != nil {
			return fmt.Errorf("archive chat messages: %w", err)
		}
	}
	accounts := account.Client{Calls: s.Calls}
	for _, user := range r.deleted {
		// Ask the leader, because this replica may not know that the player was restored.
		_, err := accounts.Get(ctx, user)
		if fault.CodeOf(err) == fault.NotFound {
			err = deleteUser(ctx, s, user)
		}
		if err != nil {
			return fmt.Errorf("erase the deleted player %v: %w", user, err)
		}
	}
	return cmp.Or(group.RemoveStrangers(ctx, s, r.listeners), ctx.Err())
}
