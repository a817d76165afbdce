package support_test

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	e2e "github.com/thronggrid/throng/cmd/internal/e2e/game"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// facts describes a player, as in "username": "ann" or "blocked ID": "true".
type facts map[string]string

func (f facts) set(key string, is bool) {
	if delete(f, key); is {
		f[key] = "true"
	}
}

func factsOf(t *testing.T, file string) facts {
	var x struct {
		export.Account
		Friends, Groups []struct{ User, State string }
		Records         []struct{ Score int }
	}
	program.Must(t, json.Unmarshal([]byte(file), &x))
	f := facts{"username": x.Username}
	f.set("ban", x.Banned)
	f.set("mute", !x.MutedUntil.IsZero())
	f.set("shadow", x.Shadowed)
	for _, i := range x.Identities {
		if i.Provider == account.Email {
			f["address"] = i.ID
		} else {
			f.set("login "+i.ID, true)
		}
	}
	for _, other := range x.Friends {
		f.set(other.State+" "+other.User, true)
	}
	for _, g := range x.Groups {
		f["group"] = g.State
	}
	for _, r := range x.Records {
		f["score"] = fmt.Sprint(r.Score)
	}
	return f
}

// modelPlayer holds the latest decision about each fact, as if deletions and imports did not exist.
type modelPlayer struct {
	id      route.ID
	decided facts
	lost    map[string]bool // the facts that a deletion took, and no import had to bring back
	deleted bool
	files   []string
}

func (p *modelPlayer) decide(key, value string) {
	delete(p.lost, key)
	if delete(p.decided, key); value != "" && value != "false" {
		p.decided[key] = value
	}
}

type restoreModel struct {
	fixture
	*rand.Rand
	t       *testing.T
	name    string
	group   grid.ID
	players []*modelPlayer
	imports int
}

// TestRestoreModel interleaves decisions with exports, deletions and imports. After each step, a player has nothing
// that the latest decisions do not allow, and lacks only what a deletion took and the imported file did not have.
func TestRestoreModel(t *testing.T) {
	t.Parallel()
	n := admintest.Start(t)
	for seed := range uint64(4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { fixture{Node: n, staff: n.Token}.restoreModel(t, seed) })
	}
}

func (f fixture) restoreModel(t *testing.T, seed uint64) {
	m := restoreModel{fixture: f, Rand: rand.New(rand.NewPCG(seed, 0)), t: t, name: fmt.Sprint("model", seed),
		group: grid.ID{7, byte(seed)}}
	f.backend(t, "board.create", `{"board":%q,"operator":"set"}`, m.name)
	f.backend(t, "group.create", `{"id":%q,"user":%q,"name":%q}`, m.group, f.player(t, m.name).id, m.name)
	for i := range 3 {
		c := f.player(t, fmt.Sprint(m.name, "_", i))
		c.Close()
		file := f.export(t, c.id)
		m.players = append(m.players, &modelPlayer{c.id, factsOf(t, file), map[string]bool{}, false, []string{file}})
	}
	const steps = 300
	for step := range steps {
		order := m.Perm(len(m.players))
		switch p, n := m.players[order[0]], m.IntN(20); {
		case n < 3:
			m.changeGroup(p)
		case n < 5 || p.deleted && n < 12:
			m.restore(p)
			m.check(step)
		case p.deleted:
		case n < 7:
			admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: p.id})
			p.deleted = true
		case n < 10:
			p.files = append(p.files, f.export(t, p.id))
		case n < 14:
			m.changeRelation(p, m.players[order[1]])
		default:
			m.changeAccount(p, step)
		}
	}
	t.Logf("%d steps, %d imports", steps, m.imports)
}

