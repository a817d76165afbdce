package account

import (
	"math"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/fault"
)

func TestBanExpires(t *testing.T) {
	w, expect := in(t, 1)
	user := ids[0].User()
	slot := grid.SlotOf(user[:])
	p, end := w.places[slot], w.now+10*second
	for _, until := range []int64{-1, 1, math.MaxInt64} {
		expect(w.change(KindSetBanned, &body{user: user, flag: true, until: until}), fault.InvalidArgument)
	}
	expect(w.change(KindSetBanned, &body{user: user, flag: true, until: end, text: "aimbot"}), fault.OK)
	expect(w.change(KindSetDisplayName, &body{user: user, text: "Ann"}), fault.OK)
	p.Accounts = gridtest.Recode(t, Decode, p.Accounts)
	clone := p.Clone()

	w.now = end - 1
	w.tick(slot)
	if x := p.account(user); !x.Banned || x.BanReason != "aimbot" || x.BanUntil != end {
		t.Fatalf("before the end: %+v", x)
	}
	w.now = end
	w.tick(slot)
	if x := p.account(user); x.Banned || x.BanReason != "" || x.Accepts(grid.Grant{Version: FirstVersion}) {
		t.Fatalf("after the end: %+v", x)
	}
	if p.Due() != math.MaxInt64 || clone.Due() != end {
		t.Errorf("the slot is due at %d, and its earlier clone at %d", p.Due(), clone.Due())
	}
}

// TestBanReplaced checks that a permanent ban, an unban and a deletion each cancel an earlier expiry.
func TestBanReplaced(t *testing.T) {
	w, expect := in(t, 1)
	user := ids[0].User()
	for _, next := range []struct {
		kind   grid.Kind
		banned bool
	}{{KindSetBanned, true}, {KindSetBanned, false}, {KindRemove, false}} {
		expect(w.change(KindSetBanned, &body{user: user, flag: true, until: w.now + second}), fault.OK)
		expect(w.change(next.kind, &body{user: user, flag: next.banned}), fault.OK)
		if due := w.places[grid.SlotOf(user[:])].Due(); due != math.MaxInt64 {
			t.Errorf("after %+v the slot is due at %d", next, due)
		}
	}
}
