package fault_test

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

func TestIdentity(t *testing.T) {
	full := fault.Define(fault.ResourceExhausted, "party.full", "the party is full").Formerly("no room")
	released := fault.New(fault.ResourceExhausted, "no room")
	if got, want := full.AtLevel(3).Append(nil), released.Append(nil); !bytes.Equal(got, want) {
		t.Errorf("at level 3 the error is stored as %q, want %q", got, want)
	}
	for sent, want := range map[*fault.Error]bool{
		full.AtLevel(4): true,
		released:        true,
		fault.Define(fault.ResourceExhausted, "party.full", "reworded by a later release"): true,
		fault.Define(fault.ResourceExhausted, "room.full", "the party is full"):            false,
		fault.New(fault.InvalidArgument, "no room"):                                        false,
		fault.New(fault.ResourceExhausted, "another"):                                      false,
	} {
		received := fmt.Errorf("join: %w", fault.Read(new(pack.NewCursor(sent.Append(nil)))))
		if got := errors.Is(received, full); got != want {
			t.Errorf("errors.Is(%+v, full) = %v, want %v", *sent, got, want)
		}
	}
}
