// Package events tests a real server's event stream: the events of each feature, and their durability across SIGKILL.
package events

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/recovery"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/client"
)

func TestMain(m *testing.M) { program.Main(m) }

const module = `local nk = require("nakama")
nk.register_rpc(function(context)
  assert(not pcall(nk.event, "") and not pcall(nk.event, "n", {a = 1}) and not pcall(nk.event, "n", {}, 0))
  nk.event("paid", {what = "sword"}, 86400, true)
  nk.wallet_update(context.user_id, {coins = 10}, {why = "gift"}, true)
end, "pay")
nk.register_mail(function(_, mail) nk.recovery_verify(mail.user, mail.code) end)
local function over() end
local function first(_, match) return {}, match.players[1] end
nk.register_turn_based({init = first, move = first, view = function() return {} end,
  leave = function(_, match) return {}, match.players[1], 0 end}, "duel")
return {match_init = function() return {}, 60, "brief" end, match_loop = over, match_join_attempt = over,
  match_join = over, match_leave = over, match_signal = over, match_terminate = over}`

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// story is a server whose events go to a file.
type story struct {
	*testing.T
	file, addr       string
	studio, ada, bob *client.Client
	names            []string // pairs of an id and the readable name that replaces it
	seen             int      // number of event lines checked so far
	// turns is the index of the first event line after the test began playing turn-based matches, or 0. Notification
	// events from that line on are ignored, because turn-based matches send their notifications asynchronously.
	turns int
}

func (s *story) player(name string) *client.Client {
	c := must(program.Dial(s.Context(), s.addr, client.Options{Credential: client.Custom("hush-" + name)}))
	s.Cleanup(func() { c.Close() })
	s.names = append(s.names, c.User().String(), name)
	return c
}

func (s *story) lines() []string {
	all := strings.SplitAfter(string(must(os.ReadFile(s.file))), "\n")
	all = all[:len(all)-1] // drop the unfinished text after the last newline
	if s.turns == 0 {
		return all
	}
	return append(all[:s.turns], slices.DeleteFunc(all[s.turns:],
		func(line string) bool { return strings.Contains(line, `"type":"notification.`) })...)
}

// want waits for exactly the given events, in any order. Each argument is an event type followed by the first values of
// its data.
func (s *story) want(want ...string) {
	s.Helper()
	program.Eventually(s, fmt.Sprint(want), func() bool { return len(s.lines()) >= s.seen+len(want) })
	lines := s.lines()[s.seen:]
	s.seen += len(lines)
	for _, line := range lines {
		var e struct {
			Type string
			Data map[string]json.RawMessage
		}
		program.Must(s, json.Unmarshal([]byte(line), &e))
		got := e.Type
		for _, t := range slot.Events() {
			if t.Name == e.Type && len(t.Fields) == len(e.Data) {
				for _, name := range t.Fields {
					got += " " + strings.Trim(string(e.Data[name]), `"`)
				}
			}
		}
		got = strings.NewReplacer(s.names...).Replace(got)
		at := slices.IndexFunc(want, func(w string) bool { return strings.HasPrefix(got, w) })
		if at < 0 {
			s.Fatalf("%s, and wanted are %q", got, want)
		}
		want = slices.Delete(want, at, at+1)
	}
}

func TestEachFeatureTells(t *testing.T) {
	t.Parallel()
	dir, modules := t.TempDir(), t.TempDir()
	program.Must(t, os.WriteFile(filepath.Join(modules, "pay.lua"), []byte(module), 0o600))
	s := &story{T: t, file: filepath.Join(t.TempDir(), "events")}
	var adminAddr string
	s.addr, adminAddr = program.ServeHTTP(t, dir, "--events-file", s.file, "--script-dir", modules)
	s.studio, s.ada, s.bob = program.DialBackend(t, s.addr, dir), s.player("ada"), s.player("bob")
	s.want("account.created ada", "account.created bob", "session.started ada 00000000-0000-0000-",
		"session.started bob", "session.started")
	program.Fetch(t, adminAddr, "/admin/cluster", "")
	s.want("audit.recorded anonymous  127.0.0.1 cluster.status   refused")
	s.boardsAndRooms()
	s.records()
	s.purchases()
	s.groups()
	s.together()
	s.play()
	s.support()
	s.accounts()

	all := strings.Join(s.lines(), "")
	if strings.Contains(all, "hush") {
		t.Errorf("a secret is among\n%s", all)
	}
	for _, e := range slot.Events() {
		// Skip board.reset, which would take a minute, and match.moved, which needs a cluster. The leaderboard and
		// cluster tests cover these events.
		if !strings.Contains(all, `"type":"`+e.Name+`"`) && e.Name != "board.reset" && e.Name != "match.moved" {
			t.Errorf("the test produced no %s event", e.Name)
		}
	}
}

