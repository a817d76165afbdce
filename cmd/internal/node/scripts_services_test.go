package node

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

const sqlInLua = `local nk = require("nakama")
nk.register_rpc(function()
	local count = nk.sql_exec("INSERT INTO t VALUES ($1, $2, $3, $4, $5, $6)",
		{"9007199254740993", nil, "2030-01-02T03:04:05Z", {a = 1}, "\0\1", {"x", "y z"}})
	return nk.json_encode({count, nk.sql_query("DELETE FROM t RETURNING *, big_id::text AS exact"),
		nk.get_config().socket.server_key})
end, "lua")`

const sqlInJavaScript = `function InitModule(ctx, logger, nk, initializer) {
	nk.sqlExec("CREATE TABLE IF NOT EXISTS t (big_id int8, n numeric, at timestamptz, j jsonb, b bytea, l text[])");
	if (!initializer.getConfig().session.token_expiry_sec) throw Error("getConfig is incomplete");
	nk.authenticateCustom("player-1", "Ann");
	initializer.registerRpc("js", run);
}
function run(ctx, logger, nk) {
	const count = nk.sqlExec("INSERT INTO t VALUES ($1, $2, $3, $4, $5, $6)",
		[BigInt("9007199254740993"), null, new Date(1500), [], new Uint8Array([0, 255]).buffer, ["x", null]]);
	const row = nk.sqlQuery("SELECT *, big_id::text AS exact FROM t")[0], page = nk.usersSearch("aN");
	return JSON.stringify([count, row, row.at.Unix(), nk.binaryToString(row.j), String.fromCharCode.apply(null, row.j),
		nk.sqlExec("DELETE FROM t WHERE at = $1 AND j = $2 AND b = $3", [row.at, row.j, row.b]),
		nk.sqlQuery("TABLE t"), page.users[0].username, page.cursor]);
}`

// TestChecksIgnoreGameDatabase checks that "throng script check" and "throng script test" give scripts no access to the
// configured SQL database.
func TestChecksIgnoreGameDatabase(t *testing.T) {
	c := testConfig(t)
	c.Scripts.SQLURL = "postgres://game@/production?host=" + t.TempDir()
	if db := ScriptOptions(c, "").SQL; db != (gamesql.Offline{}) {
		t.Errorf("scripts get the database %T", db)
	}
}

// TestScriptSQL runs SQL in both languages, in Throng's own database but with another role.
func TestScriptSQL(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs PostgreSQL")
	}
	c, url := testConfig(t), postgres.StartOwn(t).Bouncer(t).URL()+"&connect_timeout=60"
	admin, err := pgx.Connect(t.Context(), url)
	program.Must(t, err)
	defer admin.Close(t.Context())
	_, err = admin.Exec(t.Context(), "CREATE ROLE game LOGIN; CREATE SCHEMA AUTHORIZATION game")
	program.Must(t, err)
	c.Node.DatabaseURL, c.Scripts.SQLURL = url, strings.Replace(url, "throng@", "game@", 1)
	c.Scripts.Dir, c.Scripts.SQLTimeout, c.Scripts.Timeout = t.TempDir(), time.Minute, time.Minute
	program.Must(t, os.CopyFS(c.Scripts.Dir, fstest.MapFS{
		"main.lua": {Data: []byte(sqlInLua)}, "index.js": {Data: []byte(sqlInJavaScript)}}))
	n := startNode(t, c)
	backend := program.DialBackend(t, n.ClientAddr(), c.Node.DataDir)
	defer backend.Close()
	for name, want := range map[string]string{
		"lua": `[1,[{"at":1893553445,"b":"\u0000\u0001","big_id":9007199254740992,"exact":"9007199254740993",` +
			`"j":"{\"a\": 1}","l":"{x,\"y z\"}"}],"defaultkey"]`,
		"js": `[{"rowsAffected":1},{"big_id":9007199254740992,"n":null,"at":"1970-01-01T00:00:01.5Z","j":[91,93],` +
			`"b":[0,255],"l":"{x,NULL}","exact":"9007199254740993"},1,"[]","[]",{"rowsAffected":1},[],"Ann",null]`,
	} {
		if got, err := backend.CallFunction(t.Context(), name, ""); got != want {
			t.Errorf("%s: got %s, %v\nwant %s", name, got, err, want)
		}
	}
	unsafe := *c
	unsafe.Scripts.SQLURL = url
	n.Reload(&unsafe)
	_, err = backend.CallFunction(t.Context(), "lua", "")
	if err == nil || !strings.Contains(err.Error(), "access to Throng's tables") {
		t.Errorf("with Throng's role: %v", err)
	}
}
