package sim

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
)

const channelsLoaded = "chat channels loaded"

// evictAfter is short, so that chat channels are often evicted or shrunk.
func evictAfter() time.Duration { return 700 * time.Millisecond }

// diary is a room without members. A backend writes to it so rarely that it is often evicted.
type diary struct {
	*client
	key            string
	writes         int
	last, revision uint64              // highest acknowledged message number and revision
	possible       map[uint64][]string // the contents that each acknowledged message may have
}

func (w *world) newDiary() *diary {
	d := &diary{client: w.newClient(45, newNumbers(45)), possible: map[uint64][]string{},
		key: string(grid.AppendKey(nil, grid.StreamRoom, "diary"))}
	d.caller.Session = 1
	return d
}

// run writes until the faults end.
func (d *diary) run() {
	for d.w.faulty() && d.w.failed() == nil {
		if d.last > 0 && d.rand.IntN(3) == 0 {
			d.edit()
		} else {
			d.send()
		}
		time.Sleep(between(d.rand, 0, 3*time.Second))
	}
}

func (d *diary) text() string {
	d.writes++
	return fmt.Sprint("entry ", d.writes)
}

// send adds a message, and returns "" if it was acknowledged.
func (d *diary) send() (problem string) {
	text := d.text()
	a, fate := d.write(chat.KindSend, &chat.SendRequest{Key: d.key, Content: text})
	if fate != done {
		return "the diary accepts no message"
	}
	r, err := chat.DecodeSendReply(new(pack.NewCursor(a.body)))
	d.w.failIf(a.status != 0 || err != nil || r.Seq <= d.last,
		"the diary lost its numbering: after message %d comes %q", d.last, a.body)
	d.last, d.possible[r.Seq] = r.Seq, []string{text}
	return ""
}

func (d *diary) edit() {
	text := d.text()
	a, fate := d.write(chat.KindUpdate, &chat.UpdateRequest{Key: d.key, Seq: d.last, Content: text})
	switch was := d.possible[d.last]; fate {
	case unknown:
		d.possible[d.last] = append(was, text)
	case done:
		r, err := chat.DecodeChangeReply(new(pack.NewCursor(a.body)))
		d.w.failIf(a.status != 0 || err != nil || r.Revision <= d.revision,
			"the diary lost its numbering: after revision %d comes %q", d.revision, a.body)
		d.revision, was[0] = r.Revision, text // an edit with an unknown outcome may still follow
	}
}

// settle checks the diary's history while it is evicted, and again after it was loaded.
func (d *diary) settle() {
	d.patient = true
	d.w.await(settleWithin, d.send)
	d.w.await(settleWithin, func() string {
		at, _, body := d.prepare(chat.KindInfo, &chat.InfoRequest{Key: d.key})
		if _, err := d.query(grid.Leader, at, chat.KindInfo, body); !errors.Is(err, grid.ErrPartial) {
			d.nextNode()
			return "the diary is not evicted"
		}
		return ""
	})
	for _, step := range []func() string{d.compare, d.send, d.compare} {
		d.w.await(settleWithin, step)
	}
}

// compare checks the newest messages, and returns "" if it could read them.
func (d *diary) compare() (problem string) {
	reply, ok := d.read(grid.Linearizable, chat.KindHistory,
		&chat.HistoryRequest{Key: d.key, Backward: true, Limit: chat.HistoryMessagesMax})
	if !ok {
		return "the diary cannot be read"
	}
	page, err := chat.DecodeHistoryReply(new(pack.NewCursor(reply)))
	d.w.failIf(err != nil || page.Last < d.last || len(page.Messages) != int(min(page.Last, chat.HistoryMessagesMax)),
		"the diary has %d of %d messages, want %d: %v", len(page.Messages), page.Last, d.last, err)
	seen := map[string]bool{}
	for _, m := range page.Messages {
		want, acknowledged := d.possible[m.Seq]
		d.w.failIf(seen[m.Content] || acknowledged && !slices.Contains(want, m.Content),
			"message %d of the diary is %q: a duplicate, or not one of %q", m.Seq, m.Content, want)
		seen[m.Content] = true
	}
	return ""
}