func (s *story) boardsAndRooms() {
	ctx := s.Context()
	must(s.studio.CreateBoard(ctx, leaderboard.CreateRequest{Board: "b", Stripes: 4}))
	must(s.ada.Submit(ctx, leaderboard.SubmitRequest{Board: "b", Score: 7}))
	must(s.ada.Submit(ctx, leaderboard.SubmitRequest{Board: "b", Score: 5}))
	must(s.studio.WriteScore(ctx, leaderboard.WriteRequest{Board: "b", Owner: s.bob.User(), Score: 9}))
	must(s.studio.Remove(ctx, leaderboard.RemoveRequest{Board: "b", Owner: s.bob.User()}))
	must(s.studio.DeleteBoard(ctx, leaderboard.DeleteRequest{Board: "b"}))
	s.want("board.created b", "board.scored b ada 7 0 true false", "board.scored b ada 7 0 false false",
		"board.scored b bob 9 0 true false", "board.record_removed b bob", "board.deleted b")
	room := must(s.ada.Join(ctx, "lobby", client.JoinOptions{}))
	must(room.Send(ctx, "hi"))
	must(room.Update(ctx, 1, "ho"))
	must(room.Remove(ctx, 1))
	s.want("chat.sent room:lobby 1 ada hi false", "chat.updated room:lobby 1 ada ho", "chat.removed room:lobby 1 ada")
}

func (s *story) records() {
	ctx, ada, bob := s.Context(), s.ada.User(), s.bob.User()
	save := storage.Object{Owner: ada, Collection: "saves", Key: "one", Value: `{"hush":1}`}
	_, err := s.studio.Bundle(ctx, bundle.Of(storage.Write, &storage.WriteRequest{Objects: []storage.Object{save}}),
		bundle.Of(wallet.Update, &wallet.UpdateRequest{
			Changes: []wallet.Change{{User: ada, Amounts: wallet.Amounts{"coins": -1}}}}))
	if err == nil { // the bundle must fail as a whole, so that none of its writes emits an event
		s.Fatal("ada has paid with nothing")
	}
	must(s.ada.WriteObjects(ctx, save))
	program.Must(s, s.ada.DeleteObjects(ctx, storage.ObjectID{Collection: "saves", Key: "one"}),
		s.studio.DeleteObjects(ctx, storage.ObjectID{Collection: "saves", Key: "missing"}), // emits no event
		s.ada.UpdateProfile(ctx, profile.UpdateRequest{Location: new("Oslo")}),
		s.ada.Publish(ctx, custom.Request{Name: "up"}))
	must(s.ada.CallFunction(ctx, "pay", ""))
	s.overHTTP()
	s.want("storage.written saves one ada", "storage.deleted saves one ada", "profile.updated ada",
		`custom.player rest ada {"a":"b"} 2026-01-02T03:04:05.678000Z`,
		"custom.player up ada {} null", `custom.studio paid null {"what":"sword"} 1970-01-02T00:00:00.000000Z`,
		`wallet.changed ada 1 {"coins":10} {"coins":10} {\"why\":\"gift\"}`)

	program.Must(s, s.ada.AddFriends(ctx, friend.ChangeRequest{Users: []grid.ID{bob}}),
		s.ada.RemoveFriends(ctx, friend.ChangeRequest{Users: []grid.ID{bob}}))
	s.want("friend.changed ada bob sent none", "friend.changed bob ada received none", "notification.sent bob",
		"friend.changed ada bob none sent", "friend.changed bob ada none received", "notification.deleted bob",
		"notification.sent bob")
	n := notification.Notification{Subject: "news", Content: "{}", Code: 1}
	must(s.studio.Notify(ctx, notification.SendRequest{Everyone: true, Notification: n}))
	n.Persistent = true
	must(s.studio.Notify(ctx, notification.SendRequest{Everyone: true, Notification: n}))
	s.want("notification.sent null", "notification.sent null")
}

