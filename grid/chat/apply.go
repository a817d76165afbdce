package chat

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat/revision"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// retryArchive is the retry delay suggested to clients when the archive lags or fails.
const retryArchive = time.Second

var errNote = fault.Define(fault.PermissionDenied, "chat.system_message",
	"players cannot change a group's system messages")

var errArchiveBehind = &fault.Error{Code: fault.ResourceExhausted, Retry: retryArchive,
	Message: "the room waits for its archive, which lags behind: do it again in a moment"}

var commands = grid.Handlers[*Channels]{
	KindSend:     grid.Command((*Channels).send),
	KindUpdate:   changing(KindUpdate),
	KindRemove:   changing(KindRemove),
	KindArchived: grid.Action((*Channels).archived),
	kindEvict:    (*Channels).evict,
	kindLoad:     (*Channels).load,
	kindRecall:   grid.Action((*Channels).recall),
	kindRelease:  grid.Command((*Channels).release),
	kindExpire:   grid.Action((*Channels).expire),
	kindRecover:  grid.Action((*Channels).recover),
}

// Apply executes one chat command deterministically, and appends the reply to the out buffer. On
// failure it changes nothing, and returns the buffer unmodified with a *fault.Error. It does not
// retain body. The caller must have exclusive access to c.
func (c *Channels) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(c, unknownCommand, t, kind, body, out)
}

func (c *Channels) send(t *grid.Turn, r sendCommand) (reply SendReply, _ error) {
	if err := checkAtLevel(t, r.key, r.content); err != nil {
		return reply, err
	}
	if t.FeatureLevel < 2 {
		// Replicas at feature level 1 do not store the sender's username, display name or shadow
		// ban flag.
		r.names, r.shadowed = grid.Names{}, false
	}
	keep := cmp.Or(r.keep, TailBytes)
	if !r.server && !t.Members.Present(r.key, r.session) {
		return reply, fault.New(fault.FailedPrecondition,
			"this session is not in the room: join it, with presence.track, and then send")
	}
	x, found := c.byKey.Get(pack.View(r.key))
	switch {
	case !found && c.MayBeEvicted(r.key) && c.byKey.Len() < ChannelsPerSlotMax:
		r.server = true // the retry skips the membership check, as the sender may leave meanwhile
		return reply, c.miss(t, loadRequest{key: r.key, keep: keep}, r.append(nil))
	case !found && r.channelLimit > 0:
		return reply, grid.ChannelsBound.Exceeded(fault.ResourceExhausted,
			r.channelLimit+1, r.channelLimit)
	case !found:
		if err := c.checkNewKey(r.key); err != nil {
			return reply, err
		}
		x = &channel{gen: c.gen, tail: tail{gen: c.gen}, key: string(r.key)}
		c.byKey.Set(x.key, x)
	case r.archive &&
		x.tail.bytes+headBytesMax+len(r.content)+namesBytes(r.names) > tailBytesMax(t):
		return reply, errArchiveBehind
	default:
		x = c.writable(x)
	}
	x.keep = keep
	m := Message{Seq: x.last + 1, Time: t.Stamp,
		Sender: r.user, Session: r.session, Content: pack.View(r.content),
		Note: r.note, Names: r.names, Shadowed: r.shadowed}
	message := m.encode()
	x.tail.push(c.gen, message)
	c.senders.add(message, 1)
	x.last++
	emitSent(t, r.key, &m)
	c.finish(t, x, r.archive)
	if m.Shadowed {
		pushShadowed(t, r.key, KindMessage, &m, true)
	} else {
		pushMessage(t, r.key, KindMessage, message)
	}
	return SendReply{m.Seq, m.Time}, nil
}

// tailBytesMax returns the size to which a channel's tail (its recent messages) may grow while the
// messages wait to be archived.
func tailBytesMax(t *grid.Turn) int {
	if t.FeatureLevel < 2 {
		return 1 << 20 // the limit that replicas enforce at feature level 1
	}
	return TailBytesMax
}

