package nakama

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// league is a test server with five players and the leaderboards used in the Nakama recordings.
type league struct {
	*world
	tokens map[string]string // keyed by username
}

func newLeague(t testing.TB) *league {
	l := &league{newWorld(t), map[string]string{}}
	for _, name := range []string{"ann", "bob", "cat", "dan", "eve"} {
		l.tokens[name], _ = l.login("custom-"+name, name)
	}
	for _, b := range []leaderboard.CreateRequest{
		{Board: "best"}, {Board: "set", Operator: leaderboard.Set}, {Board: "incr", Operator: leaderboard.Incr},
		{Board: "decr", Operator: leaderboard.Decr}, {Board: "asc", Sort: leaderboard.Ascending},
		{Board: "server", Authoritative: true}, {Board: "weekly", Schedule: "0 0 * * 1"}, {Board: "wide", Stripes: 4},
		{Board: "unranked", Unranked: true}, {Board: "unranked-wide", Unranked: true, Stripes: 4},
	} {
		l.board(b)
	}
	return l
}

func id(name string) string { return grid.UserID("custom", "custom-"+name).String() }

func (l *league) as(name, line, body string) func(status int, answer object) {
	got := l.ask(line, body, "Authorization", "Bearer "+l.tokens[name])
	return func(status int, answer object) {
		l.Helper()
		l.Logf("%s: %s %s", name, line, body)
		want(l, got, status, answer)
	}
}

// line returns the expected JSON of a leaderboard record after one write. An empty score or subscore means 0.
func line(board, name, score, subscore string, rank int, more object) object {
	o := object{"leaderboard_id": board, "owner_id": id(name), "username": name, "metadata": "{}", "num_score": 1,
		"create_time": "2026-03-02T12:00:00Z", "update_time": "2026-03-02T12:00:00Z",
		"rank": fmt.Sprint(rank), "max_num_score": 1_000_000}
	if score != "" {
		o["score"] = score
	}
	if subscore != "" {
		o["subscore"] = subscore
	}
	maps.Copy(o, more)
	return o
}

// writes returns the expected write count and metadata of a leaderboard record that was written n times.
func writes(n int, metadata string) object { return object{"num_score": n, "metadata": metadata} }

// TestWrites checks that score writes return the same responses as in Nakama.
func TestWrites(t *testing.T) {
	l := newLeague(t)
	const forest = `{"map": "forest"}`
	for _, c := range []struct {
		name, board, body string
		want              object
	}{
		{"ann", "best", `{"score":"100","subscore":"5","metadata":"{\"map\":\"forest\"}"}`,
			line("best", "ann", "100", "5", 1, writes(1, forest))},
		{"ann", "best", `{"score":"120"}`, line("best", "ann", "120", "5", 1, writes(2, forest))},
		{"ann", "best", `{"score":"90"}`, line("best", "ann", "120", "5", 1, writes(2, forest))},
		{"ann", "best", `{"score":"120","subscore":"7"}`, line("best", "ann", "120", "7", 1, writes(3, forest))},
		{"eve", "best", `{"score":"0"}`, line("best", "eve", "", "", 2, nil)},
		{"bob", "best", `{"score":80,"subscore":1}`, line("best", "bob", "80", "1", 2, nil)},
		{"cat", "best", `{"score":"9007199254740993"}`, line("best", "cat", "9007199254740993", "", 1, nil)},
		{"cat", "best", `{"score":"70","operator":2}`, line("best", "cat", "70", "", 3, writes(2, "{}"))},
		{"cat", "best", `{"score":"5","operator":"INCREMENT"}`, line("best", "cat", "75", "", 3, writes(3, "{}"))},
		{"ann", "best", ``, line("best", "ann", "120", "7", 1, writes(3, forest))},
		{"ann", "set", `{"score":"10"}`, line("set", "ann", "10", "", 1, nil)},
		{"ann", "set", `{"score":"5"}`, line("set", "ann", "5", "", 1, writes(2, "{}"))},
		{"ann", "incr", `{"score":"10"}`, line("incr", "ann", "10", "", 1, nil)},
		{"ann", "incr", `{"score":"5","subscore":"2"}`, line("incr", "ann", "15", "2", 1, writes(2, "{}"))},
		{"ann", "decr", `{"score":"10"}`, line("decr", "ann", "", "", 1, nil)},
		{"ann", "decr", `{"score":"4"}`, line("decr", "ann", "", "", 1, writes(2, "{}"))},
		{"ann", "asc", `{"score":"50"}`, line("asc", "ann", "50", "", 1, nil)},
		{"ann", "asc", `{"score":"40"}`, line("asc", "ann", "40", "", 1, writes(2, "{}"))},
		{"ann", "asc", `{"score":"60"}`, line("asc", "ann", "40", "", 1, writes(2, "{}"))},
		{"bob", "wide", `{"score":"50"}`, line("wide", "bob", "50", "", 1, nil)},
		{"ann", "wide", `{"score":4e1}`, line("wide", "ann", "40", "", 2, nil)},
		{"ann", "weekly", `{"score":"10"}`,
			line("weekly", "ann", "10", "", 1, object{"expiry_time": "2026-03-09T00:00:00Z"})},
	} {
		l.as(c.name, "POST /v2/leaderboard/"+c.board, c.body)(200, c.want)
	}
}

