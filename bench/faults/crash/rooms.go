package crash

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
)

const deliveryTimeout = 20 * time.Second

func newRooms() (all [chatRooms]*transcript.Room) {
	for i := range all {
		all[i] = transcript.New(fmt.Sprintf("crash/room/%d", i))
		all[i].Edited = true
	}
	return all
}

// verifyRooms compares all rooms with their models. The talkers must have stopped sending.
func verifyRooms(ctx context.Context, talkers []*talker) (messages int, f faults, err error) {
	for i, room := range talkers[0].models {
		var members []*transcript.Member
		for _, t := range talkers {
			members = append(members, t.rooms[i])
		}
		n, err := room.Read(ctx, members[0].Name, members[0].Room)
		if err != nil {
			return messages, f, err
		}
		messages += n
		transcript.Await(ctx, deliveryTimeout, members)
		room.CheckReceived(members)
		v := room.Take()
		f.add(&faults{lost: v.Lost, doubled: v.Doubled, other: v.Impossible, examples: v.Examples})
		if err := verifyPresences(ctx, i, talkers, &f); err != nil {
			return messages, f, err
		}
	}
	return messages, f, nil
}

func verifyPresences(ctx context.Context, room int, talkers []*talker, f *faults) error {
	var want []grid.SessionID
	for _, t := range talkers {
		want = append(want, t.client.Session())
	}
	slices.Sort(want)
	var got []grid.SessionID
	var err error
	if !process.Await(ctx, deliveryTimeout, func() bool {
		got, err = readback.Sessions(ctx, talkers[0].rooms[room].Stream)
		return err != nil || slices.Equal(got, want)
	}) {
		f.impossible("room %d: sessions %v are present, want %v", room, got, want)
	}
	return err
}
