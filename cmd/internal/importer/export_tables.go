package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/purchase"
)

// The stages. export_rows.go fills them, with values in the order of their columns.
var (
	accountStage = &stage{"accounts", "users", "id, username, " + loginColumnNames() +
		", password, display_name, create_time, update_time, verify_time, disable_time", 1, 10}
	profileStage = &stage{"profiles", "users",
		"id, avatar_url, lang_tag, location, timezone, metadata, update_time", 1, 1}
	walletStage    = &stage{"wallets", "users", "id, wallet", 1, 1}
	deviceStage    = whole("user_device", "user_id, id, ''::varchar(128) AS provider", 1, 3)
	tombstoneStage = whole("user_tombstone", "user_id", 1, 1)
	ledgerStage    = whole("wallet_ledger",
		"id, user_id, changeset, metadata, create_time, update_time", 2, 2)
	friendStage = &stage{"friends", "user_edge",
		"source_id, destination_id, state, position, update_time, metadata", 2, 2}
	groupStage = whole("groups", "id, name, creator_id, description, avatar_url, lang_tag, "+
		"metadata, state, edge_count, max_count, create_time, update_time, disable_time", 1, 2)
	memberStage = &stage{"members", "group_edge",
		"source_id, destination_id, state, position, update_time", 2, 2}

	personalStage = &stage{"personal", "notification", "id, user_id, " + notificationColumns, 2, 2}
	// A broadcast is stored once. Marks and copies hold the changes for single players.
	broadcastStage = &stage{"broadcasts", "notification",
		"id, 0::int8 AS number, " + notificationColumns, 1, 1}
	markStage = &stage{"marks", "notification", "user_id, 0::int8 AS number, true AS deleted", 2, 2}
	copyStage = &stage{"copies", "notification",
		"user_id, 0::int8 AS place, " + notificationColumns, 2, 2}

	storageStage = whole("storage",
		"collection, key, user_id, version, value, read, write, create_time, update_time", 3, 4)
	boardStage = whole("leaderboard", "id, reset_schedule, authoritative, sort_order, operator, "+
		"enable_ranks, metadata, create_time, title, description, category, duration, "+
		"start_time, end_time, join_required, size, max_size, max_num_score", 1, 2)
	scoreStage   = whole("leaderboard_record", scoreColumns+", 0::int8 AS stamp", 3, 3)
	messageStage = whole("message", "id, stream_mode, stream_subject, stream_descriptor, "+
		"stream_label, sender_id, username, code, content, create_time, update_time", 1, 5)
	purchaseStage     = whole("purchase", "transaction_id, "+receiptColumns, 2, 3)
	subscriptionStage = whole("subscription",
		"original_transaction_id, "+receiptColumns+", expire_time, raw_notification", 2, 3)
)

const (
	notificationColumns = "subject, content, code, sender_id, create_time"
	receiptColumns      = "user_id, product_id, store, environment, raw_response, purchase_time, " +
		"refund_time, create_time, update_time"
	scoreColumns = "leaderboard_id, owner_id, expiry_time, username, score, subscore, num_score, " +
		"max_num_score, metadata, create_time, update_time"
)

var stages = []*stage{accountStage, profileStage, walletStage, deviceStage, tombstoneStage,
	ledgerStage, friendStage, groupStage, memberStage, personalStage, broadcastStage, markStage,
	copyStage, storageStage, boardStage, scoreStage, messageStage, purchaseStage, subscriptionStage}

// whole returns a stage that has the rows of Nakama's table.
func whole(table, columns string, key, exact int) *stage {
	return &stage{table, table, columns, key, exact}
}

func loginColumnNames() string {
	names := make([]string, len(loginColumns))
	for i, c := range loginColumns {
		names[i] = c.name
	}
	return strings.Join(names, ", ")
}

// copiedTable is one of Nakama's tables, and the way to get its rows from the stages.
type copiedTable struct {
	name string
	key  string // the columns that identify a row
	// columns lists all columns that an export writes. It leaves the others as they are.
	columns string
	filters []filter
	// prepare is a statement that runs after the filters. It must create the temporary table
	// throng_NAME, unless that is a stage.
	prepare string
	// unique lists the columns of other unique constraints. PostgreSQL checks those row by row, so
	// rows that swap such values first get the values in the list parked.
	unique, parked string
}

// filter reports rows of a stage. With remedyOmit or remedyChange, it also removes them.
type filter struct {
	stage                  *stage
	where, problem, remedy string
}

// without returns the filter for rows whose column names a row that is not in the parent.
func without(parent, s *stage, column, problem string) filter {
	return filter{stage: s, problem: problem, remedy: remedyOmit,
		where: fmt.Sprintf("NOT EXISTS (SELECT FROM %s p WHERE p.id = s.%s)", parent.temp(),
			column)}
}

