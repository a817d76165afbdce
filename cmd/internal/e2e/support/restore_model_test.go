package support_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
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
			PlayerLoginRequest: game.PlayerLoginRequest{User: p.id, Provider: "email", ID: text + "@example.com"}})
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
	send := func(op string, by, to *modelPlayer) { m.backend(m.t, op, `{"for":%q,"users":[%q]}`, by.id, to.id) }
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