// TestUnranked checks that as in Nakama, unranked boards have ranks only in pages from the top, and no record count.
func TestUnranked(t *testing.T) {
	l := newLeague(t)
	for _, board := range []string{"unranked", "unranked-wide"} {
		written := line(board, "ann", "10", "", 0, nil)
		delete(written, "rank")
		l.as("ann", "POST /v2/leaderboard/"+board, `{"score":"10"}`)(200, written)
		listed := line(board, "ann", "10", "", 1, nil)
		l.as("bob", "GET /v2/leaderboard/"+board, "")(200, object{"records": []any{listed}})
		l.as("bob", "GET /v2/leaderboard/"+board+"/owner/"+id("ann"), "")(200, object{"records": []any{written}})
	}
}

// TestDisplayNames checks that a record shows its owner's username and display name, whether the player wrote the
// score over HTTP or a backend submitted it.
func TestDisplayNames(t *testing.T) {
	l := newLeague(t)
	l.as("ann", "PUT /v2/account", `{"display_name":"Ånn 🎮"}`)(200, object{})
	called := object{"display_name": "Ånn 🎮"}
	l.as("ann", "POST /v2/leaderboard/best", `{"score":"10"}`)(200, line("best", "ann", "10", "", 1, called))
	studio(l, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "set", Owner: grid.UserID("custom", "custom-ann"),
		Score: 7})
	for _, board := range []string{"best", "set"} {
		got := l.ask("GET /v2/leaderboard/"+board, "", "Authorization", "Bearer "+l.tokens["bob"])
		if !strings.Contains(got.Body.String(), `"username":"ann","display_name":"Ånn 🎮"`) {
			t.Errorf("on %s: %s", board, got.Body)
		}
	}
}

// TestTies checks that ties are ordered by owner ID, in the board's sort direction.
func TestTies(t *testing.T) {
	l := newLeague(t)
	names := slices.Collect(maps.Keys(l.tokens))
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(id(a), id(b)) })
	for _, board := range []string{"asc", "best"} {
		var want []any
		for i, name := range names {
			l.ask("POST /v2/leaderboard/"+board, `{"score":5}`, "Authorization", "Bearer "+l.tokens[name])
			want = append(want, line(board, name, "5", "", i+1, nil))
		}
		l.as("ann", "GET /v2/leaderboard/"+board+"?limit=9", "")(200, object{"records": want, "rank_count": "5"})
		slices.Reverse(names)
	}
}

