package alias

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
)

// ErrCursor is the error for a cursor that is malformed or belongs to another list.
var ErrCursor = fault.New(fault.InvalidArgument, "Cursor is invalid or expired.")

// HistoryRequest describes a page of a channel's messages.
type HistoryRequest struct {
	Channel string // the channel ID
	Key     string // the channel's stream key
	Cursor  string // from an earlier History; empty for the first page
	Forward bool   // lists the oldest message first
	Limit   int
	// Ask runs the chat.History operation with the reader's rights.
	Ask func(*chat.HistoryRequest) (chat.HistoryReply, error)
}

// History is a page of messages. It excludes removed messages.
type History struct {
	Messages  []chat.Message
	Next      string // cursor of the next page, or empty
	Prev      string // cursor of the previous page, or empty
	Cacheable string // cursor for messages newer than the last item in Messages
}

// place is a decoded cursor into chat history. Depending on the direction, the page starts just
// before or just after the message numbered seq.
type place struct {
	forward bool // the list is in ascending order
	back    bool // this is a previous-page cursor
	seq     uint64
}

// up reports whether the cursor selects messages that are newer than message p.seq.
func (p place) up() bool { return p.forward != p.back }

// text encodes p as a cursor for the given channel.
func (p place) text(channel string) string {
	b := binary.BigEndian.AppendUint64(nil, xxhash.Sum64String(channel))
	b = append(b, 0)
	if p.forward {
		b[8] |= 1
	}
	if p.back {
		b[8] |= 2
	}
	return OfCursor(binary.BigEndian.AppendUint64(b, p.seq))
}

// place decodes r.Cursor, and checks that it matches the channel and direction.
func (r *HistoryRequest) place() (p place, err error) {
	b, is := Cursor(r.Cursor)
	if is && b == nil {
		return place{forward: r.Forward}, nil
	}
	if !is || len(b) != 17 {
		return r.oldPlace()
	}
	if binary.BigEndian.Uint64(b) != xxhash.Sum64String(r.Channel) || b[8]&1 == 1 != r.Forward {
		return p, ErrCursor
	}
	return place{r.Forward, b[8]&2 != 0, binary.BigEndian.Uint64(b[9:])}, nil
}

// Read fetches the requested page of messages.
func (r *HistoryRequest) Read() (page History, err error) {
	from, err := r.place()
	if err != nil {
		return page, err
	}
	all, more, err := r.messages(from)
	if r.Cursor != "" {
		page.Cacheable = place{forward: true, back: from.back && r.Forward, seq: from.seq}.
			text(r.Channel)
	}
	if err != nil || len(all) == 0 {
		return page, err
	}
	if from.back {
		slices.Reverse(all)
	}
	first, last := all[0].Seq, all[len(all)-1].Seq
	if more || from.back {
		page.Next = place{forward: r.Forward, seq: last}.text(r.Channel)
	}
	if r.Cursor != "" && (more || !from.back) {
		page.Prev = place{forward: r.Forward, back: true, seq: first}.text(r.Channel)
	}
	page.Cacheable = place{forward: true, seq: last}.text(r.Channel)
	page.Messages = all
	return page, nil
}

// messages reads up to r.Limit messages next to a cursor, nearest first, and reports whether more
// exist.
func (r *HistoryRequest) messages(at place) (all []chat.Message, more bool, err error) {
	next := at.seq
	if at.up() {
		next++
	} else if next--; at.seq == 1 {
		return nil, false, nil
	} else if at.seq == 0 {
		next = 0 // start at the newest message
	}
	for {
		h, err := r.Ask(&chat.HistoryRequest{Key: r.Key, From: next,
			Limit: min(r.Limit+1, chat.HistoryMessagesMax), Backward: !at.up()})
		if err != nil {
			return nil, false, err
		}
		if !at.up() {
			slices.Reverse(h.Messages)
		}
		for _, m := range h.Messages {
			if next = m.Seq; m.Removed {
				continue
			}
			if len(all) == r.Limit {
				return all, true, nil
			}
			all = append(all, m)
		}
		switch {
		case len(h.Messages) == 0, at.up() && next >= h.Last, !at.up() && next <= h.First:
			return all, false, nil
		case at.up():
			next++
		default:
			next--
		}
	}
}