// unowned returns the filter for rows of a user without an account. Throng deletes a player's rows
// after the account, and lets a backend store objects for any id.
func unowned(s *stage, column string) filter {
	return without(accountStage, s, column, "the user has no account, or is being deleted")
}

// copyOf returns the table that has a stage's rows.
func copyOf(s *stage, key string, filters ...filter) *copiedTable {
	return &copiedTable{name: s.table, key: key, columns: s.columns, filters: filters}
}

// receipts returns the table of purchases or subscriptions. As on Nakama, deleted players' rows
// go to the system user. Nakama knows a Google purchase of several products only by its token, so
// one of them gets that id. Otherwise the receipt could be redeemed again. Nakama's stores and
// providers share their transaction ids, so only the lowest store number keeps a repeated id.
// The others get their row's key, and so does an id that the import would mistake for one with
// "#CODE"; see ownTransactionID.
func receipts(s *stage, key string) *copiedTable {
	item := fmt.Sprintf("store = %d AND strpos(%s, '#') > 0", purchase.Google, key)
	lowerStoreHas := func(id string) string {
		return fmt.Sprintf("EXISTS (SELECT FROM %s o WHERE o.%s = %s AND o.store < s.store)",
			s.temp(), key, id)
	}
	bare := fmt.Sprintf("regexp_replace(s.%s, '#' || s.store::text || '$', '')", key)
	repeated := fmt.Sprintf("store >= %d AND (%s OR %s)",
		purchase.Custom, lowerStoreHas("s."+key), lowerStoreHas(bare))
	shared := fmt.Sprintf("strpos(%s, chr(31)) > 0", key)
	t := copyOf(s, key, filter{s, item, "Nakama has one product for each Google purchase token",
		"it lists the other products, but does not refund or renew them"},
		filter{s, repeated, "another store has the same transaction id as this provider",
			"the provider's code is added to the id, so Nakama does not refund or renew it"},
		filter{s, shared, "another product, environment or store has the same transaction id",
			"a suffix is added to the id, so Nakama does not refund or renew it"})
	t.prepare = "UPDATE " + s.temp() + " s SET user_id = '00000000-0000-0000-0000-000000000000' " +
		"WHERE " + unowned(s, "user_id").where + fmt.Sprintf(`; UPDATE %[1]s SET %[2]s = token
		FROM (SELECT split_part(%[2]s, '#', 1) AS token, min(%[2]s) AS first FROM %[1]s
			WHERE %[3]s GROUP BY 1) i
		WHERE %[2]s = first AND NOT EXISTS (SELECT FROM %[1]s WHERE %[2]s = token)`,
		s.temp(), key, item)
	t.prepare += fmt.Sprintf("; UPDATE %[1]s s SET %[2]s = %[2]s || chr(31) || store WHERE %[3]s",
		s.temp(), key, repeated)
	return t
}

// edges returns a table whose key includes position, which must not repeat in a list, even
// after a change of state. The staged positions are in microseconds, and Nakama's in nanoseconds.
func edges(name, others, rows string, filters ...filter) *copiedTable {
	const key = "source_id, destination_id"
	return &copiedTable{name: name, key: key, columns: key + ", state, position, " + others,
		filters: filters, unique: "state, position", parked: "t.state, -t.position",
		prepare: derived(name, "SELECT "+key+`, state, position * 1000 - 1 + row_number() OVER (
			PARTITION BY source_id, position ORDER BY destination_id) AS position, `+
			others+" FROM "+rows)}
}

func derived(name, query string) string {
	return "CREATE TEMP TABLE throng_" + name + " ON COMMIT DROP AS " + query
}

// wonByTime selects the records that Nakama ranks behind an equal record which came later.
const wonByTime = `stamp > 0 AND ctid IN (SELECT place FROM (
	SELECT r.ctid AS place, (sort_order = 0) = (owner_id > lead(owner_id) OVER (
		PARTITION BY id, expiry_time, score, subscore ORDER BY nullif(stamp, 0),
		CASE sort_order WHEN 0 THEN owner_id END, owner_id DESC)) AS overtaken
	FROM throng_leaderboard_record r JOIN throng_leaderboard ON id = leaderboard_id
	WHERE id IN (SELECT leaderboard_id FROM throng_leaderboard_record WHERE stamp > 0)
	) t WHERE overtaken)`

// copiedTables returns the tables that an export writes. A table follows those that it refers to.
func copiedTables(devices *copiedTable) []*copiedTable {
	return slices.Insert(slices.Clone(fixedTables), 1, devices)
}