func (m *restoreModel) changeAccount(p *modelPlayer, step int) {
	t, on, text := m.t, m.IntN(2), fmt.Sprint(m.name, "-step-", step)
	switch m.IntN(7) {
	case 0:
		m.backend(t, "account.ban", `{"user":%q,"banned":%v}`, p.id, on == 1)
		p.decided.set("ban", on == 1)
	case 1:
		m.backend(t, "account.mute", `{"user":%q,"seconds":%d}`, p.id, on*3600)
		p.decided.set("mute", on == 1)
	case 2:
		m.backend(t, "account.shadow", `{"user":%q,"shadowed":%v}`, p.id, on == 1)
		p.decided.set("shadow", on == 1)
	case 3:
		m.backend(t, "account.rename", `{"user":%q,"name":%q}`, p.id, text)
		p.decide("username", text)
	case 4:
		admintest.Must(t, m.staff, game.LinkLogin, &game.AddLoginRequest{Password: "a password",
			User: p.id, Provider: "email", ID: text + "@example.com"})
		p.decide("address", text+"@example.com")
	case 5:
		q := game.PlayerLoginRequest{User: p.id, Provider: "device", ID: p.id.String()}
		if admintest.Must(t, m.staff, game.LinkLogin, &game.AddLoginRequest{PlayerLoginRequest: q}); on == 0 {
			admintest.Must(t, m.staff, game.UnlinkLogin, &q)
		}
		p.decide("login "+q.ID, fmt.Sprint(on == 1))
	case 6:
		m.backend(t, "board.write", `{"board":%q,"owner":%q,"score":%d}`, m.name, p.id, step)
		if p.decide("score", fmt.Sprint(step)); on == 0 {
			admintest.Must(t, m.staff, game.RemoveScore, &game.ScoreRequest{BoardRequest: board(m.name), Owner: p.id})
			p.decide("score", "")
		}
	}
}

func (m *restoreModel) changeRelation(p, other *modelPlayer) {
	send := func(op string, by, to *modelPlayer) { m.backend(m.t, op, `{"user":%q,"users":[%q]}`, by.id, to.id) }
	mine, theirs, friends := other.id.String(), p.id.String(), ""
	blocked := p.decided["blocked "+mine]+other.decided["blocked "+theirs] != ""
	switch n := m.IntN(5); {
	case n == 0:
		send("friend.block", p, other)
		p.decide("blocked "+mine, "true")
	case n == 1 || blocked || other.deleted:
		send("friend.remove", p, other)
		p.decide("blocked "+mine, "")
	default:
		send("friend.add", p, other)
		send("friend.add", other, p)
		friends = "true"
	}
	p.decide("friend "+mine, friends)
	other.decide("friend "+theirs, friends)
}

func (m *restoreModel) changeGroup(p *modelPlayer) {
	send := func(op, state string) {
		m.backend(m.t, op, `{"group":%q,"users":[%q]}`, m.group, p.id)
		p.decide("group", state)
	}
	switch is, n := p.decided["group"], m.IntN(3); {
	case is == "" && !p.deleted:
		send("group.add", "member")
	case is == "member" && n == 0 && !p.lost["group"]:
		send("group.ban", "banned")
	case is == "member" && n == 1:
		m.backend(m.t, "group.leave", `{"group":%q,"user":%q}`, m.group, p.id)
		p.decide("group", "")
	default:
		send("group.kick", "")
	}
}

func (m *restoreModel) restore(p *modelPlayer) {
	file := p.files[max(len(p.files)-1-m.IntN(3), 0)]
	if m.imports++; m.IntN(4) == 0 { // fails halfway
		admintest.Expect(m.t, 400, m.staff, game.ImportPlayer, &game.ImportPlayerRequest{
			Export: strings.Replace(file, `"objects":[`, `"objects":[{"read":"?"}`, 1)})
	}
	result := m.importFile(m.t, game.ImportPlayerRequest{Export: file})
	expect(m.t, result.Recreated, p.deleted)
	listed := factsOf(m.t, file)
	for key, value := range p.decided {
		restricts := value == "banned" || slices.Contains([]string{"ban", "mute", "shadow", "blocked"},
			strings.Fields(key)[0])
		p.lost[key] = p.lost[key] || p.deleted && !restricts && listed[key] != value
	}
	p.deleted = false
	has := factsOf(m.t, m.export(m.t, p.id))
	maps.DeleteFunc(listed, func(key, value string) bool { return has[key] == value })
	if len(result.Skipped) < len(listed) {
		m.t.Fatalf("the import left out %v, but names only %q", listed, result.Skipped)
	}
}

