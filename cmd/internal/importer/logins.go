package importer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// Anyone who knows a device id or a custom id can log in with it. Another column of its row may say
// that the id is something else, such as a public id, so no such column is dropped silently.

// providerMigration adds the column user_device.provider, in Nakama 3.41. A row with a provider
// holds a public id from one of the game's own login providers.
const providerMigration = "20260819141500-add-user-provider.sql"

// deviceProvider returns the SQL for the provider of a row of user_device, which is empty for a
// device.
func (r *Reader) deviceProvider() string {
	return "coalesce(" + r.Column("user_device", "provider", "''") + "::text, '')"
}

// deviceRowLogins returns the logins in a user's rows of user_device, in a fixed order.
func (u *sourceUser) deviceRowLogins(r *Reader) (all []account.Identity) {
	for i, id := range u.devices {
		name := u.providers[i]
		if name == "" {
			all = append(all, account.Identity{Provider: account.Device, ID: id})
			continue
		}
		identity, err := account.NewGameIdentity(name, id)
		if err != nil {
			row := fmt.Sprintf("%s (provider %q)", userLabel(u.id), name)
			r.run.addFinding(&r.run.report.Misfits, "user_device", row, fault.Of(err).Message,
				"change the row in Nakama; --skip-misfits imports the account without this login")
			continue
		}
		all = append(all, identity)
	}
	slices.SortFunc(all, func(a, b account.Identity) int {
		return cmp.Or(cmp.Compare(a.Provider, b.Provider), cmp.Compare(a.ID, b.ID))
	})
	return all
}

// unreviewedColumns returns the tables' unknown columns that hold values and are not in
// Options.IgnoreColumns, as TABLE.COLUMN.
func (r *Reader) unreviewedColumns(tables ...string) (names []string, err error) {
	for _, table := range tables {
		for _, column := range r.unknownColumns(table) {
			name := table + "." + column
			if slices.Contains(r.run.IgnoreColumns, name) {
				continue
			}
			query := fmt.Sprintf("SELECT EXISTS (SELECT 1 FROM %s WHERE %s::text <> '')",
				table, pgx.Identifier{column}.Sanitize())
			var hasValues bool
			if err := r.conn.QueryRow(r.ctx, query).Scan(&hasValues); err != nil {
				return nil, fmt.Errorf("read the unknown column %q: %w", name, err)
			}
			if hasValues {
				names = append(names, name)
			}
		}
	}
	return names, nil
}

// checkLoginColumns refuses tables that have unreviewed columns.
func (r *Reader) checkLoginColumns(tables ...string) error {
	names, err := r.unreviewedColumns(tables...)
	if err != nil || len(names) == 0 {
		return err
	}
	return refusedf("unknown schema: the columns %q hold values that may change what a login "+
		"means, such as marking an id as public or revoked; use a newer throng, or pass "+
		"--ignore-column TABLE.COLUMN for each column that has no effect on who may log in", names)
}

// checkTargetLogins checks the unknown columns beside the logins in an export's target. They stop
// the export in user_device, where it deletes rows and gives them to other players. A row of users
// stays with its player, so there a note is enough.
func (x *export) checkTargetLogins(r *Reader) error {
	if err := r.checkLoginColumns("user_device"); err != nil {
		return err
	}
	names, err := r.unreviewedColumns("users")
	if err != nil {
		return err
	}
	for _, name := range names {
		x.note("users", name, "an unknown column keeps its values when a player's logins change",
			"check that it has no effect on who may log in, then pass --ignore-column")
	}
	x.IgnoreColumns = slices.Concat(x.IgnoreColumns, names) // unlessImported reads like an import
	return nil
}

// deviceTable returns the copy of user_device for a target with or without the column provider.
func deviceTable(hasProviders bool) *copiedTable {
	t := copyOf(deviceStage, "id", unowned(deviceStage, "user_id"))
	if !hasProviders {
		t.columns = "user_id, id"
		t.filters = append(t.filters, filter{deviceStage, "provider <> ''",
			"a login provider's id needs the schema of Nakama 3.41, from 'nakama migrate up'",
			remedyChange})
		return t
	}
	t.columns = "user_id, id, provider"
	// Anyone can choose a device id, so it must not displace a provider's id.
	t.filters = append(t.filters, filter{deviceStage, `EXISTS (SELECT FROM throng_user_device o
		WHERE o.id = s.id AND o.provider > s.provider)`,
		"Nakama cannot have the same id for two kinds of login", remedyChange})
	return t
}

// chooseTables sets the tables for the target's schema.
func (x *export) chooseTables(hasProviders bool) {
	x.tables = copiedTables(deviceTable(hasProviders))
}

// addProviderColumn upgrades a new database to Nakama 3.41's schema, if the game needs that. Other
// games can then still move to Nakama 3.40.
func (x *export) addProviderColumn() error {
	var needed bool
	query := "SELECT EXISTS (SELECT FROM " + deviceStage.temp() + " WHERE provider <> '')"
	if err := x.conn.QueryRow(x.ctx, query).Scan(&needed); err != nil || !needed {
		return err
	}
	x.chooseTables(true)
	x.report.Schema = providerMigration
	return x.exec(`ALTER TABLE user_device ADD provider varchar(128) NOT NULL DEFAULT '';
		INSERT INTO migration_info (id) VALUES ('` + providerMigration + "')")
}

// acceptProviderColumn updates the last export's checksum of user_device, if the only change since
// then is an empty column provider.
func (x *export) acceptProviderColumn() error {
	const table = "user_device"
	if x.stored[table] == x.last.digests[table] {
		return nil
	}
	// to_jsonb also works if the column is missing.
	devices, err := x.digestOf(deviceTable(false),
		table+" d WHERE coalesce(to_jsonb(d)->>'provider', '') = ''")
	if err == nil && devices == x.last.digests[table] && devices.Items == x.stored[table].Items &&
		x.last.digests != nil {
		x.last.digests[table] = x.stored[table]
	}
	return err
}
