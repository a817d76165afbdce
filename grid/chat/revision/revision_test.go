package revision

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

// TestLimits checks after each command that the state is within its limits, and that clones and snapshots agree.
func TestLimits(t *testing.T) {
	s, random, turn := new(texts), rand.New(rand.NewPCG(1, 2)), new(grid.Turn)
	for i := range 2000 {
		clone, before := s.Clone(), gridtest.Encode(s)
		turn.Stamp += random.Int64N(KeptFor.Microseconds() / 50)
		x := Text{Sender: grid.ID{byte(1 + random.IntN(1+i%8))}, Key: "k", Seq: uint64(i),
			Content: strings.Repeat("x", random.IntN(TextBytesMax))}
		_ = s.keep(turn, x)
		if s.Due() <= turn.Stamp {
			s.Tick(turn)
		}
		size, _ := s.Sizes()
		own, _ := s.list(call.UserQuery{User: x.Sender})
		ownSize, _ := (&texts{own}).Sizes()
		if size.Bytes > SlotBytesMax || ownSize.Bytes > UserBytesMax || s.Due() <= turn.Stamp ||
			!slices.Equal(own.Of("k", x.Seq), []string{x.Content}) {
			t.Fatalf("step %d: %+v, of which the sender has %+v", i, size, ownSize)
		}
		if i%100 == 0 {
			if s.DeleteUser(turn, x.Sender); s.HasUser(x.Sender) {
				t.Fatal("the deleted user's texts are left")
			}
		}
		if s = gridtest.Recode(t, decode, s); !bytes.Equal(gridtest.Encode(clone), before) {
			t.Fatal("the clone has changed")
		}
	}
}

func TestOnePlayerCannotDisplaceAnother(t *testing.T) {
	s, turn := new(texts), new(grid.Turn)
	_ = s.keep(turn, Text{Sender: grid.ID{1}, Content: "an insult"})
	for i := range 2000 {
		_ = s.keep(turn, Text{Sender: grid.ID{2}, Content: fmt.Sprint(i)})
	}
	if !s.HasUser(grid.ID{1}) {
		t.Error("the insult is gone")
	}
}

func TestLongEditsDoNotDisplaceAnInsult(t *testing.T) {
	s, turn := new(texts), new(grid.Turn)
	_ = s.keep(turn, Text{Content: "an insult"})
	for range 100 {
		_ = s.keep(turn, Text{Content: strings.Repeat("x", TextBytesMax)})
	}
	if s.Of("", 0)[0] != "an insult" {
		t.Error("the insult is gone")
	}
}

func FuzzDecode(f *testing.F) {
	gridtest.FuzzDecode(f, decode, func(_ *testing.T, s *texts) {
		_ = s.keep(new(grid.Turn), Text{Sender: grid.ID{1}})
	}, &texts{List{[]Text{{grid.ID{1}, "k", 1, "text", 2}}}})
}