func (m *restoreModel) check(step int) {
	for _, p := range m.players {
		if p.deleted {
			continue
		}
		has, want := factsOf(m.t, m.export(m.t, p.id)), maps.Clone(p.decided)
		if has["username"] == account.LettersOf(grid.ID(p.id)) {
			delete(has, "username")
		}
		maps.DeleteFunc(want, func(key, _ string) bool {
			return has[key] == "" && (p.lost[key] || slices.ContainsFunc(m.players, func(o *modelPlayer) bool {
				return strings.HasSuffix(key, o.id.String()) && (o.deleted || o.lost["friend "+p.id.String()])
			}))
		})
		if !maps.Equal(has, want) {
			m.t.Fatalf("step %d: %v has\n%v, want\n%v", step, p.id, has, want)
		}
	}
}

const shopModule = `
local nk = require("nakama")
nk.leaderboard_create("top", true, "desc", "set")
local function rpc(name, f) nk.register_rpc(function(_, text) f(nk.json_decode(text)) return "{}" end, name) end
local function object(q) return {collection = "items", key = q.key, user_id = q.user, value = {n = q.n}} end
local function charge(q) nk.wallet_update(q.user, {coins = -q.n}, {}, true) end
local function write(q)
  if q.key == "score" then nk.leaderboard_record_write("top", q.user, "", q.n) else nk.storage_write({object(q)}) end
end
rpc("good", write)
rpc("bad_write", write)
rpc("bad_delete", function(q)
  if q.key == "score" then nk.leaderboard_record_delete("top", q.user) else nk.storage_delete({object(q)}) end
end)
rpc("fund", function(q) nk.wallet_update(q.user, {coins = q.n}, {}, true) end)
rpc("buy_at_once", function(q)
  nk.multi_update({}, {object(q)}, {}, {{user_id = q.user, changeset = {coins = -q.n}}}, true)
end)
rpc("buy_charge_first", function(q) charge(q) write(q) end)
rpc("buy_write_first", function(q) write(q) charge(q) end)
`

// modelTarget is an object or score of one player. Its states are numbers, and 0 means that it does not exist.
type modelTarget struct {
	user       route.ID
	key        string // of the object, or "score"
	now, saved int
	history    []string

	damaged      bool
	decided      bool
	left         int  // by the last decision
	leftIsKnown  bool // it is a removal or a score
	damagedSince bool // the last decision
	paid         int  // since the backup
	paidSince    int  // the last decision
}

// restored returns the state after a restore, the decision's outcome, and the price of what is lost.
func (x *modelTarget) restored(whole bool) (state int, outcome string, lost int) {
	switch {
	case !x.damaged && !whole || x.key == "score" && whole:
		return x.now, "", 0
	case x.decided && x.leftIsKnown && (x.damagedSince || whole):
		state, outcome, lost = x.left, "reapplied", x.paidSince
	case !x.decided || x.now == x.saved:
		state, lost = x.saved, x.paid
	default:
		return x.now, "kept", 0
	}
	if whole && state == x.now {
		lost = 0
	}
	return state, outcome, lost
}

type damageModel struct {
	*rand.Rand
	t       *testing.T
	server  e2e.Server
	staff   program.Caller
	targets []*modelTarget
	last    int // every write has a new number, which is also its price
}

// restoreReply is the output of "damage restore", and a part of "damage report".
type restoreReply struct{ Players, Restores []game.RestoredPlayer }

// TestDamageRestoreModel interleaves good and bad writes with purchases and decisions of staff, and then checks the
// invariants of game.RestoreRequest for touched targets and for whole collections.
func TestDamageRestoreModel(t *testing.T) {
	t.Parallel()
	for seed, whole := range []bool{false, true} {
		t.Run(fmt.Sprint("whole ", whole), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			program.Must(t, os.WriteFile(filepath.Join(dir, "game.lua"), []byte(shopModule), 0o600))
			s := e2e.Serve(t, "throng", t.TempDir(), "--script-dir", dir)
			m := damageModel{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), t: t, server: s, last: 10,
				staff: admintest.Connect(t, s.Addr, s.HTTP, s.Dir).Staff(t, "ann", route.Support)}
			m.run(whole)
		})
	}
}

