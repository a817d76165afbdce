package callback

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/nk"
)

// providerDepth is the context key for the number of providers that are waiting for a call.
type providerDepth struct{}

// providerDepthMax stops a provider that calls itself before it has used up its budget.
const providerDepthMax = 4

// callProvider reserves a VM for the function k, passes it to call, and logs any error. The user
// may be zero.
//
// Go code cannot be interrupted, so it returns when ctx ends even if call is still running. The
// function keeps its place in its budget until it returns. After an error, the caller must not read
// anything that call writes.
func (s *Set) callProvider(
	ctx context.Context, k nk.Key, user grid.ID, call func(nk.VM, Run) error,
) error {
	depth, _ := ctx.Value(providerDepth{}).(int)
	if depth == providerDepthMax {
		return fault.New(fault.FailedPrecondition,
			"at most %d providers can call each other", providerDepthMax)
	}
	// The function may outlive the request, so it gets none of the request's values. That also
	// keeps its calls out of a job's history.
	own := context.WithValue(context.Background(), providerDepth{}, depth+1)
	own, cancel := context.WithCancel(budget.For(own, user))
	defer cancel()
	done := make(chan error, 1)
	go func() {
		by := &grid.Caller{User: user, Server: user == grid.ID{}}
		done <- s.Runtime.EnterFor(own, k, by, func(vm nk.VM, run Run) error {
			if err := call(vm, run); err != nil {
				return s.Runtime.Fail(k.Mode+" of "+k.Name, err)
			}
			return nil
		})
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		late := fault.New(fault.Unavailable, "The provider %q did not answer in time.", k.Name)
		late.Retry = time.Second
		return late
	}
}
