package account_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
)

// TestSome checks random sampling of users. A sample large enough for all users must contain each user once. Smaller
// samples must vary between calls.
func TestSome(t *testing.T) {
	accounts := account.Client{Calls: slottest.New().Client()}
	const users = 40
	for i := range users {
		i := account.Identity{Provider: account.Custom, ID: fmt.Sprintf("player-%04d", i)}
		if _, _, err := accounts.Login(t.Context(), account.Registration{Identity: i}, true); err != nil {
			t.Fatal(err)
		}
	}
	firsts := map[grid.ID]bool{}
	for most, want := range map[int]int{0: 0, 1: 1, 7: 7, users: users, users + 1: users} {
		for range 3 {
			all, err := accounts.Some(t.Context(), most)
			seen := map[grid.ID]bool{}
			for _, user := range all {
				seen[user] = true
			}
			if err != nil || len(all) != want || len(seen) != want {
				t.Fatalf("%d of %d users: %d, %d different, %v", most, users, len(all), len(seen), err)
			}
			if most > 0 {
				firsts[all[0]] = true
			}
		}
	}
	if len(firsts) < 3 {
		t.Errorf("always the same %d users come first", len(firsts))
	}
}
