package slot

import (
	"bytes"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// TestLevelOne checks that at feature level 1, commands from later levels change no state and fail with the same error
// as in the older release.
func TestLevelOne(t *testing.T) {
	released := map[grid.Kind]string{ // the older release's error message for each command
		leaderboard.KindWrite: "boards have no command 0x0105",
		0x0106:                "boards have no command 0x0106",
		0x0107:                "boards have no command 0x0107",
		0x0108:                "boards have no command 0x0108",
		0x0109:                "boards have no command 0x0109",
		0x010b:                "boards have no command 0x010b",
		0x010c:                "boards have no command 0x010c",
		0x0188:                "boards have no command 0x0188",
		0x0184:                "boards have no command 0x0184",
		0x0185:                "boards have no command 0x0185",
		0x0186:                "boards have no command 0x0186",
		0x010a:                "boards have no command 0x010a",
		0x0187:                "boards have no command 0x0187",
		0x0189:                "boards have no command 0x0189",
		0x010d:                "boards have no command 0x010d",
		0x010e:                "boards have no command 0x010e",
		0x010f:                "boards have no command 0x010f",
		0x018e:                "boards have no command 0x018e",
		session.KindJoin:      "sessions have no command 0x0205",
		session.KindLeave:     "sessions have no command 0x0206",
		session.KindKnows:     "sessions have no command 0x0289",
		session.KindOnceKnown: "sessions have no command 0x028a",
		session.KindRelease:   "sessions have no command 0x028d",
		session.KindAdmit:     "sessions have no command 0x028e",
		session.KindSeek:      "sessions have no command 0x028f",
		0x0292:                "sessions have no command 0x0292",
		0x0293:                "sessions have no command 0x0293",
		0x0294:                "sessions have no command 0x0294",
		0x0383:                "presences have no command 0x0383",
		0x0494:                "chat has no command 0x0494",
		0x0495:                "chat has no command 0x0495",
		0x0496:                "chat has no command 0x0496",
		0x0497:                "chat has no command 0x0497",
		0x049a:                "chat has no command 0x049a",
		0x049c:                "chat has no command 0x049c",
	}
	later := 0
	for i := range features.All {
		f := &features.All[i]
		for _, op := range append(f.Ops(grid.Services{}), f.Internal...) {
			if !op.Write || max(op.Since, f.Since) < 2 {
				continue
			}
			later++
			text := released[op.Kind]
			if f.Since > 1 {
				text = fault.Of(unknownKind(op.Kind)).Message
			}
			s, plain := New(), New()
			c := (&Command{Kind: op.Kind, Body: pack.AppendArray(nil, 0)}).as(1, 1, 1)
			got := s.Apply(&grid.Turn{FeatureLevel: 1}, second, c, nil)
			in := pack.NewCursor(got[1:])
			if e, err := fault.Decode(&in); err != nil || e.Code != fault.Unimplemented || e.Message != text {
				t.Errorf("%s: %v, %v, want %q", op.Name, e, err, text)
			}
			c.Kind = 0x7777 // compare with a slot that receives an unknown command
			plain.Apply(&grid.Turn{FeatureLevel: 1}, second, c, nil)
			s.requests, plain.requests = requests{}, requests{}
			if !bytes.Equal(gridtest.Encode(s), gridtest.Encode(plain)) {
				t.Errorf("%s has left something", op.Name)
			}
		}
	}
	if later < len(released) {
		t.Errorf("%d commands of later levels, want %d at the least", later, len(released))
	}
}

// TestNoCommand checks that each feature's error for an unknown command starts with Feature.Lacks. The slot builds the
// same error for commands above the active feature level.
func TestNoCommand(t *testing.T) {
	for i := range features.All {
		f := &features.All[i]
		if f.State.New == nil {
			continue
		}
		kind := f.Kinds | 0x7f
		_, err := f.State.New().Apply(&grid.Turn{}, kind, pack.AppendArray(nil, 0), nil)
		if want := grid.NoCommand(f.Lacks, kind); err == nil || err.Error() != want.Error() {
			t.Errorf("%v, want %v", err, want)
		}
	}
}