func TestRefusedWrites(t *testing.T) {
	l := newLeague(t)
	noBoard := failed(5, "Leaderboard not found.")
	metadata := failed(3, "Metadata value must be JSON, if provided.")
	for _, c := range []struct {
		line, body string
		status     int
		want       object
	}{
		{"POST /v2/leaderboard/nope", `{"score":"1"}`, 404, noBoard},
		{"POST /v2/leaderboard/" + strings.Repeat("x", 200), `{"score":"1"}`, 404, noBoard},
		{"POST /v2/leaderboard/a%00b", `{"score":"1"}`, 404, noBoard},
		{"POST /v2/leaderboard/server", `{"score":"1"}`, 403,
			failed(7, "Leaderboard only allows authoritative score submissions.")},
		{"POST /v2/leaderboard/best", `{"score":80.5}`, 400, failed(3, "*")},
		{"POST /v2/leaderboard/best", `{"score":"ten"}`, 400, failed(3, "*")},
		{"POST /v2/leaderboard/best", `{"score":"1","metadata":"[1]"}`, 400, metadata},
		{"POST /v2/leaderboard/best", `{"score":"1","metadata":"{"}`, 400, metadata},
		{"POST /v2/leaderboard/best", `{"score":"1","metadata":"{\"a\":\"` + strings.Repeat("x", 64<<10) + `\"}"}`,
			400, failed(3, "*")},
		{"POST /v2/leaderboard/best", `{"score":"1","operator":9}`, 400, failed(3, "*")},
		{"DELETE /v2/leaderboard/nope", ``, 404, noBoard},
		{"DELETE /v2/leaderboard/server", ``, 403,
			failed(7, "Leaderboard only allows authoritative score deletions.")},
	} {
		l.as("ann", c.line, c.body)(c.status, c.want)
	}
	l.as("ann", "GET /v2/leaderboard/best?limit=10", "")(200, object{})
}

// fill submits a score for each of the five players, for the tests that list the board's records.
func (l *league) fill(board string) {
	for _, c := range [][2]string{
		{"ann", `{"score":"120","subscore":"7"}`}, {"dan", `{"score":"120","subscore":"3"}`},
		{"bob", `{"score":"80","subscore":"1"}`}, {"cat", `{"score":"75"}`}, {"eve", `{}`},
	} {
		got := l.ask("POST /v2/leaderboard/"+board, c[1], "Authorization", "Bearer "+l.tokens[c[0]])
		if got.Code != 200 {
			l.Fatalf("%d %s", got.Code, got.Body)
		}
	}
}

func TestLists(t *testing.T) {
	for _, board := range []string{"best", "wide"} {
		t.Run(board, func(t *testing.T) {
			l := newLeague(t)
			l.TB = t
			l.fill(board)
			path := "GET /v2/leaderboard/" + board
			ann, dan := line(board, "ann", "120", "7", 1, nil), line(board, "dan", "120", "3", 2, nil)
			bob, cat := line(board, "bob", "80", "1", 3, nil), line(board, "cat", "75", "", 4, nil)
			eve := line(board, "eve", "", "", 5, nil)
			all := []any{ann, dan, bob, cat, eve}
			l.as("ann", path+"?limit=10", "")(200, object{"records": all, "rank_count": "5"})
			l.as("ann", path, "")(200, object{"records": all[:1], "next_cursor": "*", "rank_count": "5"})
			l.as("ann", path+"?owner_ids="+id("bob")+"&ownerIds="+id("ann")+"&owner_ids="+id("ann"), "")(200,
				object{"owner_records": []any{ann, bob}, "rank_count": "5"})
			l.as("ann", path+"?owner_ids="+id("bob")+"&limit=2", "")(200,
				object{"records": all[:2], "owner_records": []any{bob}, "next_cursor": "*", "rank_count": "5"})
			l.as("ann", path+"?owner_ids="+id("nobody"), "")(200, object{"rank_count": "5"})

			around := path + "/owner/"
			l.as("ann", around+id("bob")+"?limit=3", "")(200,
				object{"records": all[1:4], "next_cursor": "*", "prev_cursor": "*", "rank_count": "5"})
			l.as("ann", around+id("ann")+"?limit=3", "")(200,
				object{"records": all[:3], "next_cursor": "*", "rank_count": "5"})
			l.as("ann", around+id("eve")+"?limit=3", "")(200,
				object{"records": all[2:], "prev_cursor": "*", "rank_count": "5"})
			l.as("ann", around+id("bob"), "")(200,
				object{"records": all[2:3], "next_cursor": "*", "prev_cursor": "*", "rank_count": "5"})
			l.as("ann", around+id("nobody")+"?limit=3", "")(200, object{})
			l.as("ann", around+grid.ID{}.String()+"?limit=3", "")(200, object{})

			l.as("bob", "DELETE /v2/leaderboard/"+board, "")(200, object{})
			l.as("bob", "DELETE /v2/leaderboard/"+board, "")(200, object{})
			l.as("ann", path+"?owner_ids="+id("bob"), "")(200, object{"rank_count": "4"})
		})
	}
}

