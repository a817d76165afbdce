package importer

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// migrations lists the names of Nakama's migrations up to version 3.40, whose tables an export
// creates.
var migrations = []string{
	"20180103142001_initial_schema.sql",
	"20180805174141-tournaments.sql",
	"20200116134800-facebook-instant-games.sql",
	"20200615102232-apple.sql",
	"20201005180855-console.sql",
	"20210416090601-purchase.sql",
	"20220426122825-subscription.sql",
	"20221027145900-subscription-raw-columns.sql",
	"20230222172540-purchases-not-null-uid-1.sql",
	"20230222172540-purchases-not-null-uid-2.sql",
	"20230706095800-leaderboard-list-index.sql",
	"20240715155039-leaderboard-rank-enable.sql",
	"20240725115145-purchase-index-change.sql",
	"20240801100859-add-console-user-mfa.sql",
	"20250113112512_add_user_edge_metadata.sql",
	"20250703094700-add-console-settings.sql",
	"20250926112031-console-fine-grained-acl.sql",
	"20251015150737-add-user-notes-audit-acl-templates.sql",
	"20260319134532-add-display-name-index.sql",
}

// knownMigrations adds the migrations up to Nakama 3.41.
var knownMigrations = slices.Concat(migrations, []string{providerMigration})

const (
	// migrationTimeBytes is the length of the timestamp that starts a migration's name.
	migrationTimeBytes = len("20180103142001")
	// oldestExported is the timestamp of the last migration that added a column which an export
	// writes.
	oldestExported = "20250113112512"
)

// knownColumns lists the columns of the imported tables. Nakama 2.1 has the required columns, and
// later versions added the others.
var knownColumns = map[string]struct{ required, added string }{
	"users": {"id username display_name avatar_url lang_tag location timezone metadata wallet " +
		"email password facebook_id google_id gamecenter_id steam_id custom_id edge_count " +
		"create_time update_time verify_time disable_time", "facebook_instant_game_id apple_id"},
	"user_device": {"id user_id", "preferences push_token_amazon push_token_android " +
		"push_token_huawei push_token_ios push_token_web provider"},
	"user_tombstone": {"user_id create_time", ""},
	"user_edge":      {"source_id destination_id state position update_time", "metadata"},
	"wallet_ledger":  {"id user_id changeset metadata create_time update_time", ""},
	"notification":   {"id user_id sender_id subject content code create_time", ""},

	"storage": {"collection key user_id value version read write create_time update_time", ""},
	"groups": {"id creator_id name description avatar_url lang_tag metadata state edge_count " +
		"max_count create_time update_time disable_time", ""},
	"group_edge": {"source_id destination_id state position update_time", ""},
	"message": {"id code sender_id username stream_mode stream_subject stream_descriptor " +
		"stream_label content create_time update_time", ""},
	"leaderboard": {"id authoritative sort_order operator reset_schedule metadata create_time " +
		"category title description duration start_time end_time join_required size max_size " +
		"max_num_score", "enable_ranks"},
	"leaderboard_record": {"leaderboard_id owner_id username score subscore num_score metadata " +
		"create_time update_time expiry_time max_num_score", ""},
	"purchase": {"", "transaction_id user_id product_id store environment raw_response " +
		"purchase_time refund_time create_time update_time"},
	"subscription": {"", "original_transaction_id user_id product_id store environment " +
		"raw_response raw_notification purchase_time expire_time refund_time create_time " +
		"update_time"},
}

// listColumns loads the database's tables and columns.
func (r *Reader) listColumns() error {
	// Unlike information_schema, the catalog also lists tables that the user may not read.
	const query = `SELECT CASE WHEN pg_table_is_visible(c.oid) THEN c.relname::text
			ELSE n.nspname::text || '.' || c.relname::text END, a.attname::text, now()
		FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
			JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
		WHERE c.relkind IN ('r', 'p') AND c.oid NOT IN (SELECT inhrelid FROM pg_inherits)
			AND n.nspname !~ '^(pg_|crdb_|information_schema$)'
		ORDER BY a.attnum`
	var table, column string
	err := r.Each(query, []any{&table, &column, &r.Now}, func() error {
		r.columns[table] = append(r.columns[table], column)
		return nil
	})
	if err != nil {
		return fmt.Errorf("list the database's tables: %w", err)
	}
	return nil
}

