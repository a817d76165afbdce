package nemesis

import (
	"fmt"
	"sync"

	"github.com/thronggrid/throng/grid/chat"
)

// transcript models one room's messages, as reported by senders and receivers. No two messages have
// the same content.
type transcript struct {
	name    string
	archive bool // the room keeps its whole history

	mu       sync.Mutex
	contents map[uint64]string // message content by sequence number
	numbers  map[string]uint64 // sequence number by message content
	acked    map[string]uint64 // acknowledged sequence number by content
	unknown  map[string]bool   // contents of sends with an unknown outcome
	last     uint64            // the highest sequence number seen
	found    verdict
}

const textsMax = 5

func newTranscript(name string) *transcript {
	return &transcript{
		name: name, contents: map[uint64]string{}, numbers: map[string]uint64{},
		acked: map[string]uint64{}, unknown: map[string]bool{},
	}
}

func (t *transcript) count(counter *int, n int, format string, args ...any) {
	*counter += n
	if len(t.found.texts) < textsMax {
		t.found.say("%s: %s", t.name, fmt.Sprintf(format, args...))
	}
}

func (t *transcript) ack(number uint64, content string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if was, twice := t.acked[content]; twice {
		t.count(&t.found.doubled, 1, "%q was acknowledged under numbers %d and %d",
			content, was, number)
	}
	t.acked[content] = number
	t.note(number, content, "the server acknowledged")
}

func (t *transcript) noteUnknown(content string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.unknown[content] = true
}

// note checks that sequence numbers and message contents map one to one. The caller holds mu.
func (t *transcript) note(number uint64, content, who string) {
	if was, known := t.contents[number]; known && was != content {
		t.count(&t.found.lost, 1, "%s %q as number %d, which was %q", who, content, number, was)
	}
	if was, known := t.numbers[content]; known && was != number {
		t.count(&t.found.doubled, 1, "%s %q as number %d, but it is also number %d",
			who, content, number, was)
	}
	t.contents[number], t.numbers[content] = content, number
	t.last = max(t.last, number)
}

// gone notes messages that the server says a member will never receive.
func (t *transcript) gone(who string, messages uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.count(&t.found.lost, int(messages), "%s was told that %d messages are gone", who, messages)
}

// given records that a member received a message, and checks that its sequence number directly
// follows the member's previous message.
func (t *transcript) given(who string, last, number uint64, content string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case number <= last:
		t.count(&t.found.doubled, 1, "%s received number %d after %d", who, number, last)
	case number > last+1:
		t.count(&t.found.lost, int(number-last-1), "%s received number %d after %d",
			who, number, last)
	}
	t.note(number, content, who+" received")
}

// short records that a member never received the room's newest messages.
func (t *transcript) short(who string, had, want uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.count(&t.found.lost, int(want-had), "%s received only %d of %d messages", who, had, want)
}

func (t *transcript) end() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.last
}

// read checks a room's complete history. The first argument names the reader in error reports.
func (t *transcript) read(at string, all []message, last uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	before := uint64(0)
	if n := uint64(chat.TailMessages); last > n && !t.archive {
		before = last - n // without an archive, a room keeps only its newest messages
	}
	forgotten := before
	if len(all) > 0 && all[0].number <= before {
		before = all[0].number - 1
	}
	there := map[string]bool{}
	for _, m := range all {
		if m.number != before+1 {
			t.count(&t.found.lost, 1, "%s: number %d comes after %d", at, m.number, before)
		}
		if there[m.content] {
			t.count(&t.found.doubled, 1, "%s: duplicate message %q", at, m.content)
		}
		before, there[m.content] = m.number, true
		if _, acked := t.acked[m.content]; !acked && !t.unknown[m.content] {
			t.count(&t.found.doubled, 1, "%s: unexpected message %q", at, m.content)
		}
		t.note(m.number, m.content, at+" has")
	}
	if last != before {
		t.count(&t.found.lost, 1, "%s: ends at number %d, but the room reports %d",
			at, before, last)
	}
	for content, number := range t.acked {
		if !there[content] && number > forgotten {
			t.count(&t.found.lost, 1, "%s: acknowledged message %q is missing", at, content)
		}
	}
}

type message struct {
	number  uint64
	content string
}

func (t *transcript) take() verdict {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.found.take()
}
