package importer

import (
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/grid"
)

// Anyone who knows a device id or a custom id can log in with it. Another column of its row may say
// that the id is something else, such as a public id, so no such column is dropped silently.

// problemProvider describes the rows of user_device in which Nakama 3.41 keeps the public ids of a
// game's own login providers.
const problemProvider = "the login belongs to one of the game's own providers, which Throng " +
	"does not support"

// isDevice returns the SQL condition for the rows of user_device that hold a device id.
func (r *Reader) isDevice() string {
	return "coalesce(" + r.Column("user_device", "provider", "''") + "::text, '') = ''"
}

// reportProviderLogins reports the rows of user_device that are not devices as misfits.
func (r *Reader) reportProviderLogins() error {
	if !slices.Contains(r.columns["user_device"], "provider") {
		return nil
	}
	var user grid.ID
	var provider string
	query := "SELECT user_id, provider::text FROM user_device WHERE NOT (" + r.isDevice() + ")"
	return r.Each(query, []any{&user, &provider}, func() error {
		row := fmt.Sprintf("%s (provider %q)", userLabel(user), provider)
		r.run.addFinding(&r.run.report.Misfits, "user_device", row, problemProvider,
			"give the player another login; --skip-misfits imports the account without this one")
		return nil
	})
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

// exportedRows returns the SQL condition for the rows of a target's table that an export replaces.
// Throng has no copy of providers' logins, so they stay for as long as their player does.
func (x *export) exportedRows(t *copiedTable) string {
	if t.name == deviceStage.table {
		return x.isDevice
	}
	return "TRUE"
}

// filtersOf returns a table's filters, including the one that depends on the target's schema.
func (x *export) filtersOf(t *copiedTable) []filter {
	if t.name != deviceStage.table {
		return t.filters
	}
	taken := filter{
		stage: deviceStage,
		where: fmt.Sprintf("id IN (SELECT id FROM user_device WHERE NOT (%s)) AND NOT EXISTS "+
			"(SELECT FROM user_device d WHERE d.id = s.id AND %[1]s)", x.isDevice),
		problem: "the database has this device id as the public id of a login provider",
		remedy:  remedyChange,
	}
	return append(slices.Clone(t.filters), taken)
}