// TestCursors checks that leaderboard cursors page forward to the last record, and back again.
func TestCursors(t *testing.T) {
	l := newLeague(t)
	l.fill("best")
	page := func(cursor string) (names string, body object) {
		t.Helper()
		got := l.ask("GET /v2/leaderboard/best?limit=2&cursor="+cursor, "", "Authorization", "Bearer "+l.tokens["ann"])
		body = bodyOf(t, got)
		for _, r := range body["records"].([]any) {
			names += fmt.Sprint(r.(object)["rank"])
		}
		return names, body
	}
	next := func(body object, name string) string { s, _ := body[name].(string); return s }
	first, one := page("")
	second, two := page(next(one, "next_cursor"))
	third, three := page(next(two, "next_cursor"))
	back, again := page(next(two, "prev_cursor"))
	if first != "12" || second != "34" || third != "5" || back != "12" {
		t.Errorf("pages %s, %s, %s, and back %s", first, second, third, back)
	}
	if one["prev_cursor"] != nil || three["next_cursor"] != nil ||
		again["prev_cursor"] != nil || again["next_cursor"] == nil {
		t.Errorf("cursors of %v, %v, %v", one, three, again)
	}
	bad := failed(3, "Cursor is invalid or expired.")
	cursor := next(one, "next_cursor")
	for _, query := range []string{
		"best?limit=2&cursor=garbage", "best?limit=2&cursor=%20", "best?limit=2&cursor=" + cursor[:len(cursor)-4],
		"set?limit=2&cursor=" + cursor, "best?expiry=5&cursor=" + cursor, "best?cursor=" + cursor[:11],
		"best/owner/" + id("ann") + "?cursor=garbage",
	} {
		l.as("ann", "GET /v2/leaderboard/"+query, "")(400, bad)
	}
	l.as("ann", "GET /v2/leaderboard/best/owner/"+id("ann")+"?limit=1&cursor="+cursor, "")(200, object{
		"records":     []any{line("best", "bob", "80", "1", 3, nil)},
		"next_cursor": "*", "prev_cursor": "*", "rank_count": "5"})
}

func TestRefusedLists(t *testing.T) {
	l := newLeague(t)
	for query, answer := range map[string]object{
		"best?owner_ids=abc":      failed(3, "One or more owner IDs are invalid."),
		"best?limit=1001":         failed(3, "Invalid limit - limit must be between 1 and 1000."),
		"nope?limit=0":            failed(3, "Invalid limit - limit must be between 1 and 1000."),
		"best?limit=":             failed(3, `parsing field "limit": strconv.ParseInt: parsing "": invalid syntax`),
		"best?limit=abc":          failed(3, `parsing field "limit": strconv.ParseInt: parsing "abc": invalid syntax`),
		"best?limit=1&limit=2":    failed(3, "*"),
		"best/owner/abc?limit=3":  failed(3, "Invalid owner ID provided."),
		"best/owner/a?limit=101":  failed(3, "Invalid limit - limit must be between 1 and 100."),
		"nope?limit=10":           failed(5, "Leaderboard not found."),
		"nope/owner/" + id("bob"): failed(5, "Leaderboard not found."),
	} {
		l.as("ann", "GET /v2/leaderboard/"+query, "")(map[any]int{3: 400, 5: 404}[answer["code"]], answer)
	}
}

