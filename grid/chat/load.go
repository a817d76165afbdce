package chat

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Stored is the state of a channel in the archive. It is zero if the channel has no messages.
type Stored struct {
	Oldest  uint64   // the number of the oldest message
	Changes uint64   // the number of the latest edit or removal
	Newest  [][]byte // the newest encoded messages, in descending order
}

// ChannelReader is implemented by an archive that can restore evicted channels.
type ChannelReader interface {
	// Channel reads a channel's state, with at most the given number of messages.
	Channel(ctx context.Context, key string, messages int) (Stored, error)
}

// loadRequest describes the messages that a slot needs from the archive.
//
//codec:generate append=.append decode=.decode
type loadRequest struct {
	key   []byte `codec:"view"`
	epoch uint64 // the slot's evictions.epoch
	keep  int    // how many bytes of messages the channel keeps in memory
	whole bool   // load up to keep bytes, not just the newest few messages
}

// miss returns the error that makes the leader load a channel, and then repeat the command with the
// given body.
func (c *Channels) miss(t *grid.Turn, r loadRequest, body []byte) error {
	r.epoch = c.evictions.epoch
	return t.Missed(grid.Miss{Key: string(r.key), Request: r.append(nil), Body: body})
}

// Load reads an evicted or shrunk channel from the archive, as grid.Loader.Load describes. The
// command that it returns is [request, oldest, changes, messages in ascending order].
func Load(ctx context.Context, from ChannelReader, request []byte) (grid.Done, error) {
	var r loadRequest
	if err := r.decode(new(pack.NewCursor(request))); err != nil {
		return grid.Done{}, fmt.Errorf("decode a request to load a channel: %w", err)
	}
	count, left := shortMessages, shortBytes
	if r.whole {
		count, left = TailMessages, r.keep
	}
	s, err := from.Channel(ctx, string(r.key), count)
	if err != nil {
		return grid.Done{}, err
	}
	var rows [][]byte
	for i, row := range s.Newest {
		// Stop at the size limit or at a gap in the archive. Messages in memory must be
		// consecutive.
		if left -= len(row); i > 0 && (left < 0 || seqOf(row)+1 != seqOf(rows[i-1])) {
			break
		}
		rows, s.Changes = append(rows, row), max(s.Changes, revisionOf(row))
	}
	slices.Reverse(rows)
	b := append(pack.AppendArray(nil, 4), request...)
	b = pack.AppendUint(pack.AppendUint(b, s.Oldest), s.Changes)
	return grid.Done{Kind: kindLoad, Body: appendRows(b, rows)}, nil
}

// decodeLoad reads and validates the command that Load returns. The channel is nil if the archive
// has none of its messages.
func decodeLoad(in *pack.Cursor, gen uint64) (r loadRequest, x *channel, err error) {
	in.Array()
	if err := r.decode(in); err != nil {
		return r, nil, err
	}
	x = &channel{gen: gen, tail: tail{gen: gen}, key: string(r.key), keep: r.keep,
		oldest: in.Uint(), changes: in.Uint()}
	count := uint64(min(in.Array(), TailMessages))
	if err := cmp.Or(in.Err(), checkKey(r.key), checkKeep(r.keep)); err != nil || count == 0 {
		return r, nil, err
	}
	first := seqOf(in.Rest())
	for i := range count {
		if err := x.decodeMessage(in, first+i); err != nil {
			return r, nil, err
		}
		x.tail.spill(gen, x.keep, nil)
	}
	x.last = first + count - 1
	x.messages, x.changed = progress{x.last, x.last}, progress{x.changes, x.changes}
	x.shrunk = !r.whole && x.oldest < first
	return r, x, cmp.Or(in.Done(), x.check(count))
}

// load puts archived messages back into memory, by applying a command that Load has built.
func (c *Channels) load(t *grid.Turn, body, out []byte) ([]byte, error) {
	r, loaded, err := decodeLoad(new(pack.NewCursor(body)), c.gen)
	if err != nil {
		return out, fault.New(fault.InvalidArgument, "cannot load a channel: %v", err)
	}
	x, found := c.byKey.Get(pack.View(r.key))
	switch {
	case r.epoch != c.evictions.epoch || r.epoch == 0: // outdated; the leader reads again
	case found:
		if x.shrunk && r.whole {
			c.refill(t, c.writable(x), loaded)
		}
	case loaded == nil:
		c.evictions.absent = string(r.key)
		c.pushLoaded(t, r.key)
	default:
		if err := c.checkNewKey(r.key); err != nil {
			return out, err
		}
		c.byKey.Set(loaded.key, loaded)
		c.senders.addTail(&loaded.tail, 1)
		c.evictions.count = max(c.evictions.count-1, 0)
		c.finish(t, loaded, true)
		c.pushLoaded(t, r.key)
	}
	return pack.AppendArray(out, 0), nil
}

// refill restores the older messages that channel x dropped from memory while it was idle. It
// copies them from loaded, the archive's version of the channel, which may be nil. Messages that x
// still has are not replaced, because they may have changed.
func (c *Channels) refill(t *grid.Turn, x, loaded *channel) {
	if first := x.first(); loaded != nil && loaded.first() < first && first <= loaded.last+1 {
		whole := tail{gen: c.gen}
		for i, message := range loaded.tail.from(0) {
			if seq := loaded.first() + uint64(i); seq < first && seq >= x.oldest && x.dropped(seq) {
				whole.push(c.gen, message)
				x.changes = max(x.changes, revisionOf(message))
			}
		}
		c.senders.addTail(&whole, 1)
		for _, message := range x.tail.from(0) {
			whole.push(c.gen, message)
		}
		x.tail = whole
	}
	x.shrunk = false
	c.finish(t, x, true)
}

// dropped reports whether message seq may be missing from memory only because the channel was idle.
func (x *channel) dropped(seq uint64) bool {
	return x.shrunk && seq < x.first() && seq+TailMessages > x.last
}

// Recall loads an idle channel's recent messages back into memory, if the channel has members. Call
// it before deleting a user, so that the members are notified when the user's messages are removed.
func Recall(ctx context.Context, calls grid.Calls, key string) error {
	body := appendRecallCommand(nil, recallCommand{[]byte(key)})
	_, err := calls.Repeat(ctx, grid.SlotOf(key), kindRecall, body)
	return err
}

//codec:generate command
type recallCommand struct {
	key []byte `codec:"view"`
}

// recall applies kindRecall. If the channel has members and has dropped messages while idle, it
// makes the leader load them from the archive.
func (c *Channels) recall(t *grid.Turn, command recallCommand) error {
	r := loadRequest{key: command.key, keep: TailBytes, whole: true}
	x, found := c.byKey.Get(pack.View(r.key))
	if found {
		r.keep = x.keep
	}
	if (found && x.shrunk || c.MayBeEvicted(r.key)) && hasMembers(t.Members, string(r.key)) {
		return c.miss(t, r, appendRecallCommand(nil, command))
	}
	return nil
}

// pushLoaded sends a channel's latest message and edit numbers to its members. They joined while
// the channel was not in memory, so they have not received these numbers yet.
func (c *Channels) pushLoaded(t *grid.Turn, key []byte) {
	if t.Effects != nil {
		at := AtEvent{Key: pack.View(key), Loaded: true}
		at.Last, at.Change = c.Last(key)
		t.Effects.Broadcast(t, key, KindAt, at.Append(t.Effects.Begin()))
	}
}
