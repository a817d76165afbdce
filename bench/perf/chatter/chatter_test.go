package chatter

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/grid/chat"
)

const rooms = 16

// said returns the content of a user's n-th message.
func said(user, n int) string {
	text := fmt.Sprintf("00000000 user %d message %d ", user, n)
	return text + strings.Repeat(".", load.ContentBytes-len(text))
}

// history returns the messages of room 3 of 16, after its four senders have sent two each.
func history() []chat.Message {
	var all []chat.Message
	for n := range 2 {
		for _, user := range []int{3, 19, 35, 51} {
			all = append(all, chat.Message{Seq: uint64(len(all)) + 1, Content: said(user, n)})
		}
	}
	return all
}

// verdict runs the benchmark's history check on a room's messages and returns the result.
func verdict(all []chat.Message, last uint64, sent int64) report.Check {
	t := transcript{room: 3, rooms: rooms}
	for _, m := range all {
		t.take(m)
	}
	t.end(last)
	r := report.New("chat")
	noteHistories(r, []transcript{{count: 5}, t}, sent+5)
	return r.Checks[0]
}

func TestARightHistoryPasses(t *testing.T) {
	if c := verdict(history(), 8, 8); !c.OK {
		t.Error(c.Detail)
	}
}

// The checker detects and describes each way in which a room's message history can be wrong.
func TestWrongHistoriesFail(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func([]chat.Message) []chat.Message
		says  string
	}{
		{"one missing", func(h []chat.Message) []chat.Message { return slices.Delete(h, 4, 5) },
			"number 6, want 5"},
		{"the first missing", func(h []chat.Message) []chat.Message { return h[1:] }, "number 2, want 1"},
		{"the last missing", func(h []chat.Message) []chat.Message { return h[:7] }, "read 7 messages"},
		{"one twice", func(h []chat.Message) []chat.Message { return slices.Insert(h, 5, h[4]) },
			"number 5, want 6"},
		{"two exchanged", func(h []chat.Message) []chat.Message { h[4], h[5] = h[5], h[4]; return h },
			"number 6, want 5"},
		{"one done twice instead of another", func(h []chat.Message) []chat.Message {
			h[5].Content = h[4].Content
			return h
		}, "is a duplicate"},
		{"of another room", func(h []chat.Message) []chat.Message { h[5].Content = said(4, 1); return h },
			"unknown sender"},
		{"cut", func(h []chat.Message) []chat.Message { h[5].Content = h[5].Content[:100]; return h },
			"unknown sender"},
		{"removed", func(h []chat.Message) []chat.Message { h[5].Content = ""; return h }, "unknown sender"},
	} {
		if v := verdict(c.spoil(history()), 8, 8); v.OK || !strings.Contains(v.Detail, c.says) {
			t.Errorf("%s: held %v, %s", c.name, v.OK, v.Detail)
		}
	}
}

// An otherwise valid chat history fails the check if its length differs from the number of acknowledged messages.
func TestTheCountDecides(t *testing.T) {
	for sent, ok := range map[int64]bool{7: false, 8: true, 9: false} {
		if v := verdict(history(), 8, sent); v.OK != ok {
			t.Errorf("%d sent: %v, %s", sent, v.OK, v.Detail)
		}
	}
}

// measured returns a one-second measurement with constant latency.
func measured(ops, pushes int64, took time.Duration) *load.Measured {
	h := hdrhistogram.New(1, 60_000_000, 2)
	h.RecordValues(took.Microseconds(), ops)
	return &load.Measured{Ops: ops, Pushes: pushes, Elapsed: time.Second, Latency: h}
}

func TestTargets(t *testing.T) {
	for _, c := range []struct {
		name string
		note func(*report.Report)
		met  bool
	}{
		{"45,000 a second", func(r *report.Report) { noteClosed(r, measured(45_000, 200_000, 1000), 1) }, true},
		{"44,999 a second", func(r *report.Report) { noteClosed(r, measured(44_999, 200_000, 1000), 1) }, false},
		{"19 ms", func(r *report.Report) { noteOpen(r, measured(1000, 4000, 19*time.Millisecond), 1) }, true},
		{"21 ms", func(r *report.Report) { noteOpen(r, measured(1000, 4000, 21*time.Millisecond), 1) }, false},
		{"median 0.2 s", func(r *report.Report) { noteFills(r, []float64{9, 0.2, 0.1}, 1) }, true},
		{"median 0.21 s", func(r *report.Report) { noteFills(r, []float64{0.1, 0.21, 9}, 1) }, false},
	} {
		r := report.New("chat")
		c.note(r)
		if len(r.Targets) != 1 || r.Targets[0].Met != c.met {
			t.Errorf("%s: %+v", c.name, r.Targets)
		}
	}
}

// The benchmark fails if the server acknowledges messages without pushing them to the room.
func TestPushesMustBeMade(t *testing.T) {
	for pushes, ok := range map[int64]bool{4000: true, 3900: true, 3000: false, 1000: false, 0: false} {
		r := report.New("chat")
		noteClosed(r, measured(1000, pushes, 1000), 1)
		if r.OK != ok {
			t.Errorf("%d pushes: %+v", pushes, r.Checks)
		}
	}
}

// Each room's members are split evenly over two nodes. Together, the rooms of each shard have members on all nodes.
func TestMembersAreOnTwoNodes(t *testing.T) {
	for nodes := 2; nodes <= 4; nodes++ {
		homes := map[[2]int]bool{}
		for room := range rooms {
			on := map[int]int{}
			for index := range load.RoomTalkers {
				on[nodeOf(room+index*rooms, rooms, nodes)]++
			}
			for node, members := range on {
				homes[[2]int{room % nodes, node}] = true
				if len(on) != 2 || members != 2 {
					t.Errorf("of %d nodes room %d has %d members on node %d", nodes, room, members, node)
				}
			}
		}
		if len(homes) != nodes*nodes {
			t.Errorf("%d nodes: %v", nodes, homes)
		}
	}
}
