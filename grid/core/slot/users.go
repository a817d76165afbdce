package slot

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
)

// kindHasUser queries whether the slot has any data that KindDeleteUser would remove. The body of
// both is a call.UserQuery, and the reply is a call.BoolReply. 0x00F7 is call.KindSlotBatch.
const kindHasUser grid.Kind = 0x00F6

// Probe returns a query that every slot answers, for callers that only need to reach the slot.
func Probe() (kind grid.Kind, body []byte) {
	return kindHasUser, call.AppendUserQuery(nil, call.UserQuery{User: grid.ID{0: 1}})
}

// deleteUser deletes a user's data from all slots, the archive and the record tables.
func deleteUser(ctx context.Context, s *grid.Services, user grid.ID) error {
	if err := tombstone.Write(ctx, s, user); err != nil {
		return err
	}
	body := call.AppendUserQuery(nil, call.UserQuery{User: user})
	slots, err := call.AllSlots().Where(ctx, s.Calls, kindHasUser, body)
	if err != nil {
		return err
	}
	if err := slots.Repeat(ctx, s.Calls, KindDeleteUser, body); err != nil {
		return err
	}
	if s.Archive != nil {
		if err := deleteArchived(ctx, s, user, body); err != nil {
			return err
		}
	}
	if _, none := s.Records.(record.None); none {
		return nil
	}
	for i := range features.All {
		if prepare := features.All[i].BeforeDeleteUser; prepare != nil {
			if err := prepare(ctx, s, user); err != nil {
				return err
			}
		}
		if remove := features.All[i].DeleteUser; remove != nil {
			if err := remove(ctx, s.Records, user); err != nil {
				return err
			}
		}
	}
	return nil
}

// deleteArchived erases a user's archived messages. A slot may load some of them into memory
// meanwhile, so the affected slots are then sent KindDeleteUser again, with the given body.
func deleteArchived(ctx context.Context, s *grid.Services, user grid.ID, body []byte) error {
	var keys []string // the channels in which the user has written
	for cursor, more := []byte(nil), true; more; more = cursor != nil {
		rows, next, err := s.Archive.Sent(ctx, user, cursor)
		if err != nil {
			return err
		}
		for _, row := range rows {
			if len(keys) == 0 || keys[len(keys)-1] != row.Key {
				keys = append(keys, row.Key)
			}
		}
		cursor = next
	}
	err := call.Each(len(keys), func(i int) error { return chat.Recall(ctx, s.Calls, keys[i]) })
	if err != nil {
		return err
	}
	if err := s.Archive.DeleteUser(ctx, user); err != nil {
		return err
	}
	slots := make(call.Slots, len(keys))
	for i, key := range keys {
		slots[i] = grid.SlotOf(key)
	}
	slices.Sort(slots)
	return slices.Compact(slots).Repeat(ctx, s.Calls, KindDeleteUser, body)
}

// shadowUser hides or reveals a user's data in all features when a shadow ban is set or lifted.
func shadowUser(ctx context.Context, calls grid.Calls, user grid.ID, shadowed bool) error {
	for i := range features.All {
		if shadow := features.All[i].ShadowUser; shadow != nil {
			if err := shadow(ctx, calls, user, shadowed); err != nil {
				return err
			}
		}
	}
	return nil
}

// deleteUser applies KindDeleteUser. The user may belong to any slot.
func (s *Slot) deleteUser(t *grid.Turn, q call.UserQuery) error {
	if t.Users == nil { // releases without accounts do not know this command
		return unknownKind(KindDeleteUser)
	}
	for _, f := range s.states {
		if f, ok := f.(grid.PersonalState); ok {
			f.DeleteUser(t, q.User)
		}
	}
	return nil
}

func (s *Slot) hasUser(q call.UserQuery) (has call.BoolReply, _ error) {
	for _, f := range s.states {
		if f, ok := f.(grid.PersonalState); ok && !has.Yes {
			has.Yes = f.HasUser(q.User)
		}
	}
	return has, nil
}
