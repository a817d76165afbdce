package nakama

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
)

// player is a logged-in test client.
type player struct {
	*world
	token, refresh string
}

func (w *world) player(id string) *player {
	w.Helper()
	token, refresh := w.login("custom-"+id, id)
	return &player{w, token, refresh}
}

// does sends a request with the player's token and checks the response. If answer is nil, it expects an empty JSON
// object.
func (p *player) does(line, body string, status int, answer object) {
	p.Helper()
	if answer == nil {
		answer = object{}
	}
	want(p, p.ask(line, body, "Authorization", "Bearer "+p.token), status, answer)
}

// enters logs in and returns the player. It checks the token's username, or the error body if the expected status is
// not 200.
func (w *world) enters(way, body string, status int, answer any) *player {
	w.Helper()
	got := w.ask("POST /v2/account/authenticate/"+way, body, "Authorization", basic(apiKey))
	if status != 200 {
		want(w, got, status, answer.(object))
		return nil
	}
	is := bodyOf(w, got)
	if got.Code != 200 || claims(w, fmt.Sprint(is["token"]))["usn"] != answer {
		w.Errorf("%s %s: %d %v, want %v", way, body, got.Code, is, answer)
		return nil
	}
	return &player{w, is["token"].(string), is["refresh_token"].(string)}
}

// TestLinks checks that a player can log in with each linked ID. An unlinked ID no longer finds the account, and can
// create a new one.
func TestLinks(t *testing.T) {
	w := newWorld(t)
	ann, bob := w.player("ann"), w.player("bob")
	last := failed(7, "Cannot unlink last account identifier. Check profile exists and is not last link.")
	const link, unlink = "POST /v2/account/link/", "POST /v2/account/unlink/"
	const mail, other = `{"email":"Ann@Example.com","password":"correct horse"}`, `{"email":"bob@example.com"}`
	ann.does(unlink+"custom", `{"id":"custom-ann"}`, 403, last)
	ann.does(link+"device", `{"id":"device-ann"}`, 200, nil)
	ann.does(link+"device", `{"id":"device-ann"}`, 200, nil)
	ann.does(link+"device", `{"id":"device-two"}`, 200, nil)
	ann.does(link+"device", `{"id":"123456789"}`, 400, failed(3, "Device ID invalid, must be 10-128 bytes."))
	ann.does(link+"custom", `{"id":"abc"}`, 400, failed(3, "Invalid custom ID, must be 6-128 bytes."))
	ann.does(link+"custom", `{}`, 400, failed(3, "Custom ID is required."))
	ann.does(link+"custom", `{"id":"custom-two"}`, 200, nil)
	ann.does(link+"email", mail, 200, nil)
	ann.does(link+"email", `{"email":"ann@example.com","password":"short"}`, 400,
		failed(3, "Password must be at least 8 characters long."))
	bob.does(link+"device", `{"id":"device-ann"}`, 409, failed(6, "Device ID already in use."))
	bob.does(link+"custom", `{"id":"custom-two"}`, 409, failed(6, "Custom ID is already in use."))
	bob.does(link+"email", mail, 409, failed(6, "Email is already in use."))

	ann.does("GET /v2/account", "", 200, object{"wallet": "{}", "custom_id": "custom-two", "email": "ann@example.com",
		"devices": []any{object{"id": "device-ann"}, object{"id": "device-two"}}, "user": object{
			"id": grid.UserID("custom", "custom-ann").String(), "username": "ann", "lang_tag": "en", "metadata": "{}",
			"create_time": "*", "update_time": "*"}})
	w.enters("device", `{"id":"device-two"}`, 200, "ann")
	w.enters("custom", `{"id":"custom-two"}`, 200, "ann")
	w.enters("email", mail, 200, "ann")
	w.enters("custom?create=false", `{"id":"custom-ann"}`, 404, failed(5, "User account not found."))
	if again := w.enters("custom?username=eve", `{"id":"custom-ann"}`, 200, "eve"); claims(t, again.token)["uid"] ==
		claims(t, ann.token)["uid"] {
		t.Error("an id that was replaced gives the same user")
	}

	ann.does(unlink+"custom", `{"id":"custom-ann"}`, 403, last)
	ann.does(unlink+"custom", `{}`, 200, nil)
	ann.does(unlink+"custom", `{}`, 200, nil) // unlinking a second time also succeeds
	w.enters("custom?create=false", `{"id":"custom-two"}`, 404, failed(5, "User account not found."))
	ann.does(unlink+"device", `{"id":""}`, 400, failed(3, "A device ID must be supplied."))
	ann.does(unlink+"device", `{"id":"device-ann"}`, 200, nil)
	ann.does(unlink+"email", other, 403, last)
	ann.does(unlink+"email", mail, 200, nil)
	ann.does(unlink+"email", `{}`, 200, nil)
	ann.does(unlink+"device", `{"id":"device-two"}`, 403, last)
	bob.does(unlink+"custom", `{}`, 403, last)
	w.enters("email?create=false", mail, 404, failed(5, "User account not found."))
}

