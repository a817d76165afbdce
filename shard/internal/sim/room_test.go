package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// roomLog records the messages that one player sent and received in one room. Only the player's goroutine uses it.
type roomLog struct {
	p      *player
	key    string
	reader *chat.Reader

	given []chat.Message // received messages; message n is at index n-1
	// said holds the possible contents of each acknowledged message, by sequence number. An empty string means that the
	// message was removed.
	said     map[uint64][]string
	doubtful map[string]bool // contents of messages whose send has an unknown outcome
	own      []uint64        // sequence numbers of this player's messages
	count    int
}

func newRoomLog(p *player, n int) *roomLog {
	return &roomLog{p: p, key: roomKey(n), reader: chat.NewReader(0),
		said: make(map[uint64][]string), doubtful: make(map[string]bool)}
}

// closed reports whether the room is private.
func (r *roomLog) closed() bool { return grid.StreamKind(r.key[0]).Closed() }

func (r *roomLog) send() {
	r.count++
	content := fmt.Sprintf("%v says %d", r.p.user, r.count)
	q := chat.SendRequest{Key: r.key, Content: content}
	a, fate := r.p.write(chat.KindSend, &q)
	r.p.w.count("messages", 1)
	switch {
	case fate == unknown:
		r.doubtful[content] = true
	case fate == failed || fault.Code(a.status) == fault.FailedPrecondition ||
		fault.Code(a.status) == fault.ResourceExhausted:
	case a.status != 0:
		r.p.w.failIf(true, "send: status %d %q", a.status, a.body)
	default:
		in := pack.NewCursor(a.body)
		reply, err := chat.DecodeSendReply(&in)
		r.p.w.failIf(err != nil, "decode a send: %v", err)
		_, twice := r.said[reply.Seq]
		r.p.w.failIf(twice, "number %d was acknowledged twice", reply.Seq)
		r.said[reply.Seq] = []string{content}
		r.own = append(r.own, reply.Seq)
	}
}

// change updates or removes one of the newest messages.
func (r *roomLog) change() {
	if len(r.own) == 0 {
		return
	}
	seq, content := r.own[len(r.own)-1], ""
	var a answer
	var fate fate
	if r.p.rand.IntN(3) == 0 {
		r.own = r.own[:len(r.own)-1]
		q := chat.RemoveRequest{Key: r.key, Seq: seq}
		a, fate = r.p.write(chat.KindRemove, &q)
	} else {
		r.count++
		content = fmt.Sprintf("%v corrects %d", r.p.user, r.count)
		q := chat.UpdateRequest{Key: r.key, Seq: seq, Content: content}
		a, fate = r.p.write(chat.KindUpdate, &q)
	}
	switch {
	case fate == unknown:
		r.said[seq] = append(r.said[seq], content)
	case fate == failed || fault.Code(a.status) == fault.FailedPrecondition:
	case a.status != 0:
		r.p.w.failIf(true, "change %d: status %d %q", seq, a.status, a.body)
	default:
		r.said[seq] = []string{content}
	}
}

func (r *roomLog) heard(kind grid.Kind, m chat.Message) {
	r.p.seen(&m)
	if kind == chat.KindMessage {
		r.reader.Push(m)
	} else {
		r.reader.Changed(m)
	}
}

// follow consumes the chat reader's messages, and fetches one page of history if there is a gap.
func (r *roomLog) follow() {
	r.take()
	if r.closed() && !r.p.on[r.key] {
		return // the gateway rejects non-members
	}
	from, ok := r.reader.Fetch()
	if !ok {
		return
	}
	page, ok := r.history(from)
	if !ok {
		r.reader.Lost()
		return
	}
	r.reader.Page(from, page)
	r.take()
}

func (r *roomLog) take() {
	kept, reset := r.reader.Reset()
	r.p.w.failIf(reset, "the room was never set back, and is said to have been above %d", kept)
	for m, gone, ok := r.reader.Next(); ok; m, gone, ok = r.reader.Next() {
		r.p.w.failIf(gone > 0, "%d messages before %d are gone", gone, m.Seq)
		r.p.w.failIf(m.Seq != uint64(len(r.given))+1,
			"message %d was given behind %d", m.Seq, len(r.given))
		r.given = append(r.given, m)
	}
}

