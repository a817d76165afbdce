package backend

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

// noVM is the VM of Go modules, which neither take turns nor have an instruction budget.
type noVM struct{}

func (noVM) Wait(block func()) { block() }
func (noVM) Spend(int)         {}

// waitingCalls wraps a grid.Calls so that other scripts can run while this script waits for a
// reply.
type waitingCalls struct {
	calls grid.Calls
	vm    VM
}

func (w waitingCalls) Call(
	ctx context.Context, c grid.Caller, kind grid.Kind, q grid.Request,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Call(ctx, c, kind, q) })
	return reply, err
}

func (w waitingCalls) Query(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Query(ctx, slot, kind, body) })
	return reply, err
}

func (w waitingCalls) Command(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Command(ctx, slot, kind, body) })
	return reply, err
}

func (w waitingCalls) Repeat(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) (reply []byte, err error) {
	w.vm.Wait(func() { reply, err = w.calls.Repeat(ctx, slot, kind, body) })
	return reply, err
}

func (w waitingCalls) Compute(ctx context.Context, run func()) (ran bool) {
	w.vm.Wait(func() { ran = w.calls.Compute(ctx, run) })
	return ran
}

func (w waitingCalls) Random(b []byte) { w.calls.Random(b) }

func (w waitingCalls) Seen(guest grid.ID) { w.calls.Seen(guest) }

func (w waitingCalls) AtLevel(level uint64) bool { return w.calls.AtLevel(level) }
