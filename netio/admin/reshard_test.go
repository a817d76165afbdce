package admin

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
)

// heard is a fake Controller that records the last call.
type heard struct{ last string }

func (h *heard) Plan(_ context.Context, w *ReshardRequest) (*Plan, error) {
	h.last = fmt.Sprintf("plan %d %v %v-%v to %d %v", w.Add, w.Remove, len(w.Slots), w.Slots, w.To, w.Balance)
	return &Plan{Version: 7}, nil
}

func (h *heard) Reshard(_ context.Context, w *ReshardRequest, version uint64) error {
	h.last = fmt.Sprintf("add %d by plan %d", w.Add, version)
	return fault.New(fault.Aborted, "plan it again")
}

func (h *heard) Moves(context.Context) Moves { return Moves{Paused: true, Rate: 5} }

func (h *heard) SetPace(_ context.Context, paused *bool, rate *uint64) error {
	h.last = ""
	if paused != nil {
		h.last = fmt.Sprint("paused ", *paused)
	}
	if rate != nil {
		h.last += fmt.Sprint("rate ", *rate)
	}
	return nil
}

func (h *heard) Cancel(context.Context) error { h.last = "cancel"; return nil }
func (h *heard) Drain(_ context.Context, n uint32, u bool) error {
	h.last = fmt.Sprint(n, u)
	return nil
}
func (h *heard) Transfer(_ context.Context, s int, n uint32) error {
	h.last = fmt.Sprint(s, n)
	return nil
}

// TestOrders checks that valid resharding requests reach the Controller, and that invalid ones get an explanatory
// error. It also checks that pausing migration and setting its rate are independent, so that operators do not overwrite
// each other's changes.
func TestOrders(t *testing.T) {
	var h heard
	s := started(t, func(o *Options) { o.Node.Controller = &h })
	for _, c := range []struct {
		path   string
		status int
		want   string // text expected in the recorded Controller call or in the error response
	}{
		{"/admin/reshard?add=2", 200, "plan 2 []"},
		{"/admin/reshard?remove=1,3", 200, "plan 0 [1 3]"},
		{"/admin/reshard?slots=4094-4095&to=1", 200, "2-[4094 4095] to 1"},
		{"/admin/reshard?slots=7&to=1", 200, "1-[7] to 1"},
		{"/admin/reshard?balance=1", 200, "true"},
		{"/admin/reshard?add=2&version=7", 409, "plan it again"},
		{"/admin/reshard?add=2&version=x", 400, "version of a plan"},
		{"/admin/reshard?slots=4095-4096&to=1", 400, "from 0 to 4095"},
		{"/admin/reshard?slots=5-4&to=1", 400, "from 0 to 4095"},
		{"/admin/reshard?slots=5", 400, "a shard"},
		{"/admin/reshard?slots=5&to=-1", 400, "a shard"},
		{"/admin/reshard?remove=1,", 400, "remove=SHARDS"},
		{"/admin/reshard?add=0", 400, "add=COUNT"},
		{"/admin/reshard?add=1&balance=1", 400, "exactly one of"},
		{"/admin/reshard", 400, "exactly one of"},
		{"/admin/moves?do=pause", 200, "paused true"},
		{"/admin/moves?do=resume", 200, "paused false"},
		{"/admin/moves?rate=9", 200, "rate 9"},
		{"/admin/moves?rate=-9", 400, "bytes per second"},
		{"/admin/moves?do=cancel", 200, "cancel"},
		{"/admin/moves?do=stop", 400, "pause, resume or cancel"},
		{"/admin/drain?node=3", 200, "3 false"},
		{"/admin/drain?node=3&undo=1", 200, "3 true"},
		{"/admin/drain?node=x", 400, "a node number"},
		{"/admin/drain?node=65536", 400, "a node number"},
		{"/admin/transfer?shard=1&node=2", 200, "1 2"},
		{"/admin/transfer?shard=-1&node=2", 400, "must be numbers"},
	} {
		h.last = ""
		status, _, said := ask(t, s, "POST", c.path, "", "Bearer "+token)
		if status == 200 {
			said = h.last
		}
		if status != c.status || !strings.Contains(said, c.want) {
			t.Errorf("%s: %d %s, want %d %q", c.path, status, said, c.status, c.want)
		}
	}
}
