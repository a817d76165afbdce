package retention

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

func FuzzState(f *testing.F) {
	f.Add(appendSetCommand(nil, setCommand{Rules{ChatDays: 1, GuestDays: 7}, 5}))
	f.Add(appendSetCommand(nil, setCommand{Rules{ChatDays: -1}, 5}))
	f.Add(appendAdvanceCommand(nil, advanceCommand{pass: Pass{Started: 1, Cursor: Cursor{inAccounts, 7, "\xff", 3}}}))
	f.Add(appendRestoredCommand(nil, restoredCommand{restore: 3, now: 5}))
	f.Fuzz(func(t *testing.T, body []byte) {
		for kind := range commands {
			s := new(State)
			_, err := s.Apply(new(grid.Turn), kind, body, nil)
			if (err != nil) != (*s == State{}) || s.Rules.Check() != nil {
				t.Errorf("%+v after %v", s, err)
			}
			if restored := gridtest.Recode(t, decodeState, s); *restored != *s {
				t.Errorf("%+v is restored as %+v", s, restored)
			}
		}
	})
}