// history reads a page of the room's messages, oldest first, starting at sequence number from.
func (r *roomLog) history(from uint64) (*chat.HistoryReply, bool) {
	q := chat.HistoryRequest{Key: r.key, From: from, Limit: 1 + r.p.rand.IntN(chat.HistoryMessagesMax)}
	level := []grid.Level{grid.Leader, grid.Linearizable}[r.p.rand.IntN(2)]
	reply, ok := r.p.read(level, chat.KindHistory, &q)
	if !ok {
		return nil, false
	}
	out := pack.NewCursor(reply)
	page, err := chat.DecodeHistoryReply(&out)
	r.p.w.failIf(err != nil, "decode a page: %v", err)
	for i := range page.Messages {
		r.p.seen(&page.Messages[i])
	}
	return &page, true
}

// settleRooms checks the chat history of all rooms after the faults have ended.
func (w *world) settleRooms() {
	for n := range rooms {
		others := w.players[0].rooms[n].whole()
		own := others
		if grid.StreamKind(roomKey(n)[0]) != grid.StreamDirect { // only its two players can read a direct chat
			own = w.players[shadowed].rooms[n].whole()
		}
		if w.failed() != nil {
			return
		}
		w.compareRoom(n, own)
		w.compareViews(n, others, own)
		for _, p := range w.players {
			if p.number == shadowed {
				p.rooms[n].catchUp(own)
			} else {
				p.rooms[n].catchUp(others)
			}
		}
	}
}

// whole reads all messages of the room.
func (r *roomLog) whole() (all []chat.Message) {
	for until := time.Now().Add(time.Minute); r.p.w.failed() == nil; {
		r.p.w.failIf(time.Now().After(until), "room %x cannot be read", r.key)
		page, ok := r.history(uint64(len(all)) + 1)
		if !ok {
			continue
		}
		for _, m := range page.Messages {
			r.p.w.failIf(m.Seq != uint64(len(all))+1, "number %d stands behind %d", m.Seq, len(all))
			all = append(all, m)
		}
		if uint64(len(all)) == page.Last {
			break
		}
	}
	return all
}

// compareRoom checks that every message matches what its sender sent, and that there are no duplicates.
func (w *world) compareRoom(n int, all []chat.Message) {
	seen := make(map[string]bool)
	for _, m := range all {
		if m.Note != 0 {
			continue // skip system messages about joins and leaves
		}
		w.failIf(!m.Removed && seen[m.Content], "room %d: %q was sent once and is there twice", n, m.Content)
		seen[m.Content] = true
		i := slices.IndexFunc(w.players, func(p *player) bool { return p.user == m.Sender })
		if w.failIf(i < 0, "room %d: number %d is of nobody", n, m.Seq); i < 0 {
			return
		}
		r := w.players[i].rooms[n]
		possible, acked := r.said[m.Seq]
		w.failIf(acked && !slices.Contains(possible, m.Content),
			"room %d: number %d is %q, possible are %q", n, m.Seq, m.Content, possible)
		w.failIf(!acked && !r.doubtful[m.Content], "room %d: number %d, %q, was not sent", n, m.Seq, m.Content)
	}
	for _, p := range w.players {
		for seq := range p.rooms[n].said {
			w.failIf(seq > uint64(len(all)), "room %d: number %d was acknowledged, the last is %d",
				n, seq, len(all))
		}
	}
}

// catchUp makes the player read all remaining messages, and compares them with the room's full history.
func (r *roomLog) catchUp(all []chat.Message) {
	r.reader.Lost()
	if r.closed() && !r.p.on[r.key] {
		all = all[:len(r.given)] // a removed member cannot read the later messages
	}
	for until := time.Now().Add(time.Minute); len(r.given) < len(all); {
		r.follow()
		r.p.w.failIf(time.Now().After(until), "%v was given %d messages of %d", r.p.user, len(r.given), len(all))
		if r.p.w.failed() != nil {
			return
		}
	}
	for i, m := range r.given[:len(all)] {
		r.p.w.failIf(m.Sender != all[i].Sender || m.Time != all[i].Time,
			"%v was given %+v, there is %+v", r.p.user, m, all[i])
	}
}
