package crash

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
)

const deliveryTimeout = 20 * time.Second

// verifyRooms compares all rooms with the talkers' models. The talkers must have stopped sending.
func verifyRooms(ctx context.Context, talkers []*talker) (messages int, f faults, err error) {
	for i := range chatRooms {
		var all []chat.Message
		last, err := readback.Messages(ctx, talkers[0].rooms[i], func(m chat.Message) {
			all = append(all, m)
		})
		if err != nil {
			return messages, f, fmt.Errorf("room %d: %w", i, err)
		}
		all = numbered(i, all, last, &f)
		messages += len(all)
		compareRoom(i, all, talkers, &f)
		awaitReceivers(ctx, i, uint64(len(all)), talkers, &f)
		if err := verifyPresences(ctx, i, talkers, &f); err != nil {
			return messages, f, err
		}
	}
	for _, t := range talkers {
		f.add(&t.faults)
		t.faults = faults{}
		for _, e := range t.receivers {
			found := e.take()
			f.add(&found)
		}
	}
	return messages, f, nil
}

// numbered checks that the messages are numbered consecutively from 1 to last. It returns the
// messages before the first gap.
func numbered(room int, all []chat.Message, last uint64, f *faults) []chat.Message {
	for i, m := range all {
		if m.Seq != uint64(i)+1 {
			f.lose("room %d: message %d follows message %d", room, m.Seq, i)
			return all[:i]
		}
	}
	if last != uint64(len(all)) {
		f.lose("room %d ends at message %d, but reports %d", room, len(all), last)
	}
	return all
}

// compareRoom checks a history for missing, altered, duplicate and unsent messages.
func compareRoom(room int, all []chat.Message, talkers []*talker, f *faults) {
	seen := map[string]uint64{}
	owner := map[grid.ID]*talker{}
	for _, t := range talkers {
		owner[t.user] = t
		for seq := range t.sent[room].messages {
			if seq > uint64(len(all)) {
				f.lose("room %d: number %d was acknowledged, the last is %d", room, seq,
					len(all))
			}
		}
	}
	for _, m := range all {
		if was := seen[m.Content]; was != 0 && !m.Removed {
			f.doubled++
			f.example("room %d: %q has numbers %d and %d", room, m.Content, was, m.Seq)
		}
		seen[m.Content] = m.Seq
		t := owner[m.Sender]
		if t == nil {
			f.impossible("room %d: message %d has an unknown sender", room, m.Seq)
			continue
		}
		t.compare(room, &m, f)
	}
}

func (t *talker) compare(room int, m *chat.Message, f *faults) {
	s := &t.sent[room]
	possible, acked := s.messages[m.Seq]
	switch {
	case !acked && s.unknown[m.Content]: // a send with an unknown outcome took effect
		delete(s.unknown, m.Content)
	case !acked:
		f.impossible("room %d: number %d, %q, was not sent", room, m.Seq, m.Content)
	case !slices.Contains(possible, m.Content):
		f.lose("room %d: message %d is %q, want one of %q", room, m.Seq, m.Content, possible)
	}
	s.messages[m.Seq] = []string{m.Content}
}

func awaitReceivers(ctx context.Context, room int, last uint64, talkers []*talker, f *faults) {
	for i, t := range talkers {
		e := t.receivers[room]
		if !process.Await(ctx, deliveryTimeout, func() bool { return e.at() >= last }) {
			f.lose("room %d: talker %d received up to number %d of %d", room, i, e.at(), last)
			return
		}
	}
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
