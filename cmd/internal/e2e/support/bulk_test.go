package support_test

import (
	"bufio"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

func (f fixture) importObjects(t *testing.T) {
	owner := f.player(t, "collector").id
	ids := strings.NewReplacer("$u", owner.String(), "$0", grid.ID{}.String(), "$x", grid.ID{7}.String())
	send := func(file string) string {
		_, r := admintest.Send(t, f.staff, game.ImportObjects,
			&game.ImportObjectsRequest{File: base64.StdEncoding.EncodeToString([]byte(file))})
		return fmt.Sprint(r.Status, " ", r.Body)
	}
	stored := func() (all string) {
		for _, o := range admintest.Must(t, f.staff, game.ListObjects,
			&game.ObjectsRequest{Collection: "loot"}).Objects {
			all += fmt.Sprintln(o.Username, o.Key, o.Value, o.Read, o.Write)
		}
		return all
	}
	const heading, good = "collection,key,user_id,value,permission_read,permission_write\n", "loot,ok,$u,{},1,1\n"
	many := func(n int) string {
		var rows strings.Builder
		for i := range n {
			fmt.Fprintf(&rows, "many,%d,$u,{},1,1\n", i)
		}
		return heading + rows.String()
	}
	large := func(n, size int) (rows string) {
		for i := range n {
			rows += fmt.Sprintf(`loot,%d,$u,"{""a"":""%s""}",1,1`+"\n", i, strings.Repeat("x", size))
		}
		return rows
	}
	const misspelt = `[{"collection":"a","key":"b","user_id":"$0","value":{},"permissionRead":2}]`
	long := strings.Repeat("k", 129)
	for file, want := range map[string]string{
		"\n":                                           "1 to 10000 objects",
		many(game.ImportObjectsMax + 1):                "1 to 10000 objects",
		"collection,key\nloot,a":                       "lacks the column user_id",
		heading + good + "loot,a,$u,{}":                "line 3: wrong number of fields",
		heading + good + "loot,a,$u,[],1,1":            "line 3: the value must be a JSON object",
		heading + good + "loot,a,$u,{},1,2":            `line 3: permission_write must be 0 or 1, not \"2\"`,
		heading + good + "loot,a,$u,{},,1":             "line 3: permission_read must be",
		heading + good + "loot,\xcc\xe5\xf7,$u,{},1,1": "line 3 is not valid UTF-8",
		"\ufeff" + heading + "loot,\xe9,$u,{},1,1":     "line 2 is not valid UTF-8",
		heading + good + large(1, 5<<20):               "line 3: a value of",
		heading + good + "loot ,a,$u,{},1,1":           "line 3: the collection or key is empty, or",
		heading + good + "loot,a,ann,{},1,1":           "line 3: user_id must be",
		heading + good + "loot,a,$x,{},1,1":            "line 3: the user $x has no account",
		heading + good + good:                          "line 3: line 2 has the same object",
		heading + "loot," + long + ",$u,{},1,1":        "line 2: the collection and key can have up to 128",

		misspelt:                "object 1: permission_read must be",
		`{"collection":"loot"}`: "want an array",
		`[{"collection":"loot"`: "line 1: unexpected end",
		"[\n{},\n{,}]":          "line 3: invalid character",
		`[{"key":5}]`:           "object 1: collection, key and user_id must",
		"PK\x03\x04":            "it is a workbook",
	} {
		contains(t, send(ids.Replace(file)), "400 ", ids.Replace(want))
	}
	contains(t, send(ids.Replace(heading+large(90, 100_000))), "transaction_bytes_max")
	expect(t, stored(), "")
	_, hollow := admintest.Send(t, f.staff, game.ImportPlayer,
		&game.ImportPlayerRequest{Export: `{"objects":[{}` + strings.Repeat(",{}", 999) + "]}"})
	contains(t, hollow.Body, "1000 entries are empty")

	contains(t, send(ids.Replace(`[{"collection":"loot","key":"a","user_id":"$0","value":{"n":9007199254740993},
		"permission_read":0,"permission_write":0},
		{"collection":"loot","key":"b","user_id":"$u","value":{},"permission_read":1,"permission_write":1}]`)),
		`200 {"objects":2}`)
	expect(t, stored(), " a {\"n\":9007199254740993} none none\ncollector b {} owner owner\n")
	excel, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(ids.Replace("sep=;\r\n" +
		"Key;Collection;user_id;value;permission_write;permission_read\r\n" +
		`b;loot;$u;"{""é"":1,""a"":"";""}";0;2` + "\r\n;;;;;\r\n  \r\n"))
	file := filepath.Join(t.TempDir(), "loot.csv")
	program.Must(t, os.WriteFile(file, []byte(excel), 0o600))
	f.run(t, "storage import "+file, 0, "objects imported: 1")
	contains(t, stored(), `collector b {"é":1,"a":";"} all none`)
	f.Audited(t, audit.OK, "storage.import loot objects=1")
	contains(t, send(ids.Replace(many(game.ImportObjectsMax))), `200 {"objects":10000}`)
}

func (f fixture) removeEntry(t *testing.T) {
	id := f.player(t, "spender").id.String()
	f.run(t, "wallet update spender coins=5 --reason wrong", 0, "5")
	f.run(t, "wallet remove-entry --user spender --number 1", 0, "done")
	f.run(t, "wallet remove-entry --user spender --number 1", 1, "has no entry 1")
	f.run(t, "wallet update spender coins=1", 0, "6")
	contains(t, get(t, f.staff, "/admin/wallet/ledger?user_id="+id), `"number":"2"`, "!wrong")
	f.Audited(t, audit.OK, "wallet.remove_entry number=1 "+id)
}

func (f fixture) exportGroup(t *testing.T) {
	id, members := grid.ID{8}, group.PageMax+2
	f.backend(t, "group.create", `{"id":%q,"user":%q,"name":"Crowd","open":true,"max_members":200}`,
		id, newPlayer(t, f.Node, "founder"))
	var last route.ID
	for i := range members - 1 {
		last = newPlayer(t, f.Node, fmt.Sprint("crowd", i))
		f.backend(t, "group.join", `{"group":%q,"user":%q}`, id, last)
	}
	f.backend(t, "group.ban", `{"group":%q,"users":[%q]}`, id, last)
	var file struct {
		Group   game.GroupInfo
		Members []game.Membership
	}
	program.Must(t, json.Unmarshal([]byte(get(t, f.staff, "/admin/groups/export?group_id="+id.String())), &file))
	expect(t, len(file.Members), members)
	first, banned := file.Members[0], file.Members[members-1]
	expect(t, fmt.Sprintln(file.Group.Name, first.Name, first.Role, banned.User == last, banned.Role),
		"Crowd founder superadmin true banned\n")
	f.Audited(t, audit.OK, "group.export Crowd")
}

func (f fixture) deletedPlayers(t *testing.T) {
	gone := f.player(t, "gone_for_good").id
	admintest.Must(t, f.staff, game.MutePlayer, &game.MuteRequest{User: gone, Seconds: new(60)})
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: gone})
	f.Audited(t, audit.OK, "player.delete gone_for_good")
	found := admintest.Must(t, f.staff, game.DeletedPlayers, &game.DeletedPlayersRequest{Query: "FOR_GOOD"}).Actions
	expect(t, len(found), 1)
	expect(t, found[0].Actor+" "+found[0].Target, "staff:sam "+gone.String())
	admintest.Must(t, f.staff, game.DeletePlayer, &game.PlayerRequest{User: gone})
	f.Audited(t, audit.OK, "player.delete account=absent "+gone.String())
}

