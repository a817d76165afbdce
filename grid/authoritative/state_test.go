package authoritative

import (
	"bytes"
	"log/slog"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

type nowhere struct{}

func (nowhere) Send(grid.Slot, grid.Kind, []byte) {}

func sample(n byte) *change {
	return &change{ID: match.NewID(match.Authoritative, grid.ID{n}), Rate: 10,
		Module: "m", host: 1, checkpoint: []byte("first"), leave: []Player{{5, grid.ID{1}, "ann"}}}
}

func apply(s *Matches, kind grid.Kind, body []byte) ([]byte, error) {
	return s.Apply(&grid.Turn{Outbox: nowhere{}}, kind, body, nil)
}

// TestModel applies commands that may be stale or duplicated. Only a match's current host may change the match's
// record. The record must never revert to an older version, and the next host must receive the latest checkpoint.
func TestModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s, model := New(), map[grid.ID]record{}
		for range 60 {
			c := sample(rapid.ByteRange(1, 2).Draw(t, "match"))
			kind := rapid.SampledFrom([]grid.Kind{kindStart, kindClaim, kindUpdate, kindEnd, kindAppend, kindClose}).
				Draw(t, "kind")
			c.host, c.epoch = grid.Origin(rapid.IntRange(1, 2).Draw(t, "host")), rapid.Uint64Max(2).Draw(t, "epoch")
			c.version, c.checkpoint = rapid.Uint64Max(4).Draw(t, "version"), nil
			if rapid.Bool().Draw(t, "saves") {
				c.checkpoint = []byte{byte(c.version)}
			}
			was, found := model[c.ID]
			frozen := s.Clone()
			before := gridtest.Encode(frozen)
			body := c.append(nil)
			if kind == kindAppend {
				body = appendPartCommand(nil, partCommand{match.Key(c.ID), c.host, c.epoch, c.version, 0, c.checkpoint})
			}
			reply, err := apply(s, kind, body)
			next, own := was, found && was.host == c.host && was.epoch == c.epoch
			claims, starts := found && kind == kindClaim && c.epoch == was.epoch+1, !found && kind == kindStart
			switch {
			case starts:
				model[c.ID] = c.record
			case claims:
				next.host, next.epoch, next.version = c.host, c.epoch, 0
				model[c.ID] = next
			case own && kind == kindEnd:
				delete(model, c.ID)
			case own && kind == kindClose:
				next.closed = true
				model[c.ID] = next
			case own && kind == kindAppend && c.version > was.version:
				next.version = c.version
				next.checkpoint = slices.Concat(was.checkpoint, c.checkpoint)
				model[c.ID] = next
			case own && kind == kindUpdate && c.version > was.version:
				if next.version = c.version; c.checkpoint != nil {
					next.checkpoint = c.checkpoint
				}
				model[c.ID] = next
			}
			if (err == nil) != (own || claims || starts) || err == nil && kind == kindClaim &&
				!bytes.HasSuffix(reply, pack.AppendBytes(nil, was.checkpoint)) {
				t.Fatalf("%#x of %+v on %+v: %x, %v", kind, c, was, reply, err)
			}
			want := New()
			for _, r := range model {
				want.put(nil, nil, r)
			}
			if !bytes.Equal(gridtest.Encode(s), gridtest.Encode(want)) ||
				!bytes.Equal(gridtest.Encode(frozen), before) {
				t.Fatalf("after %#x of %+v on %+v the state, or its clone, is another", kind, c, was)
			}
			s = gridtest.Recode(t, Decode, s)
		}
	})
}

func TestSlotIsFull(t *testing.T) {
	for level, limit := range map[uint64]int{2: 256, 3: MatchesPerSlotMax} {
		s := New()
		for i := range limit + 1 {
			c := sample(byte(i))
			c.ID[1] = byte(i >> 8)
			_, err := s.Apply(&grid.Turn{Outbox: nowhere{}, FeatureLevel: level}, kindStart, c.append(nil), nil)
			if (fault.CodeOf(err) == fault.ResourceExhausted) != (i == limit) {
				t.Fatalf("level %d, match %d: %v", level, i, err)
			}
		}
	}
}

// TestStartedElsewhere checks that a new leader takes over a match that the old leader created, even if the start
// command commits after the new leader has scanned its slots.
func TestStartedElsewhere(t *testing.T) {
	for _, runsHere := range []bool{false, true} {
		h, c := NewHost(Options{}), sample(1)
		if runsHere {
			h.loops.Store(c.ID, newLoop(h, c.record))
		}
		turn := grid.Turn{Outbox: nowhere{}, Effects: new(grid.Effects)}
		if _, err := New().Apply(&turn, kindStart, c.append(nil), nil); err != nil {
			t.Fatal(err)
		}
		if h.Notice(turn.Effects); (len(h.rescan) == 0) != runsHere {
			t.Errorf("it runs here: %v; the host looks %d times", runsHere, len(h.rescan))
		}
	}
}

func FuzzDecode(f *testing.F) {
	s := New()
	_, _ = apply(s, kindStart, sample(1).append(nil))
	use := func(_ *testing.T, s *Matches) { _, _ = apply(s, kindStart, sample(2).append(nil)) }
	gridtest.FuzzDecode(f, Decode, use, s)
}

// FuzzMessages checks that arbitrary commands, client requests, host messages and checkpoints are handled safely.
func FuzzMessages(f *testing.F) {
	c := sample(1)
	who := Applicant{Player: c.leave[0], Metadata: map[string]string{"a": "b"}}
	f.Add(c.append(nil))
	f.Add(who.append(newMessage(askJoin, c.ID, applicantFields)))
	f.Add((&JoinRequest{c.ID, who.Metadata, true, true}).Append(nil))
	f.Add((&match.DataEvent{Kind: grid.StreamMatch, ID: c.ID}).Append([]byte{tellData}))
	h := NewHost(Options{Cluster: Alone{}, Clock: clock.Real(), Log: slog.New(slog.DiscardHandler),
		Open: func(string, grid.ID, Dispatcher) (Handler, error) { return nil, errNotFound }})
	h.Connect(nil)
	f.Fuzz(func(t *testing.T, b []byte) {
		s := New()
		for kind := kindStart; kind <= kindClose; kind++ {
			_, _ = apply(s, kind, b)
			s = gridtest.Recode(t, Decode, s)
		}
		at := func() *pack.Cursor { return new(pack.NewCursor(b)) }
		_, _ = readCreate(at(), 2)
		_, _ = readJoin(at(), 3)
		_, _ = readSignal(at(), 2)
		_, _ = decodeJoinReply(at())
		_, _ = readAnswer(b)
		if newLoop(h, c.record).restore(b) == nil {
			t.Error("a match goes on without a handler")
		}
		h.Take(1, b, nil)
		answered := make(chan []byte, 1)
		h.Take(1, b, func(answer []byte) { answered <- answer })
		<-answered
	})
}