// overHTTP posts one valid and several invalid custom events through Nakama's HTTP API.
func (s *story) overHTTP() {
	ada := program.API(s.addr, program.LoginAs(s, s.addr, "hush-ada", ""))
	for body, want := range map[string]int{
		`{"name":"rest","properties":{"a":"b"},"timestamp":"2026-01-02T03:04:05.678Z","external":false}`: 200,

		`{}`: 400, `{"name":"n","timestamp":"today"}`: 400, `{"name":"n","properties":{"a":1}}`: 400,
	} {
		if r := ada.Do(s, "POST", "/v2/event", body); r.Status != want {
			s.Errorf("%s: %v", body, r)
		}
	}
}

func (s *story) groups() {
	ctx := s.Context()
	g := must(s.ada.CreateGroup(ctx, group.CreateRequest{Name: "owls", Open: true})).ID
	s.names = append(s.names, g.String(), "G")
	program.Must(s, s.bob.JoinGroup(ctx, g, grid.ID{}), s.ada.BanFromGroup(ctx, g, s.bob.User()),
		s.ada.UpdateGroup(ctx, group.UpdateRequest{Group: g, Name: new("bats")}), s.ada.DeleteGroup(ctx, g))
	s.want("group.created G owls ada true", "group.member_changed G ada superadmin none",
		"group.member_changed G bob member none", "group.member_changed G bob banned member",
		"group.updated G bats true", "group.deleted G bats")
}

func (s *story) together() {
	ctx := s.Context()
	m := must(s.ada.CreateMatch(ctx))
	s.names = append(s.names, m.ID().String(), "M")
	program.Must(s, m.Leave(ctx))
	s.want("match.joined M ada", "match.left M ada")
	p := must(s.ada.CreateParty(ctx, party.Settings{Open: true, Size: 2}))
	s.names = append(s.names, p.ID().String(), "P")
	his := must(s.bob.JoinParty(ctx, p.ID()))
	program.Must(s, p.Update(ctx, party.Settings{Label: "x"}), p.Leave(ctx), his.End(ctx))
	s.want("party.created P true false 2", "party.joined P ada", "party.led P ada", "party.joined P bob",
		"party.updated P false false 2 x", "party.left P ada", "party.led P bob", "party.left P bob", "party.ended P")
}

func (s *story) play() {
	ctx := s.Context()
	s.names = append(s.names, must(s.studio.StartMatch(ctx, authoritative.CreateRequest{Module: "pay"})).String(), "A")
	s.want("match.created A pay brief", "match.ended A")
	for _, c := range []*client.Client{s.ada, s.player("cat")} {
		must(c.AddTicket(ctx, matchmaker.Ticket{Query: "*", Min: 2, Max: 2}))
	}
	s.want("account.created cat", "session.started cat", "matchmaker.matched", "matchmaker.matched")

	s.turns = s.seen
	id := must(s.studio.CreateTurnMatch(ctx,
		turn.CreateRequest{Key: grid.ID{1}, Game: "duel", Players: []grid.ID{s.ada.User(), s.bob.User()}}))
	s.names = append(s.names, id.String(), "T")
	must(s.ada.PlayTurn(ctx, turn.PlayRequest{Match: id, Turn: 1, Data: []byte("hush")}))
	program.Must(s, s.bob.LeaveTurnMatch(ctx, turn.Request{Match: id}))
	s.want("turn.created T duel", "turn.played T 1 ada", "turn.left T 2 bob", "turn.timed_out T 3", "turn.ended T duel")
}

func (s *story) support() {
	ctx, bob := s.Context(), s.bob.User()
	program.Must(s, s.ada.ReportCreate(ctx, report.CreateRequest{User: bob, Reason: "spam", Details: "hush"}),
		s.studio.AccountMute(ctx, account.MuteRequest{User: bob, Seconds: 3600}),
		s.studio.Link(ctx, bob, account.Identity{Provider: account.Email, ID: "hush@example.com"}, "hush password"),
		s.bob.RecoverySendVerification(ctx, recovery.SendVerificationRequest{}))
	s.want("report.created bob 1 ada spam", "account.muted bob true", "account.linked bob email",
		"account.verified bob")
}

