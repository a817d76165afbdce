package server_test

import (
	"encoding/base64"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

const worldModule = `
function matchInit() { return {state: {}, tickRate: 20, label: ""} }
function attempt(ctx, logger, nk, d, tick, state) { return {state, accept: true} }
function same(ctx, logger, nk, d, tick, state) { return {state} }
function join(ctx, logger, nk, d, tick, state, joined) {
  for (let i = 0; i < 3; i++) d.broadcastMessage(1, "w".repeat(3e6), joined)
  d.broadcastMessage(2, "after", joined)
  return {state}
}
function loop(ctx, logger, nk, d, tick, state, messages) {
  for (const m of messages) d.broadcastMessage(m.data.byteLength, "")
  return {state}
}
function run(ctx, logger, nk, code) { return JSON.stringify(eval(code)) }
function InitModule(ctx, logger, nk, initializer) {
  initializer.registerMatch("world", {matchInit, matchJoinAttempt: attempt, matchJoin: join, matchLeave: same,
    matchLoop: loop, matchTerminate: same, matchSignal: same})
  initializer.registerRpc("run", run)
}`

// TestNakamaSettings runs a game with the settings and sizes that it had on Nakama.
func TestNakamaSettings(t *testing.T) {
	modules := t.TempDir()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil || os.WriteFile(filepath.Join(modules, "index.js"), []byte(worldModule), 0o600) != nil {
		t.Fatal(err)
	}
	defer log.Close()
	addr, _ := program.StartTo(t, log, t.TempDir(), "--script-dir", modules, "--script-timeout=1m",
		"--single-socket=true",
		"--single-match=true", "--single-party=true", "--match-empty-timeout=3s", "--realtime-message-bytes-max=6MiB",
		"--response-headers=X-Game=a=b", "--response-headers=Cache-Control=public", "--matchmaker-tickets-max=1",
		"--matchmaker-patience=10ms")
	token := login(t, addr, "custom-ann")
	old := openSocket(t, addr, "token="+token)
	old.hears(`{"ping":{}}`, `"pong"`)
	ann, bob := openSocket(t, addr, "token="+token), openSocket(t, addr, "token="+login(t, addr, "custom-bob"))
	old.until(`"code":-7`)
	for kind, settings := range map[string]string{"match": `{}`, "party": `{"open":true,"max_size":4}`} {
		create := `{"cid":"2","` + kind + `_create":` + settings + `}`
		ann.send(create)
		first := firstID(ann.until(`"cid":"2"`))
		bob.send(`{"` + kind + `_join":{"` + kind + `_id":"` + first + `"}}`)
		ann.until(kind+"_presence_event", `"joins"`)
		bob.hears(create, `"cid":"2"`)
		ann.until(kind+"_presence_event", first, `"leaves"`)
	}

	world := firstID(ann.run(`nk.matchCreate('world')`))
	ann.hears(`{"match_join":{"match_id":"`+world+`"}}`, `"op_code":"1"`)
	ann.until(`"op_code":"2"`) // it waits behind 12 MB
	for _, size := range []int{3_000_000, 4_500_000} {
		ann.send(`{"match_data_send":{"match_id":"` + world + `","op_code":1,"data":"` +
			base64.StdEncoding.EncodeToString(make([]byte, size)) + `"}}`)
		ann.until(map[bool]string{true: `"op_code":"3000000"`, false: "match_data_bytes_max"}[size < 4<<20])
	}
	ann.hears(`{"cid":"2","match_leave":{"match_id":"`+world+`"}}`, `"cid":"2"`)
	program.Eventually(t, "the empty match ends, and the refusal is logged", func() bool {
		text, _ := os.ReadFile(log.Name())
		return strings.Contains(ann.run(`nk.matchGet('`+world+`')`), `"null"`) &&
			strings.Contains(string(text), "match_data_bytes_max")
	})

	const ticket = `{"cid":"3","matchmaker_add":{"min_count":2,"max_count":4,"query":"*"}}`
	ann.hears(ticket, `"matchmaker_ticket"`)
	ann.hears(ticket, `"error"`)
	bob.hears(ticket, `"matchmaker_matched"`)

	checkScriptFunctions(ann, bob)

	a, err := http.Get("http://" + addr + "/healthcheck")
	if err != nil {
		t.Fatal(err)
	}
	defer a.Body.Close()
	if h := a.Header; h.Get("X-Game") != "a=b" || h.Get("Cache-Control") != "public" {
		t.Errorf("headers %v", h)
	}
}

// run evaluates JavaScript as a socket's player, and checks that the answer contains the given texts.
func (s *socket) run(code string, answer ...string) string {
	s.Helper()
	s.send(`{"cid":"1","rpc":{"id":"run","payload":"` + code + `"}}`)
	got := s.until(`"cid":"1"`)
	for _, want := range answer {
		if !strings.Contains(got, want) {
			s.Errorf("%s: got %.300s, want %s", code, got, want)
		}
	}
	return got
}

var firstID = regexp.MustCompile(`[-0-9a-f]{36}[.\w]*`).FindString

// checkScriptFunctions uses the system user, a tournament and a broadcast as Nakama allows.
func checkScriptFunctions(ann, bob *socket) {
	const system = `'00000000-0000-0000-0000-000000000000'`
	ann.run(`nk.accountUpdateId(`+system+`,null,null,null,null,null,null,{motd:'x'.repeat(2e5)});`+
		`nk.walletUpdate(`+system+`,{bank:5},{a:1}); nk.walletsUpdate([{userId:`+system+`,changeset:{bank:1}}],false);`+
		`const a=nk.accountGetId(`+system+`), items=nk.walletLedgerList(`+system+`).items;`+
		`[a.wallet.bank,a.user.metadata.motd.length,items.length,`+
		`Object.keys(nk.walletLedgerUpdate(items[0].id,{b:2}).metadata)+'',a.user.userId].join(' ')`,
		"6 200000 1 a,b 00000000-0000-0000-0000-000000000000")
	ann.run(`nk.tournamentCreate('cup',false,'desc','best',3600,null,{},'','',1,0,0,10,1,true,true);`+
		`[1,2].map(n=>nk.leaderboardRecordWrite('cup',`+system+`,'house',n).score)+' '+`+
		`nk.leaderboardRecordsList('cup',[`+system+`]).ownerRecords[0].ownerId`,
		"1,2 00000000-0000-0000-0000-000000000000")
	ann.run(`nk.notificationSendAll('gift',{blob:'x'.repeat(1e5)},-1500,true)`)
	gift := firstID(bob.run(`nk.notificationsList(ctx.userId).notifications[0].id`))
	bobs := firstID(bob.run(`ctx.userId`))
	ann.run(`nk.notificationsList('` + bobs + `'); nk.notificationsUpdate([{id:'` + gift + `',subject:'read'}])`)
	bob.run(`nk.notificationsGetId(['`+gift+`'])[0].subject`, "read")
	ann.run(`const was=nk.notificationsGetId(['`+gift+`'])[0].subject; `+
		`for (const i of [1,2]) nk.notificationsDeleteId(['`+gift+`']);`+
		`was+nk.notificationsList(ctx.userId).notifications.length+`+
		`nk.notificationsList('`+bobs+`').notifications.length`, "gift01")
}