// TestEmail checks that logging in by email address or username requires the password.
func TestEmail(t *testing.T) {
	w := newWorld(t)
	w.player("ann")
	wrong := failed(16, "Invalid credentials.")
	const cat = `{"email":"cat@example.com","password":"correct horse"}`
	w.enters("email?create=false", cat, 404, failed(5, "User account not found."))
	w.enters("email?username=ann", cat, 409, failed(6, "Username is already in use."))
	w.enters("email?username=cat", cat, 200, "cat")
	w.enters("email", strings.ToUpper(cat[:24])+cat[24:], 400, failed(3, "*")) // field names are case-sensitive
	w.enters("email", `{"email":"CAT@Example.com","password":"correct horse"}`, 200, "cat")
	w.enters("email", `{"email":"cat@example.com","password":"wrong horse"}`, 401, wrong)
	w.enters("email?username=cat", `{"password":"correct horse"}`, 200, "cat")
	w.enters("email?username=cat", `{"password":"wrong horse"}`, 401, wrong)
	w.enters("email?username=ann", `{"password":"correct horse"}`, 401, wrong) // ann has no password
	w.enters("email?username=doc", `{"email":"d..c.@docomo.ne.jp","password":"correct horse"}`, 200, "doc")
	w.enters("email?username=eve", `{"password":"correct horse"}`, 404, failed(5, "User account not found."))
	const spaces = "Invalid email address, no spaces or control characters allowed."
	const nobody = "Username is required when email address is not supplied."
	for body, message := range map[string]string{
		`{"password":"correct horse"}`:                                nobody,
		`{"email":"a b@example.com","password":"correct horse"}`:      spaces,
		`{"email":"not-an-email-at-all","password":"correct horse"}`:  "Invalid email address format.",
		`{"email":"cat@localhost.","password":"correct horse"}`:       "Invalid email address format.",
		`{"email":"a@b.c","password":"correct horse"}`:                "Invalid email address, must be 10-255 bytes.",
		`{"email":"dan@example.com","password":""}`:                   "Password must be at least 8 characters long.",
		`{"email":"dan@example.com","password":"` + long(2000) + `"}`: "Password must be at most 1024 bytes long.",
	} {
		w.enters("email", body, 400, failed(3, message))
	}
}

// TestVarsAreCheckedFirst checks that a login with invalid session variables does not create an account.
func TestVarsAreCheckedFirst(t *testing.T) {
	w := newWorld(t)
	w.enters("custom", `{"id":"custom-dan","vars":{"a":"`+long(4300)+`"}}`, 400, failed(3, "*"))
	w.enters("custom?create=false", `{"id":"custom-dan"}`, 404, failed(5, "User account not found."))
}

func long(n int) string { return strings.Repeat("x", n) }