// checkNewKey validates the key of a new channel, and checks that the slot has room for another
// channel.
func (c *Channels) checkNewKey(key []byte) error {
	if err := checkKey(key); err != nil {
		return err
	}
	if c.byKey.Len() >= ChannelsPerSlotMax {
		return fault.New(fault.ResourceExhausted,
			"the slot of room %q has %d channels, the most it may: use a room that has messages",
			key[1:], ChannelsPerSlotMax)
	}
	return nil
}

// finish runs after each change to a channel. If archive is set, it schedules the channel for
// archiving. It then drops old messages from memory, and updates the slot's size totals and its
// list of unarchived channels.
func (c *Channels) finish(t *grid.Turn, x *channel, archive bool) {
	x.used = t.Stamp
	if archive {
		x.wantArchived()
	}
	c.trim(t, x, !archive)
	c.updateIndexes(x)
}

// pushMessage pushes an encoded message to all sessions on the stream.
func pushMessage(t *grid.Turn, key []byte, kind grid.Kind, message []byte) {
	if t.Effects == nil {
		return
	}
	b := grid.AppendStream(pack.AppendArray(t.Effects.Begin(), 2), key)
	t.Effects.Broadcast(t, key, kind, append(b, message...))
}

// changing returns the Handler of KindUpdate or KindRemove.
func changing(kind grid.Kind) grid.Handler[*Channels] {
	return grid.Command(func(c *Channels, t *grid.Turn, r changeCommand) (ChangeReply, error) {
		if err := checkAtLevel(t, r.key, r.content); err != nil {
			return ChangeReply{}, err
		}
		if r.removed != (kind == KindRemove) {
			return ChangeReply{}, fault.New(fault.InvalidArgument,
				"an update has a content, and a removal has none")
		}
		r.shadowed = r.shadowed && t.FeatureLevel >= 2
		return c.change(t, &r)
	})
}

func (c *Channels) change(t *grid.Turn, r *changeCommand) (reply ChangeReply, _ error) {
	x, found := c.byKey.Get(pack.View(r.key))
	if r.archive && (c.MayBeEvicted(r.key) || found && x.dropped(r.seq)) {
		need := loadRequest{key: r.key, keep: cmp.Or(r.keep, TailBytes), whole: true}
		return reply, c.miss(t, need, r.append(nil))
	}
	if !found || r.seq == 0 || r.seq > x.last {
		return reply, fault.New(fault.NotFound, "the room has no message %d: was it sent?", r.seq)
	}
	if r.seq < x.first() {
		return c.amend(t, x, r)
	}
	i := int(r.seq - x.first())
	was := x.tail.at(i)
	m, err := parse(was)
	if err != nil {
		return reply, err
	}
	switch {
	case m.Sender != r.user && !r.server:
		return reply, fault.New(fault.PermissionDenied,
			"players may change only their own messages: let your server do it, with a server key")
	case m.Removed && !r.removed:
		return reply, errRemoved(r.seq)
	case m.Note > 0 && !r.server:
		return reply, errNote
	case m.Removed:
		return ChangeReply{m.Revision}, nil
	}
	earlier := revision.Text{Sender: m.Sender, Key: pack.View(r.key), Seq: r.seq,
		Content: m.Content}
	m.Note = 0
	m.Revision, m.Content, m.Removed = x.changes+1, pack.View(r.content), r.removed
	m.Changed = changedAt(t, r)
	seen := !m.Shadowed // whether other players could see the message before this change
	m.Shadowed = m.Shadowed || r.shadowed && !r.removed
	message := m.encode()
	grown := len(message) - len(was)
	if r.archive && grown > 0 && x.tail.bytes+grown > tailBytesMax(t) {
		return reply, errArchiveBehind
	}
	if !r.server {
		revision.Keep(t, earlier)
	}
	x = c.writable(x)
	x.tail.set(c.gen, i, message, t.Swap)
	r.emitEvent(t)
	x.changes++
	c.finish(t, x, r.archive)
	if m.Shadowed {
		pushShadowed(t, r.key, KindChanged, &m, seen)
	} else {
		pushMessage(t, r.key, KindChanged, message)
	}
	return ChangeReply{m.Revision}, nil
}