func (m *damageModel) run(whole bool) {
	t, backup, list := m.t, m.t.TempDir()+"/backup", m.t.TempDir()+"/players"
	program.Must(t, os.WriteFile(list, []byte(m.addPlayers(30)), 0o600))
	m.server.Admin(t, "backup", backup)
	for range 5 * len(m.targets) {
		m.step(m.targets[m.IntN(len(m.targets))])
	}
	m.server.Admin(t, "damage", "reverse", "--function", "buy_at_once", "--version", "1", "--instead", "coins=-7")
	faulty := []string{"--function", "bad_write", "--function", "bad_delete"}
	restore := append([]string{"restore", backup, "--collection", "items", "--board", "top"}, faulty...)
	if whole {
		restore = []string{"restore", backup, "--collection", "items", "--players", list}
	}

	preview := m.damage(append(restore, "--dry-run")...).Players
	m.checkStates("the preview")
	done := m.damage(restore...).Players
	if !reflect.DeepEqual(preview, done) {
		t.Error("the preview differs from the result")
	}
	m.checkNamed("the restore", done, whole)
	m.checkNamed("the report", m.damage("report", "--version", "1").Restores, whole)
	for _, x := range m.targets {
		x.now, _, _ = x.restored(whole)
	}
	m.checkStates("the restore")

	for _, p := range m.damage(restore...).Players {
		if p.Changed() || p.Paid != nil {
			t.Errorf("a repeated restore changes or refunds again: %+v", p)
		}
	}
	for _, x := range m.targets {
		if whole && x.key != "score" || !whole && x.damaged && x.decided && x.now != x.saved {
			x.now = x.saved
		} else if !whole && !x.decided {
			m.call("good", x) // progress that no repetition may take
		}
	}
	m.damage(append(restore, "--overwrite-decisions")...)
	m.checkStates("--overwrite-decisions")
}

// addPlayers returns a file of their ids.
func (m *damageModel) addPlayers(count int) (file string) {
	for i := range count {
		name := fmt.Sprint("player-", i)
		program.Must(m.t, m.server.Login(name))
		user := route.ID(grid.UserID("custom", name))
		file += user.String() + "\n"
		m.server.Do(m.t, fmt.Sprintf(`function.call {"name":"fund","payload":%q}`,
			fmt.Sprintf(`{"user":%q,"n":1000000}`, user)))
		for _, key := range []string{"sword", "shield", "score"} {
			x := &modelTarget{user: user, key: key}
			m.targets = append(m.targets, x)
			if m.IntN(3) > 0 && key == "score" {
				m.call("good", x)
			} else if m.IntN(2) > 0 && key != "score" {
				m.call("buy_charge_first", x)
			}
			x.saved = x.now
		}
	}
	return file
}

func (m *damageModel) call(function string, x *modelTarget) {
	m.last++
	x.now = m.last
	x.history = append(x.history, fmt.Sprint(function, " ", x.now))
	payload := fmt.Sprintf(`{"user":%q,"key":%q,"n":%d}`, x.user, x.key, x.now)
	m.server.Do(m.t, fmt.Sprintf(`function.call {"name":%q,"payload":%q}`, function, payload))
}

func (m *damageModel) step(x *modelTarget) {
	switch n := m.IntN(10); {
	case n < 3:
		if n == 0 && x.now != 0 {
			m.call("bad_delete", x)
			x.now = 0
		} else {
			m.call("bad_write", x)
		}
		x.damaged = true
		x.damagedSince = true
	case n < 5:
		m.decide(x)
	case n < 6 || x.key == "score":
		m.call("good", x)
	default:
		function := []string{"buy_at_once", "buy_charge_first", "buy_write_first"}[m.IntN(3)]
		m.call(function, x)
		price := x.now
		if function == "buy_at_once" {
			price = 7 // by the rule
		}
		x.paid += price
		x.paidSince += price
	}
}

