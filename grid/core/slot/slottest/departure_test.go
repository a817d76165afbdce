package slottest_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/renames"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

const minute = int64(time.Minute / time.Microsecond)

// visit creates a player who uses a refresh token, creates a party, enters matchmaking, changes name and then loses the
// connection.
func visit(t *testing.T, s *slottest.Shards, accounts *account.Client, i byte) grid.ID {
	ctx := t.Context()
	identity := account.Identity{Provider: "device", ID: fmt.Sprintf("%036d", i)}
	x, _, err := accounts.Login(ctx, account.Registration{Identity: identity}, true)
	if err != nil {
		t.Fatal(err)
	}
	c := grid.Caller{User: x.User, Names: x.Names, Origin: s.Origin(), Conn: uint64(i)}
	c.Session = gridtest.Whole(s.Command(t, grid.SlotOf(c.User[:]), session.KindOpen, &session.OpenRequest{
		User: c.User, Origin: c.Origin, Conn: c.Conn, Spend: grid.ID{i}, SpendUntil: 60 * minute,
		Secret: session.Secret{i},
	}), session.DecodeOpenReply).Session
	_, founded := call.Do(ctx, accounts.Calls, c, party.Create,
		&party.SettingsRequest{Party: grid.ID{i}, Open: true, Size: 4})
	_, queued := call.Do(ctx, accounts.Calls, c, matchmaker.Add, &matchmaker.Ticket{ID: grid.ID{i}, Min: 2, Max: 2})
	if err := errors.Join(founded, queued, accounts.Rename(ctx, c.User, fmt.Sprint("player-", i))); err != nil {
		t.Fatal(err)
	}
	s.Command(t, grid.SlotOf(c.User[:]), session.KindDetach,
		&session.DetachRequest{User: c.User, Origin: c.Origin, Conn: c.Conn, Grace: minute})
	return c.User
}

// TestDepartedPlayersLeaveOnlyAccounts lets time pass without any write, so only timers can free the state.
func TestDepartedPlayersLeaveOnlyAccounts(t *testing.T) {
	const players = 20
	s := slottest.New()
	accounts := &account.Client{Calls: s.Client()}
	var users []grid.ID
	for i := range byte(players) {
		users = append(users, visit(t, s, accounts, i+1))
	}
	holds := func(at int64, want ...string) {
		t.Helper()
		if err := s.Freeze()(); err != nil { // timers must survive a restore
			t.Fatal(err)
		}
		s.Tick(at)
		var got []string
		for _, c := range s.Sizes().Categories {
			if c.Bytes != 0 {
				got = append(got, c.Name)
				t.Logf("minute %d: %s take %d bytes per player", at/minute, c.Name, c.Bytes/players)
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Errorf("minute %d: the slots hold %q, want %q", at/minute, got, want)
		}
	}
	holds(0, "accounts", "listed_parties", "matchmaker_players", "names", "parties", "party_members", "presences",
		"renames", "sessions", "streams", "tickets", "tokens")
	page, err := renames.Next(t.Context(), accounts.Calls) // as the renamer does
	if err != nil || len(page.Renames) != players {
		t.Fatalf("%d renames wait: %v", len(page.Renames), err)
	} else if err := renames.Remove(t.Context(), accounts.Calls, page.Renames[players-1]); err != nil {
		t.Fatal(err)
	}
	holds(2*minute, "accounts", "names", "sessions", "tokens") // the right to rejoin counts as a part of sessions
	holds(11*minute, "accounts", "names", "sessions", "tokens")
	holds(13*minute, "accounts", "names", "tokens")
	holds(61*minute, "accounts", "names")
	if n := s.Sizes().Of("names").Count; n != players {
		t.Errorf("%d names are held for %d players", n, players)
	}

	before := s.Sizes().Of("accounts").Bytes
	for i := range byte(100) {
		err := accounts.Logout(t.Context(), users[0], grid.ID{i + 1}, false, 1000*minute)
		if grown := s.Sizes().Of("accounts").Bytes - before; err != nil || grown > 16*36 {
			t.Fatalf("%d logouts take %d bytes: %v", i+1, grown, err)
		}
	}

	for _, user := range users {
		if err := accounts.Delete(t.Context(), user); err != nil {
			t.Fatal(err)
		}
	}
	holds(70*minute, "accounts", "names")
	if z := s.Sizes().Of("accounts"); z.Count != 0 || z.Bytes > 100*players { // the times of the deletions
		t.Errorf("%d deleted accounts leave %+v", players, z)
	}
	if z := s.Sizes().Of("names"); z.Count != players || z.Bytes > 50*players {
		t.Errorf("%d deleted accounts leave %+v", players, z)
	}
}
