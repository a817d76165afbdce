package server_test

import (
	"encoding/base64"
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
  initializer.registerStorageIndex("cards", "cards", "", ["suit"], [], 10, true)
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
		"--match-data-bytes-max=4400000", "--script-memory-max=256MiB",
		"--matchmaker-patience=10ms", "--matchmaker-one-sided=true", "--unranked-boards=hidden",
		"--storage-index-whole-objects=true", "--script-node-name=eu1", "--script-error-traces=true")
	token := program.Login(t, addr, "custom-ann")
	old := openSocket(t, addr, "token="+token)
	old.hears(`{"ping":{}}`, `"pong"`)
	ann, bob := openSocket(t, addr, "token="+token), openSocket(t, addr, "token="+program.Login(t, addr, "custom-bob"))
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
	ann.hears(strings.Replace(ticket, "*", "+properties.nobody:1 AND (as on Nakama)", 1), `"matchmaker_ticket"`)
	ann.hears(ticket, `"error"`)
	bob.hears(ticket, `"matchmaker_matched"`)

	checkScriptFunctions(ann, bob)
	checkModuleSettings(ann)
	checkRanks(ann, addr, token)
	checkLongNamesAndMetadata(ann, bob)
	checkBatches(ann)
	long := bob.run(`nk.authenticateTokenGenerate(ctx.userId,'bob',0,{v:'x'.repeat(4000)}).token`)
	openSocket(t, addr, "token="+regexp.MustCompile(`eyJ[-\w.]+`).FindString(long)).run(`ctx.vars.v.length`, "4000")

	h := program.Caller{Addr: addr}.Do(t, "GET", "/healthcheck", "").Header
	if h.Get("X-Game") != "a=b" || h.Get("Cache-Control") != "public" {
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

func checkModuleSettings(ann *socket) {
	ann.run(`ctx.node+' '+nk.getConfig().name`, "eu1 eu1")
	ann.run(`(function deep(){null.x})()`, "index.js:", "deep")
	ann.run(`nk.storageWrite([{collection:'cards',key:'k',userId:ctx.userId,value:{suit:'hearts',pips:7}}]);`+
		`'pips '+nk.storageIndexList('cards','*',1).objects[0].value.pips`, "pips 7")
	if a, b := firstID(ann.run(`ctx.traceId`)), firstID(ann.run(`ctx.traceId`)); a == "" || a == b {
		ann.Errorf("two calls have the trace ids %q and %q", a, b)
	}
}

// checkRanks reads a board with ranks, one whose ranks a module disables, and one that is in unranked_boards.
func checkRanks(ann *socket, addr, token string) {
	for board, rank := range map[string]string{"shown": "1", "disabled": "0", "hidden": "0"} {
		ann.run(`const b='`+board+`', u=ctx.userId; nk.leaderboardCreate(b,false,'desc','best',null,{},true);`+
			`if (b=='disabled') nk.leaderboardRanksDisable(b);`+
			`const w=nk.leaderboardRecordWrite(b,u,'ann',1), l=nk.leaderboardRecordsList(b,[u],1);`+
			`'ranks '+[w.rank,l.ownerRecords[0].rank,l.rankCount,nk.leaderboardRecordsHaystack(b,u,1).records[0].rank,`+
			`l.records[0].rank].join('')`, "ranks "+strings.Repeat(rank, 4)+"1")
		id := firstID(ann.run(`ctx.userId`))
		for path, method := range map[string]string{"": "POST", "?owner_ids=" + id: "GET", "/owner/" + id: "GET"} {
			got := program.API(addr, token).Do(ann, method, "/v2/leaderboard/"+board+path, `{"score":2}`).Body
			if !strings.Contains(got, id) || strings.Contains(got, `"rank`) != (rank == "1") {
				ann.Errorf("%s %s%s: %s", method, board, path, got)
			}
		}
	}
	ann.run(`nk.tournamentsRanksDisable('cup'); 'rank '+nk.leaderboardRecordWrite('cup',ctx.userId,'ann',9).rank`,
		"rank 0")
}

func checkLongNamesAndMetadata(ann, bob *socket) {
	const stream = `{mode:99,subject:ctx.userId,subcontext:ctx.userId,label:'l'.repeat(400)}`
	ann.run(`nk.streamUserJoin(ctx.userId,ctx.sessionId,` + stream + `)`)
	ann.hears(`{"rpc":{"id":"run","payload":"nk.streamSend(`+stream+`,'news')"}}`, strings.Repeat("l", 400), "news")
	join := `{"cid":"4","channel_join":{"type":1,"target":"` + strings.Repeat("🐉", 64) + `"}}`
	ann.hears(join, `"cid":"4"`, `"self"`)
	bob.hears(join, `"cid":"4"`, `"presences"`)
	bob.send(`{"channel_message_send":{"channel_id":"2...` + strings.Repeat("🐉", 64) + `","content":"{\"roar\":1}"}}`)
	ann.until("roar")
	ann.run(`nk.channelMessagesList('2...'+'🐉'.repeat(64)).messages[0].content`, "roar")
	friend := firstID(bob.run(`ctx.userId`))
	ann.run(`const m={m:'x'.repeat(2e5)}, u=ctx.userId; nk.leaderboardCreate('large',false,'desc','best',null,m);`+
		`nk.friendsAdd(u,'ann',['`+friend+`'],[],m);`+
		`[nk.leaderboardsGetId(['large'])[0],nk.friendsList(u).friends[0],`+
		`nk.leaderboardRecordWrite('large',u,'ann',1,0,{m:'x'.repeat(6e4)})].map(x=>x.metadata.m.length)+''`,
		"200000,200000,60000")
	ann.run(`nk.leaderboardRecordWrite('large',ctx.userId,'ann',2,0,{m:'x'.repeat(7e4)})`, "record_metadata_bytes_max")
}

// checkBatches uses counts and sizes that need several requests or a raised setting.
func checkBatches(ann *socket) {
	ann.run(`for (let i=0;i<150;i++) nk.walletUpdate(ctx.userId,{gems:1},{},true);`+
		`const p=nk.walletLedgerList(ctx.userId,120);`+
		`'pages '+[p.items.length,nk.walletLedgerList(ctx.userId,120,p.cursor).items.length]`, "pages 120,30")
	ann.run(`const ids=[1,2,3].map(i=>({collection:'saves',key:'k'+i,userId:ctx.userId}));`+
		`for (const id of ids) nk.storageWrite([Object.assign({value:{v:'x'.repeat(2e6)}},id)]);`+
		`'keys '+nk.storageRead(ids).map(o=>o.key)`, "keys k1,k2,k3")
	ann.run(`const ids=[]; for (let i=0;i<150;i++) ids.push(nk.authenticateCustom('member-'+i,null,true).userId);`+
		`const g=nk.groupCreate(ctx.userId,'big',ctx.userId,'en','','',true,{},200).id; nk.groupUsersAdd(g,ids);`+
		`nk.friendsAdd(ctx.userId,'ann',ids,[]);`+
		`'counts '+[nk.groupsGetId([g])[0].edgeCount,nk.friendsList(ctx.userId,1000).friends.length]`, "counts 151,151")
	ann.run(`for (let i=0;i<5;i++) nk.tournamentCreate('t'+i,false,'desc','best',600,'',{m:'x'.repeat(1e5)},'','',9)`)
	program.Eventually(ann, "a page has all tournaments", func() bool {
		return strings.Contains(ann.run(`'listed '+nk.tournamentList(9,9,0,-1,10).tournaments.length`), "listed 5")
	})
	ann.run(`'length '+nk.base64Encode('x'.repeat(12e6)).length`, "length 16000000")
	ann.run(`nk.streamSend({mode:99},'x'.repeat(44e5)); 'sent'`, "sent")
}
