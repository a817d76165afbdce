package matchmaker

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/clock"
)

// refusing answers commands with errors, and then takes them.
type refusing struct {
	grid.Calls
	errs []error
}

func (r *refusing) Command(context.Context, grid.Slot, grid.Kind, []byte) (_ []byte, err error) {
	if len(r.errs) > 0 {
		err, r.errs = r.errs[0], r.errs[1:]
	}
	return nil, err
}

// TestAPartyWaitsForConfirmations: its ticket is tried again while a member has a match, but not for ever, and not
// after any other error.
func TestAPartyWaitsForConfirmations(t *testing.T) {
	for name, x := range map[string]struct {
		errs []error
		want error
	}{
		"late":     {[]error{errMatched, errMatched}, nil},
		"never":    {[]error{errMatched, errMatched, errMatched, errMatched}, errMatched},
		"too many": {[]error{errTooMany}, errTooMany},
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := (desk{&refusing{errs: x.errs}, clock.Real()}).put(t.Context(), nil); !errors.Is(err, x.want) {
				t.Errorf("%s: %v, want %v", name, err, x.want)
			}
		})
	}
}
