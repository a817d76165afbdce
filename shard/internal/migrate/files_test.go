package migrate

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard"
)

const (
	periodRecords = 10
	periodBytes   = periodRecords * recordBytes
)

// history implements Files for a board that resets every minute. Both shards use one store.
type history struct {
	*twoShards
	board string
	// afterSeal is called once the mover has sealed the board's slot.
	afterSeal func()
	isFull    atomic.Bool // the source's disk has no room
	offered   atomic.Int32
}

// newHistory returns a node on which a batch of slots is about to move. The first has the board.
func newHistory(t *testing.T) (*history, []grid.Slot) {
	h := &history{twoShards: newTwoShards(t, 100e6), board: "h", afterSeal: func() {}}
	h.files = h
	store := new(gridtest.Segments)
	for _, m := range h.machines {
		m.UseSegments(store)
	}
	slots := h.planMoves(8)
	for i := 0; grid.SlotOf(h.board) != slots[0]; i++ {
		h.board = strconv.Itoa(i)
	}
	h.writeBoard(leaderboard.KindCreate,
		&leaderboard.CreateRequest{Board: h.board, Schedule: "* * * * *", Keep: leaderboard.KeepForever})
	return h, slots
}

func (h *history) writeBoard(kind grid.Kind, r grid.Request) {
	c := &slot.Command{Slot: grid.SlotOf(h.board), Kind: kind, Body: r.Append(pack.AppendArray(nil, r.Fields()))}
	got := h.apply(0, c)
	if err := got.err(); err != nil {
		h.t.Error(err)
	}
}

// playPeriod fills a period and closes it.
func (h *history) playPeriod() {
	for owner := range periodRecords {
		h.writeBoard(leaderboard.KindSubmit, &leaderboard.SubmitRequest{Board: h.board, Owner: grid.ID{byte(owner + 1)},
			Metadata: strings.Repeat("x", recordBytes)})
	}
	time.Sleep(time.Minute)
	h.writeBoard(leaderboard.KindSubmit, &leaderboard.SubmitRequest{Board: h.board, Owner: grid.ID{1}})
}

func (h *history) Seal(number int, s grid.Slot) error {
	if s == grid.SlotOf(h.board) {
		defer h.afterSeal()
	}
	return h.sealWith(func(admit slot.Admit, pause func() error) (bool, error) {
		return h.machines[number].Seal(s, time.Now().Unix(), admit, pause)
	})
}

func (h *history) SealCopy(number int, copied *slot.Slot) error {
	return h.sealWith(func(admit slot.Admit, pause func() error) (bool, error) {
		return h.machines[number].SealCopy(copied, admit, pause)
	})
}

func (h *history) sealWith(seal func(slot.Admit, func() error) (bool, error)) (refusal error) {
	admit := func(_ string, writes, _ int64) bool {
		if h.isFull.Load() {
			refusal = &disk.NoRoomError{Needed: writes}
		}
		return refusal == nil
	}
	for {
		more, err := seal(admit, func() error { return nil })
		if err != nil {
			return err
		}
		if !more {
			return refusal
		}
	}
}

func (h *history) Offer(_ context.Context, o shard.FileOffer) (map[uint32]shard.FileStatus, []uint32) {
	if len(o.Slots) > 0 {
		h.offered.Store(int32(len(o.Slots[0].Files)))
	}
	return map[uint32]shard.FileStatus{1: {Known: true, Complete: true, Decoded: true}}, []uint32{1}
}

// checkMoved checks that the target has all periods, and that they came as files.
func (h *history) checkMoved(periods int) {
	h.t.Helper()
	if left := h.pending(); len(left) > 0 {
		h.t.Fatalf("slots %v are left", left)
	}
	files, err := h.machines[1].SlotSegments(grid.SlotOf(h.board))
	if err != nil || len(files) != periods || int(h.offered.Load()) != periods {
		h.t.Errorf("of %d periods, %d were offered, and the target has %d: %v",
			periods, h.offered.Load(), len(files), err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.sent > periodBytes/100 {
		h.t.Errorf("the parts have %d bytes, and a period has %d", h.sent, periodBytes)
	}
}

func TestPeriodThatClosesAsTheMoveBeginsMovesAsAFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, _ := newHistory(t)
		h.playPeriod()
		h.afterSeal = h.playPeriod
		h.start(h.execute)
		time.Sleep(9 * time.Minute)
		h.checkMoved(1 + listingsMax)
	})
}

func TestPeriodThatCannotBeWrittenKeepsOnlyItsSlotWaiting(t *testing.T) {
	for _, closes := range []string{"before the move", "as the move begins"} {
		t.Run(closes, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h, slots := newHistory(t)
				h.isFull.Store(true)
				h.afterSeal = func() {
					h.afterSeal = func() {}
					h.playPeriod()
				}
				if closes == "before the move" {
					h.afterSeal()
				}
				m := h.start(h.execute)
				time.Sleep(2 * time.Minute)
				if left := h.pending(); !slices.Equal(left, slots[:1]) {
					t.Fatalf("slots %v are left, want %v", left, slots[:1])
				}
				if failing := m.Failing(); len(failing) != 1 || !failing[0].NoRoom() {
					t.Errorf("the failing moves are %v", failing)
				}
				h.isFull.Store(false)
				time.Sleep(2 * roomPause)
				h.checkMoved(1)
			})
		})
	}
}