// TestPeriods resets a leaderboard and checks that the previous period can be listed by its end time. Cursors from
// before the reset must have expired.
func TestPeriods(t *testing.T) {
	l := newLeague(t)
	l.board(leaderboard.CreateRequest{Board: "kept", Schedule: "0 0 * * 1", Keep: 7 * 24 * 3600e9})
	l.fill("kept")
	path := "GET /v2/leaderboard/kept"
	got := bodyOf(t, l.ask(path, "", "Authorization", "Bearer "+l.tokens["ann"]))
	l.now = start.AddDate(0, 0, 7)
	l.shards.SetTime(l.now.UnixMicro())
	for _, name := range []string{"ann", "bob"} {
		l.tokens[name], _ = l.login("custom-"+name, name)
	}
	later := object{"create_time": "2026-03-09T12:00:00Z", "update_time": "2026-03-09T12:00:00Z",
		"expiry_time": "2026-03-16T00:00:00Z"}
	l.as("bob", "POST /v2/leaderboard/kept", `{"score":1}`)(200, line("kept", "bob", "1", "", 1, later))
	l.as("ann", path+"?cursor="+got["next_cursor"].(string), "")(400, failed(3, "Cursor is invalid or expired."))
	l.as("ann", path+"?expiry=1773014400", "")(200, object{"next_cursor": "*", "rank_count": "5",
		"records": []any{line("kept", "ann", "120", "7", 1, object{"expiry_time": "2026-03-09T00:00:00Z"})}})
}

// TestMetadataOfOthers checks that metadata is always returned as JSON, even if a binary protocol client stored plain
// text.
func TestMetadataOfOthers(t *testing.T) {
	l := newLeague(t)
	ann := grid.Caller{User: grid.UserID("custom", "custom-ann")}
	_, err := call.Do(t.Context(), l.calls, ann, leaderboard.Submit,
		&leaderboard.SubmitRequest{Board: "best", Score: 1, Metadata: `"Ann"`})
	if err != nil {
		t.Fatal(err)
	}
	// The record stores no username, so every list takes the username from the account.
	records := []any{line("best", "ann", "1", "", 1, object{"metadata": `{"text": "\"Ann\""}`})}
	for _, name := range []string{"ann", "bob"} {
		l.as(name, "GET /v2/leaderboard/best", "")(200, object{"rank_count": "1", "records": records})
		l.as(name, "GET /v2/leaderboard/best?owner_ids="+id("ann"), "")(200,
			object{"rank_count": "1", "owner_records": records})
		l.as(name, "GET /v2/leaderboard/best/owner/"+id("ann"), "")(200,
			object{"rank_count": "1", "records": records})
	}
}

// TestStripedLikePlain sends the same requests to a tournament with the most stripes, and to one without.
func TestStripedLikePlain(t *testing.T) {
	l := newLeague(t)
	names := slices.Sorted(maps.Keys(l.tokens))
	owners := "owner_ids=" + id("ann") + "&owner_ids=" + id("eve")
	for i := range byte(70) { // more than one operation accepts with so many stripes
		owners += "&owner_ids=" + grid.ID{1, i}.String()
	}
	for board, stripes := range map[string]int{"plain": 1, "striped": leaderboard.StripesMax} {
		l.board(leaderboard.CreateRequest{Board: board, Stripes: stripes,
			Tournament: &leaderboard.Rules{Duration: 1 << 30, MaxAttempts: 1, JoinRequired: true}})
	}
	compare := func(name, line, body string, status int) {
		t.Helper()
		var replies []string
		for _, board := range []string{"plain", "striped"} {
			got := l.ask(strings.Replace(line, "ID", board, 1), body, "Authorization", "Bearer "+l.tokens[name])
			if got.Code != status {
				t.Fatalf("%.50s on %s: status %d: %s", line, board, got.Code, got.Body)
			}
			replies = append(replies, strings.ReplaceAll(got.Body.String(), board, "ID"))
		}
		if replies[0] != replies[1] {
			t.Errorf("%.50s:\nplain:   %s\nstriped: %s", line, replies[0], replies[1])
		}
	}
	for i, name := range names {
		score := fmt.Sprintf(`{"score":%d}`, i%3)
		compare(name, "PUT /v2/tournament/ID", score, 400)
		compare(name, "POST /v2/tournament/ID/join", "", 200)
		compare(name, "DELETE /v2/tournament/ID", "", 200)
		compare(name, "POST /v2/tournament/ID/join", "", 200)
		compare(name, "PUT /v2/tournament/ID", score, 200)
		compare(name, "PUT /v2/tournament/ID", `{"score":9}`, 200) // no attempt is left
	}
	compare("ann", "GET /v2/tournament/ID?"+owners, "", 200)
	compare("ann", "GET /v2/leaderboard/ID?"+owners, "", 200)
	compare("ann", "GET /v2/tournament/ID/owner/"+id("cat"), "", 200)
}