// checkSchema rejects a schema that is not known.
func (r *Reader) checkSchema() error {
	if !r.Has("migration_info") {
		return errors.New("this is not a Nakama database, because the table migration_info is " +
			"missing: check the database name and search_path in the address")
	}
	if err := r.readMigrations(); err != nil {
		return err
	}
	for _, table := range slices.Sorted(maps.Keys(knownColumns)) {
		for column := range strings.FieldsSeq(knownColumns[table].required) {
			if !slices.Contains(r.columns[table], column) {
				return fmt.Errorf("unknown schema: the column %s.%s is missing (the last "+
					"migration is %q); Nakama 2.1 to 3.41 is supported, so upgrade an older "+
					"database with 'nakama migrate up'", table, column, r.run.report.Schema)
			}
		}
	}
	return nil
}

// readMigrations checks the names of the source's migrations, and identifies the source.
func (r *Reader) readMigrations() error {
	var name string
	var applied Time
	var unknown []string
	const query = "SELECT id, applied_at::timestamptz FROM migration_info ORDER BY id"
	err := r.Each(query, []any{&name, &applied}, func() error {
		known := func(m string) bool { return strings.HasPrefix(name, m[:migrationTimeBytes]) }
		switch i := slices.IndexFunc(knownMigrations, known); {
		case i == 0:
			r.run.source, r.run.report.Schema = int64(applied), name
		case i > 0:
			r.run.report.Schema = name
		case !slices.Contains(r.run.IgnoreMigrations, name):
			unknown = append(unknown, name)
		}
		return nil
	})
	switch {
	case err != nil:
		return fmt.Errorf("read the table migration_info: %w", err)
	case len(unknown) > 0:
		return fmt.Errorf("unknown schema: the migrations %q are not part of Nakama 2.1 to 3.41; "+
			"use a newer throng, or pass --ignore-migration NAME for each migration that does "+
			"not change the meaning of the imported tables", unknown)
	case r.run.report.Schema == "":
		return errors.New("unknown schema: migration_info lists none of Nakama's migrations")
	}
	return nil
}

// noteForeignKeys reports the game's own tables that refer to imported ones. After the switch, such
// a key rejects every row for a new player or group.
func (r *Reader) noteForeignKeys() error {
	const query = `SELECT conrelid::regclass::text, quote_ident(conname), confrelid::regclass::text
		FROM pg_constraint WHERE contype = 'f' ORDER BY 1, 2`
	var table, name, target string
	return r.Each(query, []any{&table, &name, &target}, func() error {
		if report := r.run.report; report.table(table) == nil && report.table(target) != nil &&
			table != "users_notes" {
			r.run.addFinding(&report.Notes, target,
				fmt.Sprintf("ALTER TABLE %s DROP CONSTRAINT %s;", table, name),
				"one of the game's own tables has a foreign key to this table",
				"run these statements at the switch, or inserts for new rows of it will fail")
		}
		return nil
	})
}

// notImported returns the source's tables and columns that no Table reads.
func (r *Reader) notImported() (tables, columns []string) {
	tables, columns = []string{}, []string{}
	for _, table := range slices.Sorted(maps.Keys(r.columns)) {
		if r.run.report.table(table) == nil {
			if table != "migration_info" && table != markerTable {
				tables = append(tables, table)
			}
			continue
		}
		for _, column := range r.unknownColumns(table) {
			columns = append(columns, table+"."+column)
		}
	}
	return tables, columns
}

// unknownColumns returns the columns of an imported table that no known version of Nakama has.
func (r *Reader) unknownColumns(table string) (unknown []string) {
	known := strings.Fields(knownColumns[table].required + " " + knownColumns[table].added)
	for _, column := range r.columns[table] {
		if !slices.Contains(known, column) {
			unknown = append(unknown, column)
		}
	}
	return unknown
}