func (s *story) accounts() {
	ctx, ada, device := s.Context(), s.ada.User(), account.Identity{Provider: account.Device, ID: "hush-device"}
	program.Must(s, s.studio.Rename(ctx, ada, "lady"), s.studio.Link(ctx, ada, device, ""),
		s.studio.Unlink(ctx, ada, device), s.studio.Shadow(ctx, ada, true), s.bob.Close())
	s.want("account.renamed ada lady", "account.linked ada device", "account.unlinked ada device",
		"account.shadowed ada true", "session.ended bob")
	program.Must(s, s.studio.Ban(ctx, ada), s.studio.Ban(ctx, ada), s.studio.DeleteAccount(ctx, s.bob.User()))
	s.want("account.banned ada true", "session.ended ada", "account.deleted bob")
}

// TestKilled checks that undelivered events survive SIGKILL. It also checks that replaying the Raft log at the next
// start does not emit old events again.
func TestKilled(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var scores []int
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var all []struct{ Data struct{ Score int } }
		if b, _ := io.ReadAll(r.Body); r.URL.Path == "/away" || json.Unmarshal(b, &all) != nil {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		for _, e := range all {
			scores = append(scores, e.Data.Score)
		}
	}))
	t.Cleanup(hook.Close)
	dir, secret, file := t.TempDir(), filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "events")
	program.Must(t, os.WriteFile(secret, []byte("whsec_"+strings.Repeat("A", 32)), 0o600))
	admin := program.FreeAddr(t)
	start := func(path string) *process.Throng { // the webhook path shows which server run sent a request
		server := must(process.StartThrong(t.Context(), process.ThrongOptions{
			Program: program.Path(t), Dir: dir, HTTP: admin, Args: []string{"--events-url", hook.URL + path,
				"--events-secret-file", secret, "--events-file", file, "--events-types", "board.scored"}}))
		t.Cleanup(server.Kill)
		return server
	}
	server := start("/away")
	score := func(score int64) {
		c := must(server.Dial(t.Context(), client.Options{}))
		defer c.Close()
		must(c.CreateBoard(t.Context(), leaderboard.CreateRequest{Board: "b"}))
		must(c.Submit(t.Context(), leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{1}, Score: score}))
	}

	score(1)
	program.Eventually(t, "the file has it, though the webhook is away", func() bool {
		_, metrics := program.Fetch(t, admin, "/metrics", "")
		return strings.Contains(metrics, `throng_events_delivered_total{to="file"} 1`) &&
			!strings.Contains(metrics, `throng_events_backlog_bytes{to="webhook"} 0`)
	})
	server.Kill()
	server = start("/there")
	score(2)
	program.Eventually(t, "the second has come", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return slices.Contains(scores, 2)
	})
	if !slices.Equal(scores, []int{1, 2}) {
		t.Errorf("the webhook has got the scores %v", scores)
	}
}

func TestWrongKeys(t *testing.T) {
	t.Parallel()
	secret := filepath.Join(t.TempDir(), "secret")
	program.Must(t, os.WriteFile(secret, []byte("hush"), 0o600))
	for want, key := range map[string]string{
		"requires a signing secret": "events_url: http://127.0.0.1/",
		"begins with https://":      "events_url: ftp://user:hush@127.0.0.1",
		"want whsec_":               "events_secret_file: " + secret,
		"unknown event type":        "events_types: [board.scored, bord.*]",
	} {
		file := filepath.Join(t.TempDir(), "throng.yaml")
		program.Must(t, os.WriteFile(file, []byte(key), 0o600))
		out, err := exec.Command(program.Path(t), "config", "check", file).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) || strings.Contains(string(out), "hush") {
			t.Errorf("%v: %v: %s", key, err, out)
		}
	}
}

func (s *story) purchases() {
	p := purchase.Purchase{Transaction: "t1", Product: "gems", Environment: purchase.Production}
	refund, vip := p, p
	refund.Refunded, vip.Subscription, vip.Expires = 5, true, 1e6
	must(s.studio.RecordPurchases(s.Context(),
		purchase.RecordRequest{Purchases: []purchase.Purchase{p, p, refund, vip}}))
	s.want("purchase.changed null apple gems t1 production true false",
		"purchase.changed null apple gems t1 production false true",
		"subscription.changed null apple gems t1 production true false 1970-01-01T00:00:01")
}
