package matchmaker

import (
	"errors"
	"testing"
	"testing/synctest"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// TestAPartyWaitsForConfirmations checks that adding a party's ticket is retried a few times while a member has an
// unconfirmed match. Other errors must not be retried.
func TestAPartyWaitsForConfirmations(t *testing.T) {
	for name, x := range map[string]struct {
		errs []error
		want error
	}{
		"late":      {[]error{errMatched, errMatched}, nil},
		"never":     {[]error{errMatched, errMatched, errMatched, errMatched}, errMatched},
		"elsewhere": {[]error{errElsewhere}, errElsewhere},
	} {
		synctest.Test(t, func(t *testing.T) {
			err := adder{&grid.Services{Clock: clock.Real()}}.retryWhileMatched(t.Context(), func() (err error) {
				if len(x.errs) > 0 {
					err, x.errs = x.errs[0], x.errs[1:]
				}
				return err
			})
			if !errors.Is(err, x.want) {
				t.Errorf("%s: %v, want %v", name, err, x.want)
			}
		})
	}
}
