package nakama

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
)

// TestToken issues tokens without a login, and revokes them.
func TestToken(t *testing.T) {
	w := newWorld(t)
	x, _, err := w.service.Accounts.Login(t.Context(), account.Registration{
		Provider: account.Custom, ID: "player-0001"}, true)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ until, want time.Duration }{
		{0, time.Hour}, {time.Minute, time.Minute}, {1000 * time.Hour, 7 * 24 * time.Hour},
	} {
		until := int64(0)
		if c.until != 0 {
			until = start.Add(c.until).Unix()
		}
		token, expires, err := w.Token(x, "ann", map[string]string{"a": "b"}, until)
		if err != nil || expires != start.Add(c.want).Unix() {
			t.Fatalf("a token until %v: expires %v, %v", c.until, time.Unix(expires, 0).UTC(), err)
		}
		login, err := w.logins.Session(token)
		if err != nil || login.User != x.User || login.Username != "ann" || login.Vars["a"] != "b" {
			t.Errorf("the token says %+v, %v", login, err)
		}
		if err := w.Logout(t.Context(), x.User, token, ""); err != nil {
			t.Error(err)
		}
		now, err := w.service.Accounts.Get(t.Context(), x.User)
		if err != nil || now.Accepts(grid.Grant{Login: login.ID, Version: login.Version}) {
			t.Errorf("the token is good after the logout: %v", err)
		}
	}
	if err := w.Logout(t.Context(), x.User, "no token", ""); err == nil {
		t.Error("a malformed token was accepted")
	}
}