func (m *damageModel) decide(x *modelTarget) {
	m.last++
	t, n, value := m.t, m.IntN(3), fmt.Sprintf(`{"n":%d}`, m.last)
	score := game.ScoreRequest{BoardRequest: board("top"), Owner: x.user}
	name := game.ObjectName{Owner: x.user, Collection: "items", Key: x.key}
	current, _ := admintest.Send(t, m.staff, game.GetObject, &name)
	removes := n == 0 && x.now != 0
	switch {
	case x.key == "score" && removes:
		admintest.Must(t, m.staff, game.RemoveScore, &score)
	case x.key == "score":
		admintest.Must(t, m.staff, game.SetScore, &game.SetScoreRequest{ScoreRequest: score,
			Score: new(route.Int64(m.last))})
	case removes:
		admintest.Must(t, m.staff, game.DeleteObject, &game.DeleteObjectRequest{ObjectName: name,
			Version: current.Version})
	case n == 1:
		file := fmt.Appendf(nil, `[{"collection":"items","key":%q,"user_id":%q,"value":%s,
			"permission_read":1,"permission_write":1}]`, x.key, x.user, value)
		admintest.Must(t, m.staff, game.ImportObjects,
			&game.ImportObjectsRequest{File: base64.StdEncoding.EncodeToString(file)})
	default:
		admintest.Must(t, m.staff, game.WriteObject, &game.WriteObjectRequest{ObjectName: name, Value: value,
			Version: current.Version})
	}
	x.now = m.last
	if removes {
		x.now = 0
	}
	x.history = append(x.history, fmt.Sprint("staff ", x.now))
	x.decided = true
	x.left = x.now
	x.leftIsKnown = removes || x.key == "score"
	x.damagedSince = false
	x.paidSince = 0
}

func (m *damageModel) damage(args ...string) (reply restoreReply) {
	said := m.server.Admin(m.t, slices.Concat([]string{"damage", "-o", "json"}, args)...)
	program.Must(m.t, json.Unmarshal([]byte(said), &reply))
	return reply
}

func (m *damageModel) checkStates(after string) {
	for _, x := range m.targets {
		var has struct{ N int }
		if x.key == "score" {
			page := admintest.Must(m.t, m.staff, game.ListScores,
				&game.ScoresRequest{BoardRequest: board("top"), Owner: x.user})
			for _, s := range page.Scores {
				has.N = int(s.Score)
			}
		} else if o, r := admintest.Send(m.t, m.staff, game.GetObject,
			&game.ObjectName{Owner: x.user, Collection: "items", Key: x.key}); r.Status == 200 {
			program.Must(m.t, json.Unmarshal([]byte(o.Value), &has))
		}
		if has.N != x.now {
			m.t.Errorf("after %s, %s is %d, want %d; backup %d, %q", after, x.key, has.N, x.now, x.saved, x.history)
		}
	}
}

// checkNamed checks that a reply names each decision and each lost purchase, and that its certain amounts are right.
func (m *damageModel) checkNamed(what string, reply []game.RestoredPlayer, whole bool) {
	for _, x := range m.targets {
		var p game.RestoredPlayer
		if i := slices.IndexFunc(reply, func(p game.RestoredPlayer) bool { return p.User == x.user }); i >= 0 {
			p = reply[i]
		}
		_, want, lost := x.restored(whole)
		got := ""
		for _, d := range p.Decisions {
			if cmp.Or(d.Key, "score") == x.key {
				got += d.Outcome
			}
		}
		// Without a choice of faulty functions, any later write leaves a target unrepaired.
		if anyWrite := whole || what == "the report"; anyWrite && got == "not_repaired" && x.now != x.left {
			got = "kept"
		} else if want == "kept" && x.damagedSince {
			want = "not_repaired"
		}
		hasTouch := slices.ContainsFunc(x.history, func(h string) bool { return !strings.HasPrefix(h, "staff") })
		if got != want && (hasTouch || what != "the report") {
			m.t.Errorf("%s has the decision %q for %s, want %q; %q", what, got, x.key, want, x.history)
		}
		certain, possible := 0, 0
		for _, g := range cmp.Or(p.Paid, new(game.PaidGoods)).Goods {
			if slices.Contains(g.Objects, game.TouchTarget{Collection: "items", Key: x.key}) {
				possible += int(g.Spent["coins"])
				if !g.Uncertain && len(g.Objects) == 1 {
					certain += int(g.Spent["coins"])
				}
			}
		}
		if lost < certain || lost > possible {
			m.t.Errorf("%s names %d to %d coins for %s, want %d; %q", what, certain, possible, x.key, lost, x.history)
		}
	}
}
