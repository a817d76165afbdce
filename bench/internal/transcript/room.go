// Package transcript checks chat delivery. A Room compares what senders were told, what members
// received and what the history holds:
//
//	I1  Numbers and contents map one to one. No two messages may be sent with the same content.
//	I2  Each member receives all numbers once and in order, starting at 1.
//	I3  The history has consecutive numbers, and ends at the number that the room reports.
//	I4  The history has every message that was acknowledged or was in an earlier history, with its
//	    sender and its latest content. It may have a message whose outcome was unknown, but no
//	    others.
//
// A Room is safe for concurrent use, and keeps all contents in memory.
package transcript

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/netio/client"
)

// Violations counts what a Room found to be wrong.
type Violations struct {
	Lost       int      // missing or altered messages
	Doubled    int      // messages that were stored or delivered twice
	Impossible int      // messages that nobody sent, and invalid acknowledgements
	Examples   []string // descriptions of the first examplesMax violations
}

const examplesMax = 8

// Room is the model of one room. Set the exported fields before use.
type Room struct {
	Name     string
	OnlyTail bool // there is no archive, so the history may hold only chat.TailMessages messages
	Edited   bool // messages are changed, so the content that members receive is not checked

	mu       sync.Mutex
	messages map[uint64]message
	numbers  map[string]uint64  // by content
	unknown  map[string]grid.ID // the senders of messages with an unknown outcome, by content
	last     uint64             // the highest number seen
	found    Violations
}

type message struct {
	contents []string // the possible contents; "" means removed
	sender   grid.ID  // zero if it is not checked
	stored   bool     // it was acknowledged, or was in a history
}

// New returns the model of an empty room.
func New(name string) *Room {
	return &Room{Name: name, messages: map[uint64]message{}, numbers: map[string]uint64{},
		unknown: map[string]grid.ID{}}
}

// fail records n violations. The caller holds mu.
func (r *Room) fail(counter *int, n uint64, format string, args ...any) {
	*counter += int(n)
	if len(r.found.Examples) < examplesMax {
		r.found.Examples = append(r.found.Examples, r.Name+": "+fmt.Sprintf(format, args...))
	}
}

// Take returns the violations that were found since the previous call.
func (r *Room) Take() (found Violations) {
	r.mu.Lock()
	defer r.mu.Unlock()
	found, r.found = r.found, Violations{}
	return found
}

// Acked records that the server acknowledged a message. A zero sender matches any user.
func (r *Room) Acked(sender grid.ID, number uint64, content string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if number == 0 {
		r.fail(&r.found.Impossible, 1, "%q was acknowledged without a number", content)
		return
	}
	m := r.note("the server acknowledged", number, content)
	if m.stored {
		r.fail(&r.found.Impossible, 1, "number %d was acknowledged twice", number)
	}
	r.messages[number] = message{m.contents, sender, true}
}

// Unknown records a message that may or may not have been stored.
func (r *Room) Unknown(sender grid.ID, content string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unknown[content] = sender
}

// Changed records an update of an acknowledged message, or its removal if content is empty. Unless
// the change was acknowledged, the earlier content remains possible.
func (r *Room) Changed(number uint64, content string, acked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.messages[number]
	if acked {
		m.contents = nil
	}
	m.contents = append(m.contents, content)
	r.messages[number] = m
}

// note checks invariant I1 for a message that was seen, and returns its model. The caller holds mu.
func (r *Room) note(who string, number uint64, content string) message {
	m, known := r.messages[number]
	if known && !slices.Contains(m.contents, content) {
		r.fail(&r.found.Lost, 1, "%s %q as number %d, which had different content: %q",
			who, content, number, m.contents)
	}
	if was, known := r.numbers[content]; known && was != number && content != "" {
		r.fail(&r.found.Doubled, 1, "%s %q as number %d, but it is also number %d",
			who, content, number, was)
	}
	m.contents = []string{content}
	r.messages[number], r.numbers[content], r.last = m, number, max(r.last, number)
	return m
}

// Read reads and checks the history, and returns its length. Nobody may be sending meanwhile.
func (r *Room) Read(ctx context.Context, reader string, from *client.Room) (int, error) {
	var all []chat.Message
	last, err := readback.Messages(ctx, from, func(m chat.Message) { all = append(all, m) })
	if err != nil {
		return 0, fmt.Errorf("%s: read %s: %w", reader, r.Name, err)
	}
	r.checkHistory("the history read by "+reader, all, last)
	return len(all), nil
}

func (r *Room) checkHistory(what string, all []chat.Message, last uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var dropped uint64 // the messages up to this number may be missing
	if r.OnlyTail && last > chat.TailMessages {
		dropped = last - chat.TailMessages
	}
	previous, present := dropped, map[uint64]bool{}
	if len(all) > 0 && all[0].Seq <= dropped {
		previous = all[0].Seq - 1
	}
	for _, got := range all {
		if present[got.Seq] {
			r.fail(&r.found.Doubled, 1, "%s has number %d twice", what, got.Seq)
		} else if got.Seq != previous+1 {
			r.fail(&r.found.Lost, 1, "%s has number %d after %d", what, got.Seq, previous)
		}
		previous, present[got.Seq] = got.Seq, true
		m := r.note(what+" has", got.Seq, got.Content)
		if !m.stored {
			m.sender, m.stored = r.unknown[got.Content]
			delete(r.unknown, got.Content)
		}
		if !m.stored || m.sender != (grid.ID{}) && m.sender != got.Sender {
			r.fail(&r.found.Impossible, 1, "%s has %q as number %d, which %v did not send",
				what, got.Content, got.Seq, got.Sender)
		}
		r.messages[got.Seq] = m
	}
	if previous != last {
		r.fail(&r.found.Lost, 1, "%s ends at number %d, but reports %d", what, previous, last)
	}
	for number, m := range r.messages {
		if m.stored && !present[number] && number > dropped {
			r.fail(&r.found.Lost, 1, "%s is missing number %d, %q", what, number, m.contents)
		}
	}
}