// changedAt returns the edit time to store in Message.Changed. It returns 0 at feature level 1,
// which does not store the field. It also returns 0 for a removal, because a removal must never
// make the stored message larger.
func changedAt(t *grid.Turn, r *changeCommand) int64 {
	if r.removed || t.FeatureLevel < 2 {
		return 0
	}
	return t.Stamp
}

// amend updates or removes a message that is no longer in memory and exists only in the archive.
func (c *Channels) amend(t *grid.Turn, x *channel, r *changeCommand) (reply ChangeReply, _ error) {
	switch {
	case !r.archive || x.oldest == 0 || r.seq < x.oldest || r.seq > x.messages.done:
		return reply, fault.New(fault.NotFound,
			"message %d is gone: the room has only newer ones", r.seq)
	case !r.server:
		return reply, fault.New(fault.FailedPrecondition,
			"message %d is too old for a player to change: let your server do it",
			r.seq)
	}
	size, amended := 0, make([][]byte, 0, len(x.amended)+1)
	for _, a := range x.amended {
		old, err := parse(a)
		switch {
		case err != nil:
			return reply, err
		case old.Seq != r.seq:
			amended, size = append(amended, a), size+len(a)
		case old.Removed && r.removed:
			return ChangeReply{old.Revision}, nil
		case old.Removed:
			return reply, errRemoved(r.seq)
		}
	}
	m := Message{Seq: r.seq, Revision: x.changes + 1, Content: pack.View(r.content),
		Removed: r.removed, Changed: changedAt(t, r)}
	message := m.encode()
	if size+len(message) > AmendmentsBytesMax {
		return reply, errArchiveBehind
	}
	x = c.writable(x)
	x.amended = append(amended, message)
	r.emitEvent(t)
	x.changes++
	c.finish(t, x, true)
	m.ImportedID = r.importedID
	pushMessage(t, r.key, KindChanged, m.encode())
	return ChangeReply{m.Revision}, nil
}

// archived records how far a channel has been archived, and drops old messages from memory.
//
// Two archivers can overlap, so an acknowledgement may be stale. If its message number or its
// change number is below the recorded one, it is ignored entirely. A stale archiver may have stored
// old versions of messages whose edits already count as archived.
func (c *Channels) archived(t *grid.Turn, r ArchivedRequest) error {
	x, found := c.byKey.Get(r.Key)
	if !found && c.MayBeEvicted([]byte(r.Key)) {
		return nil // a late duplicate of an earlier acknowledgement
	}
	if !found || r.Seq > x.last || r.Change > x.changes {
		return fault.New(fault.InvalidArgument,
			"message %d and change %d cannot be archived: the channel has not given them out",
			r.Seq, r.Change)
	}
	c.lastArchived = x.key
	if r.Seq >= x.messages.done && r.Change >= x.changed.done {
		x = c.writable(x)
		lowest := x.firstUnarchived()
		if x.oldest == 0 && lowest <= r.Seq {
			x.oldest = lowest
		}
		x.messages.done, x.changed.done = r.Seq, r.Change
		x.amended = amendmentsAfter(x.amended, r.Change)
		c.trim(t, x, false)
		c.updateIndexes(x)
	}
	return nil
}

// amendmentsAfter returns the pending message edits whose revision is higher than the given
// revision.
func amendmentsAfter(amended [][]byte, revision uint64) [][]byte {
	for len(amended) > 0 && revisionOf(amended[0]) <= revision {
		amended = amended[1:]
	}
	if len(amended) == 0 {
		return nil
	}
	return amended
}

func errRemoved(seq uint64) error {
	return fault.New(fault.FailedPrecondition,
		"message %d was removed: send another, removed ones stay so", seq)
}
