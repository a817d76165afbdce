package slot

import (
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
)

// redoRows is the number of messages that Redo.Write stores in one transaction.
const redoRows = 512

// Redo holds a slot's writes that can be repeated after the database has gone back in time.
type Redo struct {
	messages []grid.ArchiveRow
	deleted  []grid.ID
}

// Redo returns the slot's chat messages, and the deletions after a logical time.
func (s *Slot) Redo(since int64) Redo {
	return Redo{s.feature(chat.KindSend).(*chat.Channels).Archived(),
		s.at(usersAt).(*account.Accounts).DeletedSince(since)}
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
	return ctx.Err()
}
