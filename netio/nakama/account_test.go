package nakama

import (
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid/leaderboard"
)

// enter logs in with a custom ID and a query string.
func (w *world) enter(id, query string) (status int, answer object) {
	w.Helper()
	got := w.ask("POST /v2/account/authenticate/custom?"+query, `{"id":"`+id+`"}`,
		"Authorization", basic(apiKey))
	return got.Code, bodyOf(w, got)
}

// TestAccounts checks that a login finds or creates an account, and reports "created" only once.
func TestAccounts(t *testing.T) {
	w := newWorld(t)
	for _, c := range []struct {
		id, query string
		status    int
		name      string // the username in the token, or the error message
		created   bool
	}{
		{"custom-ann", "create=false", 404, "User account not found.", false},
		{"custom-ann", "create=true&username=ann", 200, "ann", true},
		{"custom-ann", "create=true&username=ann", 200, "ann", false},
		{"custom-ann", "username=anna", 200, "ann", false},
		{"custom-ann", "create=false", 200, "ann", false},
		{"custom-bob", "username=ann", 409, "Username is already in use.", false},
		{"custom-bob", "create=false", 404, "User account not found.", false},
		{"custom-bob", "username=ANN", 200, "ANN", true},
		{"custom-eve", "username=anna", 200, "anna", true},
	} {
		status, answer := w.enter(c.id, c.query)
		name := answer["message"]
		if status == http.StatusOK {
			name = claims(t, answer["token"].(string))["usn"]
		}
		if status != c.status || name != c.name || (answer["created"] == true) != c.created {
			t.Errorf("%s %s: %d %v, want %d, %q", c.id, c.query, status, answer, c.status, c.name)
		}
	}
}

// TestRename checks that a new username appears in tokens from the next login or refresh, and the old name becomes
// available.
func TestRename(t *testing.T) {
	w := newWorld(t)
	w.board(leaderboard.CreateRequest{Board: "best"})
	token, refresh := w.login("custom-ann", "ann")
	w.login("custom-bob", "bob")
	invalid := func(message string) object { return failed(3, message) }
	for _, c := range []struct {
		body   string
		status int
		want   object
	}{
		{`{}`, 400, invalid("No fields to update.")},
		{`{"username":null,"colour":"red"}`, 400, invalid("No fields to update.")},
		{`{"username":""}`, 400, invalid("Username invalid, must be 1-128 bytes.")},
		{`{"username":"a\tb"}`, 400, invalid("Username invalid, no spaces or control characters allowed.")},
		{`{"username":5}`, 400, invalid("*")},
		{`{"username":"\ud800"}`, 400, invalid("*")},
		{`{"username":"bob"}`, 400, invalid("rpc error: code = AlreadyExists desc = Username is already in use.")},
		{`{"username":"bob","display_name":"Eve"}`, 400, invalid("*")},
		{`{"username":"eve","display_name":"` + strings.Repeat("x", 256) + `"}`, 400, invalid("*")},
		{`{"username":"anna"}`, 200, object{}},
		{`{"username":"anna"}`, 200, object{}},
	} {
		want(t, w.ask("PUT /v2/account", c.body, "Authorization", "Bearer "+token), c.status, c.want)
	}
	got := bodyOf(t, w.ask("POST /v2/account/session/refresh", `{"token":"`+refresh+`"}`,
		"Authorization", basic(apiKey)))
	if name := claims(t, got["token"].(string))["usn"]; name != "anna" {
		t.Errorf("after a refresh the player is called %v", name)
	}
	record := bodyOf(t, w.ask("POST /v2/leaderboard/best", `{"score":"5"}`,
		"Authorization", "Bearer "+got["token"].(string)))
	if record["username"] != "anna" {
		t.Errorf("the record has %v", record)
	}
	if status, answer := w.enter("custom-eve", "username=ann"); status != 200 {
		t.Errorf("the old name is not free: %v", answer)
	}
}

// TestRaces checks that when logins race to create the same account or take the same username, exactly one wins.
func TestRaces(t *testing.T) {
	w := newWorld(t)
	var mu sync.Mutex
	var created, found, refused int
	enter := func(all *sync.WaitGroup, id, name string) {
		all.Go(func() {
			status, answer := w.enter(id, "username="+url.QueryEscape(name))
			mu.Lock()
			defer mu.Unlock()
			switch {
			case status == 409:
				refused++
			case answer["created"] == true:
				created++
			case status == 200:
				found++
			default:
				t.Errorf("%s %s: %v", id, name, answer)
			}
		})
	}
	var all sync.WaitGroup
	for i := range 20 {
		enter(&all, "custom-ann", string(rune('a'+i)))
	}
	all.Wait()
	if created != 1 || found != 19 {
		t.Errorf("one account was created %d times, and found %d times", created, found)
	}
	created = 0
	for i := range 20 {
		enter(&all, "custom-"+string(rune('a'+i)), "the best")
	}
	all.Wait()
	if created != 1 || refused != 19 {
		t.Errorf("%d have the same name, %d were refused", created, refused)
	}
}