func TestWipe(t *testing.T) {
	t.Parallel()
	f := fixture{Node: admintest.Start(t)}
	ann := newPlayer(t, f.Node, "ann")
	for i := range route.PageMax + 1 {
		f.backend(t, "storage.write", `{"objects":[{"collection":"a","key":"%d","value":"{}"}]}`, i)
	}
	f.backend(t, "group.create", `{"id":%q,"user":%q,"name":"Owls"}`, grid.ID{9}, ann)
	f.backend(t, "board.create", `{"board":"weekly"}`)
	admintest.Must(t, f.Token, game.CreateTournament,
		&game.BoardSettings{BoardRequest: board("cup"), Tournament: &game.TournamentRules{DurationSeconds: 60}})
	f.run(t, "wipe everything", 2, "name some of: all, storage")
	f.run(t, "wipe all", 1, fmt.Sprintf("Permanently delete storage: %d, groups: 1, boards: 2, players: 1?",
		route.PageMax+1))

	// The game may write while the question is on the screen.
	cmd := f.command(t, "wipe storage -o json")
	var out strings.Builder
	cmd.Stdout = &out
	answer, _ := cmd.StdinPipe()
	question, _ := cmd.StderrPipe()
	program.Must(t, cmd.Start())
	_, err := bufio.NewReader(question).ReadString('?')
	program.Must(t, err)
	f.backend(t, "storage.write", `{"objects":[{"collection":"a","key":"0","value":"{\"n\":1}"}]}`)
	fmt.Fprintln(answer, "yes")
	program.Must(t, cmd.Wait())
	contains(t, out.String(), fmt.Sprintf(`{"storage":%d}`, route.PageMax+1))
	f.run(t, "wipe all --yes", 0, "deleted storage: 0, groups: 1, boards: 2, players: 1")
	f.run(t, "wipe all --yes", 0, "deleted storage: 0, groups: 0, boards: 0, players: 0")

	var rows strings.Builder
	rows.WriteString("collection,key,user_id,value,permission_read,permission_write\n")
	for i := range game.ImportObjectsMax {
		fmt.Fprintf(&rows, "a,%d,%v,{},0,0\n", i, grid.ID{})
	}
	admintest.Must(t, f.Token, game.ImportObjects,
		&game.ImportObjectsRequest{File: base64.StdEncoding.EncodeToString([]byte(rows.String()))})
	f.run(t, "storage put b one --global --value {}", 0, "one")
	f.run(t, "wipe storage --yes", 1, "does not look like a development server")
	f.run(t, "storage collections", 0, "a\nb\n")
}