// fixedTables lists the tables that are the same for every schema, starting with users.
var fixedTables = []*copiedTable{
	{name: "users", key: "id", columns: accountStage.columns +
		", avatar_url, lang_tag, location, timezone, metadata, wallet, edge_count",
		filters: []filter{unowned(profileStage, "id"), unowned(walletStage, "id"),
			unowned(friendStage, "source_id"), unowned(friendStage, "destination_id")},
		unique: "username, " + loginColumnNames(),
		parked: "gen_random_uuid()::text" + strings.Repeat(", NULL", len(loginColumns)),
		prepare: derived("users", `SELECT id, username, `+loginColumnNames()+`, password,
			display_name, create_time, greatest(a.update_time, p.update_time) AS update_time,
			verify_time, disable_time, avatar_url, coalesce(lang_tag, 'en') AS lang_tag, location,
			timezone, coalesce(metadata, '{}') AS metadata, coalesce(wallet, '{}') AS wallet,
			coalesce(edges, 0)::int AS edge_count
			FROM throng_accounts a LEFT JOIN throng_profiles p USING (id)
			LEFT JOIN throng_wallets USING (id) LEFT JOIN (
			SELECT source_id AS id, count(*) AS edges FROM throng_friends GROUP BY 1
				) f USING (id)`)},
	copyOf(tombstoneStage, "user_id"),
	copyOf(ledgerStage, "id", unowned(ledgerStage, "user_id")),
	edges("user_edge", "update_time, metadata", "throng_friends"),
	{name: "groups", key: "id", columns: groupStage.columns,
		filters: []filter{unowned(memberStage, "destination_id"), {groupStage,
			"NOT EXISTS (SELECT FROM throng_members m WHERE source_id = s.id AND m.state < 3)",
			"the group has no members", remedyChange}},
		prepare: `UPDATE throng_groups SET edge_count = n FROM (SELECT source_id, count(*) AS n
			FROM throng_members WHERE state < 3 GROUP BY 1) m
			WHERE source_id = id AND edge_count > n`,
		unique: "name", parked: "gen_random_uuid()::text"},
	// Nakama stores each edge in both directions, except for a ban.
	edges("group_edge", "update_time", `(SELECT * FROM throng_members UNION ALL
		SELECT destination_id, source_id, state, position, update_time FROM throng_members
		WHERE state <> 4) e`,
		without(groupStage, memberStage, "source_id", "the group is not exported")),
	// Nakama's ids are unique across players. On Throng, the recipients of a notification share
	// one. The time keeps a new id apart from one that an earlier move back has made.
	{name: "notification", key: "id", columns: personalStage.columns,
		filters: []filter{unowned(personalStage, "user_id"), {personalStage,
			`code < 0 AND content->>'username' <> '' AND NOT EXISTS (SELECT FROM throng_accounts a
				WHERE a.id = s.sender_id AND a.username = s.content->>'username')`,
			"the sender has been renamed or deleted", "Nakama shows the earlier name"}},
		prepare: derived("notification", fmt.Sprintf(`SELECT CASE count(*) OVER (PARTITION BY id)
			WHEN 1 THEN id ELSE md5(id::text || user_id || extract(epoch FROM create_time))::uuid
			END AS id, user_id, %s FROM throng_personal UNION ALL
			SELECT md5(b.id::text || a.id || extract(epoch FROM b.create_time))::uuid, a.id,
			coalesce(c.subject, b.subject), coalesce(c.content, b.content), b.code,
			coalesce(c.sender_id, b.sender_id), b.create_time
			FROM throng_broadcasts b
			JOIN throng_accounts a ON a.create_time <= b.create_time AND a.username <> ''
			LEFT JOIN throng_marks m ON m.user_id = a.id AND m.number = b.number
			LEFT JOIN throng_copies c ON c.user_id = m.user_id AND c.place = m.number %% %d
			WHERE m.deleted IS NOT TRUE`, notificationColumns, notification.KeptMax))},
	copyOf(storageStage, "collection, key, user_id", unowned(storageStage, "user_id")),
	copyOf(boardStage, "id"),
	{name: scoreStage.table, key: "leaderboard_id, owner_id, expiry_time", columns: scoreColumns,
		filters: []filter{
			without(boardStage, scoreStage, "leaderboard_id", "the board is not exported"),
			{scoreStage, "score < 0 OR subscore < 0", "the score or subscore is negative",
				remedyChange},
			{scoreStage, wonByTime, "the record wins a tie by its time",
				"Nakama breaks ties by owner id, so the ranks differ"}}},
	copyOf(messageStage, "id", unowned(messageStage, "sender_id")),
	receipts(purchaseStage, "transaction_id"),
	receipts(subscriptionStage, "original_transaction_id"),
}