// TestGuesses checks that password guessing is throttled, but the owner can still log in from another address.
func TestGuesses(t *testing.T) {
	w := newWorld(t)
	ann := w.player("ann")
	const mail = `{"email":"ann@example.com","password":"correct horse"}`
	ann.does("POST /v2/account/link/email", mail, 200, nil)
	x, err := w.service.Accounts.Named(t.Context(), "ann")
	if err != nil {
		t.Fatal(err)
	}
	guesser := w.request("POST /", "").RemoteAddr
	for i := 0; ; i++ {
		if err := w.service.AdmitPassword(guesser, x.User, 0); err != nil {
			break
		} else if i > 100 {
			t.Fatal("the guesser is not slowed")
		}
	}
	got := w.request("POST /v2/account/authenticate/email", mail)
	got.RemoteAddr = "198.51.100.7:1234"
	got.Header.Set("Authorization", basic(apiKey))
	if out := w.answered(got); out.Code != 200 {
		t.Errorf("the player is answered %d %s", out.Code, out.Body)
	}
	got = w.request("POST /v2/account/authenticate/email", mail)
	got.Header.Set("Authorization", basic(apiKey))
	if out := w.answered(got); out.Code != 429 || out.Header().Get("Retry-After") == "" {
		t.Errorf("the guesser is answered %d %s", out.Code, out.Body)
	}
}

// TestLogout checks that a logout revokes the intended tokens and no others.
func TestLogout(t *testing.T) {
	w := newWorld(t)
	invalid, expired := failed(16, "Auth token invalid"), failed(16, "Refresh token invalid or expired.")
	const logout, get = "POST /v2/session/logout", "GET /v2/user"
	refresh := func(p *player, status int) {
		t.Helper()
		got := w.ask("POST /v2/account/session/refresh", `{"token":"`+p.refresh+`"}`, "Authorization", basic(apiKey))
		if got.Code != status {
			t.Errorf("a refresh is answered %d %s, want %d", got.Code, got.Body, status)
		}
		if status == 401 {
			want(t, got, 401, expired)
		}
	}
	shows := func(p *player) string { return fmt.Sprintf(`{"token":%q,"refresh_token":%q}`, p.token, p.refresh) }
	bob, one, two, three := w.player("bob"), w.player("ann"), w.player("ann"), w.player("ann")
	one.does(logout, shows(bob), 400, failed(3, "Session token invalid."))
	one.does(logout, `{"token":"garbage"}`, 400, failed(3, "Session token invalid."))
	one.does(logout, `{"refresh_token":"garbage"}`, 400, failed(3, "Refresh token invalid."))
	one.does(logout, shows(one), 200, nil)
	one.does(get, "", 401, invalid)
	refresh(one, 401)
	two.does(logout, `{"refresh_token":"`+two.refresh+`"}`, 200, nil)
	two.does(get, "", 200, nil)
	refresh(two, 401)
	three.does(logout, `{}`, 200, nil)
	two.does(get, "", 401, invalid)
	refresh(three, 401)
	bob.does(get, "", 200, nil)
	w.player("ann").does(get, "", 200, nil)
}

// TestDeletedAndBanned checks that deleting or banning an account revokes its tokens. A login after a deletion creates
// a new user.
func TestDeletedAndBanned(t *testing.T) {
	w := newWorld(t)
	w.now = start.Add(time.Second)
	invalid := failed(16, "Auth token invalid")
	ann, bob := w.player("ann"), w.player("bob")
	user, _ := grid.ParseID(claims(t, bob.token)["uid"].(string))
	for _, banned := range []bool{true, false} {
		if err := w.service.Accounts.Ban(t.Context(), user, banned); err != nil {
			t.Fatal(err)
		}
		bob.does("GET /v2/account", "", 401, invalid)
		if banned {
			w.enters("custom", `{"id":"custom-bob"}`, 403, failed(7, "User account banned."))
		} else {
			w.enters("custom", `{"id":"custom-bob"}`, 200, "bob")
		}
	}
	ann.does("DELETE /v2/account", "", 200, nil)
	ann.does("GET /v2/account", "", 401, invalid)
	w.enters("custom?create=false", `{"id":"custom-ann"}`, 404, failed(5, "User account not found."))
	again := w.enters("custom?username=ann", `{"id":"custom-ann"}`, 200, "ann")
	if claims(t, again.token)["uid"] == claims(t, ann.token)["uid"] {
		t.Error("a deleted player's id is given again")
	}
	ann.does("GET /v2/account", "", 401, invalid)
}