func TestLimitedStaff(t *testing.T) {
	t.Parallel()
	f := fixture{Node: admintest.Start(t)}
	moderator, player := f.Staff(t, "mo", route.Support), newPlayer(t, f.Node, "ann")
	statuses := func() string {
		_, wallet := admintest.Send(t, moderator, game.GetWallet, &game.PlayerRequest{User: player})
		_, mute := admintest.Send(t, moderator, game.MutePlayer, &game.MuteRequest{User: player, Seconds: new(1)})
		return fmt.Sprint(wallet.Status, mute.Status)
	}
	f.run(t, "staff update mo --scopes modules.write", 2, "a limited support account cannot have")
	f.run(t, "staff add boss --role admin --scopes staff.manage", 2, "cannot have the scope")
	f.run(t, "staff add clerk --scopes=", 2, "--scopes is empty")
	f.run(t, "staff add clerk --scopes wallets.read", 0, "wallets.read")
	expect(t, statuses(), "200 200")
	f.run(t, "staff update mo --scopes players.write,players.read", 0, "players.read players.write")
	expect(t, statuses(), "403 200")
	f.run(t, "staff update mo --role viewer", 0, "viewer")
	expect(t, statuses(), "403 403")
	f.run(t, "staff update mo --scopes=", 2, "--all-scopes")
	f.run(t, "staff update mo --all-scopes", 0, "viewer")
	expect(t, statuses(), "200 403")
}
