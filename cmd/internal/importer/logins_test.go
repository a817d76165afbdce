package importer_test

import (
	"os"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid/account"
)

// providerSource returns a database of Nakama 3.41. Player 1 has a device and a provider's login, and player 2 has
// only a provider's login.
func providerSource(t *testing.T) *importtest.Source {
	src := playerSource(t, 2)
	src.Exec(`alter table user_device add provider varchar(128) not null default '',
			add foreign key (user_id) references users on delete cascade;
		insert into migration_info (id) values ('20260819141500-add-user-provider.sql')`)
	src.Exec(`update users set custom_id = null where id = p(2);
		insert into user_device (id, user_id, provider)
		values ('secret-device', p(1), ''), ('public-id-1', p(1), 'discord'), ('public-id-2', p(2), 'discord')`)
	return src
}

func (c gameClient) wantDeviceLogin(status int, id string) {
	c.t.Helper()
	c.want(status, "POST /v2/account/authenticate/device?create=false", `{"id":"`+id+`"}`)
}

func TestProviderLoginsAreNotDevices(t *testing.T) {
	t.Parallel()
	src := providerSource(t)
	c := gameClient{t: t, node: importtest.StartNode(t)}
	o := importtest.Options(src, c.node)
	src.Exec(`insert into user_device (id, user_id, provider) values ('public-id-3', p(2), 'a:b')`)
	expectFailure(t, o, "do not fit (1)")
	src.Exec(`delete from user_device where id = 'public-id-3'`)
	importtest.Run(t, o)
	c.wantDeviceLogin(200, "secret-device")
	c.wantDeviceLogin(404, "public-id-1")
	c.wantDeviceLogin(404, "public-id-2")

	// Release 0.5.0 imported the rows as if they had no provider. Another import repairs that.
	src.Exec(`update user_device set provider = ''`)
	importtest.Run(t, o)
	c.wantDeviceLogin(200, "public-id-2")
	src.Exec(`update user_device set provider = 'discord' where id like 'public%'`)
	o.VerifyOnly = true
	expectFailure(t, o, "verification failed")
	o.VerifyOnly = false
	importtest.Run(t, o)
	c.wantDeviceLogin(404, "public-id-1")
	c.wantDeviceLogin(404, "public-id-2")
}

func TestUnknownLoginColumnsMustBeNamed(t *testing.T) {
	t.Parallel()
	src := providerSource(t)
	src.Exec(`alter table user_device add "Kind" text default ''; alter table users add may_log_in bool;
		insert into migration_info (id) values ('2099-future.sql')`)
	n := importtest.StartNode(t)
	o := importtest.Options(src, n)
	o.IgnoreMigrations = []string{"2099-future.sql"}
	o.SkipMisfits = true
	o.Overwrite = true
	importtest.Run(t, o) // the columns are empty

	src.Exec(`update user_device set "Kind" = 'public'; update users set may_log_in = false where id = p(1)`)
	dryRun := o
	dryRun.Server = nil
	verification := o
	verification.VerifyOnly = true
	for _, o := range []importer.Options{o, dryRun, verification} {
		expectFailure(t, o, `["users.may_log_in" "user_device.Kind"]`)
		o.IgnoreColumns = []string{"users.may_log_in"}
		expectFailure(t, o, `["user_device.Kind"]`)
		o.IgnoreColumns = append(o.IgnoreColumns, "user_device.Kind")
		importtest.Run(t, o)
	}

	back := importtest.ExportOptions(src, n)
	back.Options = o
	expectRefusal(t, back, `["user_device.Kind"]`)
	back.IgnoreColumns = []string{"user_device.Kind"}
	notes := export(t, back).Notes
	if len(notes) == 0 || notes[0].Examples[0] != "users.may_log_in" {
		t.Errorf("the export's notes are %+v", notes)
	}
}

func TestProviderLoginsMoveBothWays(t *testing.T) {
	t.Parallel()
	const logins = `select d.id, provider, username from user_device d join users u on u.id = user_id`
	const module = `require("nakama").register_authenticate_provider(
		function(_, payload) return {provider_user_id = payload.id} end, "discord")`
	modules := t.TempDir()
	if err := os.WriteFile(modules+"/login.lua", []byte(module), 0o600); err != nil {
		t.Fatal(err)
	}
	src := providerSource(t)
	c := gameClient{t: t, node: importtest.StartNode(t, "--script-dir", modules)}
	importtest.Run(t, importtest.Options(src, c.node))
	const login = "POST /v2/account/authenticate?create=false"
	c.want(200, login, `{"provider":"discord","payload":{"id":"public-id-2"}}`)
	c.want(404, login, `{"provider":"discord","payload":{"id":"secret-device"}}`)
	c.wantDeviceLogin(404, "public-id-2")

	empty := importtest.NewEmpty(t)
	export(t, importtest.ExportOptions(empty, c.node))
	expectRows(t, empty, logins, "(public-id-1,discord,p1) (public-id-2,discord,p2) (secret-device,,p1)")

	one := c.as(1)
	one.want(200, "POST /v2/account/link", `{"provider":"discord","payload":{"id":"public-id-3"}}`)
	o := importtest.ExportOptions(src, c.node)
	export(t, o)
	const want = "(public-id-2,discord,p2) (public-id-3,discord,p1) (secret-device,,p1)"
	expectRows(t, src, logins, want)

	// A device with the same id must not take over another player's row.
	one.want(200, "POST /v2/account/link/device", `{"id":"public-id-2"}`)
	expectRefusal(t, o, "do not fit (1)")
	o.SkipMisfits = true
	o.Overwrite = true
	export(t, o)
	expectRows(t, src, logins, want)

	backendCall(c, account.Delete, &account.DeleteRequest{User: playerID(1)})
	export(t, o)
	expectRows(t, src, `select id from user_device`, "(public-id-2)")
}

func TestExportAfterUpgradingNakama(t *testing.T) {
	t.Parallel()
	c := gameClient{t: t, node: importtest.StartNode(t)}
	c.want(200, "POST /v2/account/authenticate/device", `{"id":"secret-device"}`)
	to := importtest.NewEmpty(t)
	o := importtest.ExportOptions(to, c.node)
	export(t, o)
	to.Exec(`alter table user_device add provider varchar(128) not null default ''`)
	export(t, o)
	to.Exec(`update user_device set provider = 'discord'`)
	expectRefusal(t, o, "user_device has changed")
}
