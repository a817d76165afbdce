package chat

import (
	"bytes"
	"encoding/hex"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

// serverKeeping returns a backend caller whose configuration limits each channel's in-memory messages to the given
// number of bytes.
func serverKeeping(keep int) grid.Caller {
	c := server
	c.Limits = &grid.Limits{grid.TailBytesBound: keep}
	return c
}

// messageBytesSent is the approximate encoded size of a test message with 1,000 bytes of content.
const messageBytesSent = 1035

// sendAs sends n messages of 1 KB and archives them.
func sendAs(t testing.TB, c *Channels, s *memArchive, who grid.Caller, n int) {
	t.Helper()
	for range n {
		r := SendRequest{lobby, strings.Repeat("x", 1000)}
		if _, err := do(c, s, &who, KindSend, 1, &r, DecodeSendReply); err != nil {
			t.Fatal(err)
		}
	}
	archiveAll(t, c, s, 1<<20)
}

// TestTailKeepsWhatIsConfigured changes the configured size of a channel's in-memory history. A smaller size drops
// messages on the next send, and a larger size lets more accumulate. Edits and archiving keep the size that the last
// send specified. All messages must stay readable throughout.
func TestTailKeepsWhatIsConfigured(t *testing.T) {
	c, s := New(), newMemArchive()
	total := 0
	for _, step := range []struct{ keep, sent, tail int }{
		{0, 250, TailBytes / messageBytesSent},
		{1 << 30, 10, 256}, // with the largest size, the limit of 256 messages is reached first
		{100 << 10, 1, 100 << 10 / messageBytesSent},
		{1, 1, KeepBytesMin / messageBytesSent},
		{KeepBytesMax, 100, KeepBytesMin/messageBytesSent + 100},
	} {
		sendAs(t, c, s, serverKeeping(step.keep), step.sent)
		total += step.sent
		x, _ := c.byKey.Get(lobby)
		for _, r := range []UpdateRequest{{Key: lobby, Seq: x.last, Content: "y"},
			{Key: lobby, Seq: x.last, Content: strings.Repeat("x", 1000)}} {
			if _, err := do(c, s, &server, KindUpdate, 1, &r, DecodeChangeReply); err != nil {
				t.Fatal(err)
			}
		}
		archiveAll(t, c, s, 1<<20)
		x, _ = c.byKey.Get(lobby)
		if n := x.tail.len(); n > step.tail || n < step.tail*9/10 {
			t.Errorf("configured %d, the tail has %d messages, want about %d", step.keep, n, step.tail)
		}
		for from := 1; from <= total; from += 100 {
			r := HistoryRequest{lobby, uint64(from), 100, false}
			got, err := ask(c, s, KindHistory, &r, DecodeHistoryReply)
			if err != nil || len(got.Messages) != min(100, total-from+1) {
				t.Fatalf("from %d: %d messages, %v", from, len(got.Messages), err)
			}
			for i, m := range got.Messages {
				if m.Seq != uint64(from+i) {
					t.Fatalf("message %d stands at %d", m.Seq, from+i)
				}
			}
		}
	}
}

// TestFullTailTakesMessages checks that a channel whose in-memory history is full still accepts messages, as long as
// the earlier messages are archived.
func TestFullTailTakesMessages(t *testing.T) {
	c, s := New(), newMemArchive()
	for range 300 {
		who := serverKeeping(KeepBytesMax)
		r := SendRequest{lobby, strings.Repeat("x", ContentBytesMax)}
		if _, err := do(c, s, &who, KindSend, 1, &r, DecodeSendReply); err != nil {
			t.Fatal(err)
		}
		archiveAll(t, c, s, 1<<20)
	}
}

// TestReplicasAgree applies commands from nodes that are configured with different in-memory history sizes. The
// replicas must stay equal, even across snapshot restores.
func TestReplicasAgree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		nodes := [2]grid.Caller{}
		for i := range nodes {
			keep := rapid.SampledFrom([]int{0, KeepBytesMin, 50_000, KeepBytesMax}).Draw(t, "configured")
			nodes[i] = serverKeeping(keep)
		}
		replicas, stamp := [2]*Channels{New(), New()}, int64(0)
		apply := func(kind grid.Kind, body []byte) {
			stamp++
			var out [2][]byte
			var codes [2]fault.Code
			for i, c := range replicas {
				reply, err := c.Apply(&grid.Turn{Stamp: stamp, Members: everyone{}}, kind, body, nil)
				out[i], codes[i] = reply, fault.CodeOf(err)
			}
			if !bytes.Equal(out[0], out[1]) || codes[0] != codes[1] {
				t.Fatalf("replies %x, %v and %x, %v", out[0], codes[0], out[1], codes[1])
			}
		}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				_, done := replicas[0].Backlog(1 << 20)
				for _, r := range done {
					apply(KindArchived, r.Append([]byte{0x93}))
				}
			case 1:
				replicas[1] = gridtest.Recode(t, Decode, replicas[1])
			default:
				node := &nodes[rapid.IntRange(0, 1).Draw(t, "node")]
				r := SendRequest{rapid.SampledFrom(rooms).Draw(t, "room"), strings.Repeat("x", 1000)}
				_, body, err := prepare(newMemArchive(), node, KindSend, &r)
				if err != nil {
					t.Fatal(err)
				}
				for range rapid.IntRange(1, 30).Draw(t, "messages") {
					apply(KindSend, body)
				}
			}
			if !bytes.Equal(gridtest.Encode(replicas[0]), gridtest.Encode(replicas[1])) {
				t.Fatal("the replicas differ")
			}
		}
	})
}

