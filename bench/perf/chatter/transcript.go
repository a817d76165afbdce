package chatter

import (
	"context"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/bench/internal/readback"
	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/netio/client"
)

// transcript verifies a room's history one message at a time.
type transcript struct {
	room, rooms int // this room's index, and the number of rooms
	count       uint64
	said        map[string]bool // message contents seen so far; nil after reading
	wrong       error           // the first violation
}

func (t *transcript) read(ctx context.Context, c *client.Client, name string) error {
	room, err := c.Join(ctx, name, client.JoinOptions{})
	if err != nil {
		return err
	}
	last, err := readback.Messages(ctx, room, t.take)
	if err != nil {
		return err
	}
	t.end(last)
	return room.Leave(ctx)
}

func (t *transcript) take(m chat.Message) {
	if t.said == nil {
		t.said = map[string]bool{}
	}
	t.count++
	user, ok := load.Speaker(m.Content)
	switch {
	case m.Seq != t.count:
		t.fail("got number %d, want %d", m.Seq, t.count)
	case !ok || user%t.rooms != t.room:
		t.fail("number %d, %q, has an unknown sender", m.Seq, m.Content)
	case t.said[m.Content]:
		t.fail("number %d, %q, is a duplicate", m.Seq, m.Content)
	}
	t.said[m.Content] = true
}

// end checks the message count against the last sequence number that the server reported.
func (t *transcript) end(last uint64) {
	t.said = nil
	if last != t.count {
		t.fail("read %d messages, but the room reports %d", t.count, last)
	}
}

func (t *transcript) fail(format string, args ...any) {
	if t.wrong == nil {
		t.wrong = fmt.Errorf("room %d: "+format, append([]any{t.room}, args...)...)
	}
}

// noteHistories checks that the rooms' histories hold as many messages as were acknowledged. It
// returns the number of messages read.
func noteHistories(r *report.Report, read []transcript, sent int64) (n int64) {
	var examples strings.Builder
	for i := range read {
		n += int64(read[i].count)
		if err := read[i].wrong; err != nil {
			examples.WriteString("; " + err.Error())
		}
	}
	r.Check("every message is in its room's history, once and in order",
		n == sent && examples.String() == "",
		"%d messages were acknowledged, %d read%s", sent, n, examples.String())
	return n
}
