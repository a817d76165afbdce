package maintenance

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

func TestOlder(t *testing.T) {
	for version, want := range map[string]bool{"": true, "beta": true, "1": true, "1.9": true, "1.9.2-rc.7": true,
		"1..9": true, "1.9.3": false, "v1.10-beta": false, "V2": false, "1.9.3.0": false, "2": false, "01.09.03": false,
		"99999999999999999999999": false} {
		if older(version, "1.9.3") != want {
			t.Errorf("%q is older than 1.9.3: want %v", version, want)
		}
	}
}

func TestClosureStartsOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, tester := Gate{Clock: clock.Real()}, grid.ID{1}
		s := Settings{1, Closure{Starts: g.Clock.Micros() + 1e6, Testers: []grid.ID{tester}}, Minimum{Version: "2"}}
		check := func(user grid.ID, version string, want error) {
			t.Helper()
			g.Set(s)
			if err := g.Rules().Check(user, version); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}
		check(grid.ID{2}, "2", nil)
		time.Sleep(time.Second)
		check(grid.ID{2}, "2", ErrClosed)
		check(tester, "2", nil)
		check(tester, "1", ErrOutdated)
		if g.Set(Settings{Revision: 2}); g.Rules() != nil {
			t.Error("an open game has rules")
		}
	})
}

func TestRefusedClientsAreSpreadOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, perSecond := Gate{Clock: clock.Real()}, map[time.Duration]int{}
		for range 600_000 { // twice what fits into the longest wait
			wait := g.NextTry().Truncate(time.Second)
			if perSecond[wait]++; perSecond[wait] > 1000 || wait < retryMin || wait > retryMin+retryMax {
				t.Fatalf("%d clients return after %v", perSecond[wait], wait)
			}
		}
	})
}

func FuzzSettings(f *testing.F) {
	f.Add((&Closure{Starts: 1, Message: "m", Testers: []grid.ID{{1}}}).append(nil))
	f.Add((&Minimum{"1.2", "link"}).append(nil))
	f.Fuzz(func(t *testing.T, body []byte) {
		for _, kind := range []grid.Kind{kindClose, kindRequire} {
			s := new(Settings)
			if _, err := s.Apply(new(grid.Turn), kind, body, nil); (err == nil) != (s.Revision == 1) {
				t.Errorf("revision %d after %v", s.Revision, err)
			}
			(&Gate{Clock: clock.Real()}).Set(*gridtest.Recode(t, decodeState, s))
		}
	})
}
