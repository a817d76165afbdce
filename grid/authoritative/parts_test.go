package authoritative

import (
	"bytes"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/match"
)

// TestPartsModel interrupts checkpoints, repeats their commands late, and replaces the host. The slot must always have
// the last checkpoint that was completed.
func TestPartsModel(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s, c := New(), sample(1)
		key := match.Key(c.ID)
		_, _ = apply(s, kindStart, c.append(nil))
		want := c.checkpoint
		var sent [][]byte
		for step := range byte(20) {
			if rapid.IntRange(0, 4).Draw(rt, "takeover") == 0 {
				c.epoch++
				c.version = 0
				_, _ = apply(s, kindClaim, c.append(nil))
			}
			c.version++
			var whole []byte
			for index := range rapid.IntRange(0, 3).Draw(rt, "parts") {
				p := partCommand{key, c.host, c.epoch, c.version, index, []byte{step, byte(index)}}
				whole = append(whole, p.data...)
				sent = append(sent, p.Codec().Append(nil, p))
				if _, err := apply(s, kindPart, sent[len(sent)-1]); err != nil {
					rt.Fatal(err)
				}
				_, _ = apply(s, kindPart, rapid.SampledFrom(sent).Draw(rt, "duplicate"))
				s = gridtest.Recode(t, Decode, s)
			}
			c.checkpoint = nil // an update without a checkpoint keeps the previous one
			if rapid.Bool().Draw(rt, "complete") {
				c.checkpoint = []byte{step}
				want = append(whole, step)
			}
			_, _ = apply(s, kindUpdate, c.append(nil))
			if got := checkpointOf(rt, s, c); !bytes.Equal(got, want) {
				rt.Fatalf("the checkpoint is %x, want %x", got, want)
			}
		}
		_, _ = apply(s, kindEnd, c.append(nil))
		if _, checkpoints := s.Sizes(); checkpoints.Bytes != 0 || s.parts.Len() != 0 {
			rt.Fatalf("the match has left %+v", checkpoints)
		}
	})
}

func TestOvertakenCheckpointIsIgnored(t *testing.T) {
	s, c := New(), sample(1)
	_, _ = apply(s, kindStart, c.append(nil))
	for version := range uint64(2) {
		p := partCommand{match.Key(c.ID), c.host, c.epoch, 1 + version, 0, []byte("head")}
		_, _ = apply(s, kindPart, p.Codec().Append(nil, p))
	}
	c.version, c.checkpoint = 1, []byte("tail")
	_, _ = apply(s, kindUpdate, c.append(nil))
	if got := checkpointOf(t, s, c); string(got) != "first" {
		t.Errorf("the checkpoint is %q", got)
	}
}

func checkpointOf(t rapid.TB, s *Matches, c *change) (whole []byte) {
	claimed, err := call.Reply[claimReply](apply(s, kindClaim, c.append(nil)))
	for index := 0; index < claimed.parts && err == nil; index++ {
		var part partReply
		part, err = s.getPart(partQuery{match.Key(c.ID), index})
		whole = append(whole, part.data...)
	}
	if err != nil {
		t.Fatal(err)
	}
	return append(whole, claimed.checkpoint...)
}

func TestAppendFillsParts(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		s, c := New(), sample(1)
		_, _ = apply(s, kindStart, c.append(nil))
		want := bytes.Clone(c.checkpoint)
		for step := range byte(4) {
			c.version++
			size := rapid.SampledFrom([]int{0, 1, partBytesMax - 5, partBytesMax}).Draw(rt, "size")
			data := bytes.Repeat([]byte{step}, size)
			command := appendPartCommand(nil, partCommand{match.Key(c.ID), c.host, c.epoch, c.version, 0, data})
			for range 2 {
				if _, err := apply(s, kindAppend, command); err != nil {
					rt.Fatal(err)
				}
			}
			want = append(want, data...)
		}
		if got := checkpointOf(rt, gridtest.Recode(t, Decode, s), c); !bytes.Equal(got, want) {
			rt.Fatalf("the checkpoint has %d bytes, want %d", len(got), len(want))
		}
	})
}