// TestKeepFormat pins how a channel's in-memory history size is encoded in commands and snapshots. A missing field
// means the default size, TailBytes.
func TestKeepFormat(t *testing.T) {
	const key = "c406026c6f626279"
	const command = key + "a26869" + goldenUser + goldenSession + "c3c3"
	const numbers = "01010001" + "0000000000"
	const message = "96010700" + goldenUser + goldenSession + "a26869"
	for _, x := range []struct {
		keep, most     int
		command, state string
	}{
		{0, 0, "96" + command, "9a" + key + numbers}, // The default size is omitted, as in the original format.
		{TailBytes, 0, "96" + command, "9a" + key + numbers},
		{0, 5, "97" + command + "05", ""},
		{4096, 5, "98" + command + "05cd1000", ""},
		{4096, 0, "98" + command + "00cd1000", "9b" + key + numbers + "cd1000"},
	} {
		who := serverKeeping(x.keep)
		who.User, who.Session = goldenMessage.Sender, 0xabc
		who.Limits[grid.ChannelsBound] = x.most
		_, body, err := prepare(newMemArchive(), &who, KindSend, &SendRequest{lobby, "hi"})
		if got := hex.EncodeToString(body); got != x.command || err != nil {
			t.Errorf("keep %d, most %d: %v\ngot  %s\nwant %s", x.keep, x.most, err, got, x.command)
		}
		if x.state == "" {
			continue // the command would exceed the channel limit
		}
		c := New()
		if _, err := c.Apply(&grid.Turn{Stamp: 7, Members: everyone{}}, KindSend, body, nil); err != nil {
			t.Fatal(err)
		}
		want := gridtest.Stream([]byte{0x91, 1}, hexed(x.state), hexed(message))
		if got := gridtest.Encode(c); !bytes.Equal(got, want) {
			t.Errorf("keep %d:\ngot  %x\nwant %x", x.keep, got, want)
		}
		if got := gridtest.Encode(gridtest.Recode(t, Decode, c)); !bytes.Equal(got, want) {
			t.Errorf("keep %d, restored:\ngot  %x\nwant %x", x.keep, got, want)
		}
	}
}
