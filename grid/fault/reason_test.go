package fault_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

func TestIdentity(t *testing.T) {
	full := fault.Define(fault.ResourceExhausted, "party.full", "the party is full")
	for sent, want := range map[*fault.Error]bool{
		full: true,
		fault.New(fault.ResourceExhausted, "the party is full"):                            true,
		fault.Define(fault.ResourceExhausted, "party.full", "reworded by a later release"): true,
		fault.Define(fault.ResourceExhausted, "room.full", "the party is full"):            false,
		fault.New(fault.InvalidArgument, "the party is full"):                              false,
		fault.New(fault.ResourceExhausted, "another"):                                      false,
	} {
		received := fmt.Errorf("join: %w", fault.Read(new(pack.NewCursor(sent.Append(nil)))))
		if got := errors.Is(received, full); got != want {
			t.Errorf("errors.Is(%+v, full) = %v, want %v", *sent, got, want)
		}
	}
}
