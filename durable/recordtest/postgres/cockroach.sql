-- The statements that the record store and the scripts' SQL send to CockroachDB in the tests. Names, numbers and their
-- lists are replaced by x, and the conditions of ranges are left out. None has been run on CockroachDB, so check a new
-- one against its documentation. See docs/internals/cockroachdb.md.

ALTER TABLE x ADD COLUMN IF NOT EXISTS x DEFAULT 'x'::UUID
BEGIN
BEGIN AS OF SYSTEM TIME '-1us'
BEGIN ISOLATION LEVEL SERIALIZABLE
BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY
CLOSE ALL
COMMIT
COPY x (x, doc, _doc) FROM STDIN BINARY
CREATE INDEX IF NOT EXISTS x ON x (x)
CREATE TABLE IF NOT EXISTS notes (n INT8 PRIMARY KEY)
CREATE TABLE IF NOT EXISTS throng_commits (connection UUID, number BIGINT, void BOOLEAN NOT NULL, at TIMESTAMPTZ NOT NULL DEFAULT now(), PRIMARY KEY (connection, number))
CREATE TABLE IF NOT EXISTS throng_marks (cluster UUID, node BIGINT, number BIGINT NOT NULL, at BIGINT NOT NULL, PRIMARY KEY (cluster, node))
CREATE TABLE IF NOT EXISTS throng_owner (one BOOLEAN PRIMARY KEY, cluster UUID NOT NULL, id UUID NOT NULL DEFAULT gen_random_uuid())
CREATE TABLE IF NOT EXISTS throng_owner_copies (number BIGINT PRIMARY KEY, cluster UUID NOT NULL)
CREATE TABLE IF NOT EXISTS throng_seen (one BOOLEAN PRIMARY KEY, at TIMESTAMPTZ NOT NULL)
CREATE TABLE IF NOT EXISTS throng_tables (name TEXT PRIMARY KEY, described BYTEA NOT NULL)
CREATE TABLE IF NOT EXISTS x (x, doc JSONB, _doc BYTEA, PRIMARY KEY (x))
DEALLOCATE ALL
DELETE FROM throng_commits WHERE connection = x AND number > x AND number <= x
DELETE FROM x
DELETE FROM x WHERE (x) IN (SELECT * FROM unnest(x))
DISCARD SEQUENCES
DISCARD TEMP
INSERT INTO notes VALUES (x)
INSERT INTO throng_commits VALUES (x, (SELECT FALSE FROM throng_owner_copies WHERE number = x AND cluster = x))
INSERT INTO throng_commits VALUES (x, TRUE) ON CONFLICT (connection, number) DO UPDATE SET void = throng_commits.void RETURNING void
INSERT INTO throng_marks AS m VALUES (x) ON CONFLICT (cluster, node) DO UPDATE SET number = excluded.number, at = excluded.at WHERE m.number = x
INSERT INTO throng_owner (one, cluster) VALUES (TRUE, x) ON CONFLICT (one) DO NOTHING
INSERT INTO throng_owner_copies SELECT n, cluster FROM throng_owner, generate_series(x) AS numbers (n) ON CONFLICT (number) DO UPDATE SET cluster = excluded.cluster WHERE throng_owner_copies.cluster <> excluded.cluster
INSERT INTO throng_seen SELECT TRUE, now() FROM throng_owner WHERE cluster = x ON CONFLICT (one) DO UPDATE SET at = excluded.at
INSERT INTO throng_tables VALUES (x) ON CONFLICT (name) DO UPDATE SET described = excluded.described WHERE throng_tables.described = x
INSERT INTO x (x, doc, _doc) SELECT doc::JSONB, _doc FROM unnest(x) AS x (x, doc, _doc) ON CONFLICT (x) DO NOTHING
INSERT INTO x (x, doc, _doc) SELECT doc::JSONB, _doc FROM unnest(x) AS x (x, doc, _doc) ON CONFLICT (x) DO UPDATE SET doc = excluded.doc, _doc = excluded._doc
INSERT INTO x (x, doc, _doc) SELECT doc::JSONB, _doc FROM unnest(x) AS x (x, doc, _doc) ON CONFLICT (x) DO UPDATE SET x, doc = excluded.doc, _doc = excluded._doc
INSERT INTO x SELECT * FROM x
RESET ALL
RESET ROLE
ROLLBACK
SELECT CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN doc::TEXT END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN _doc END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN x::BIGINT ELSE -x::BIGINT END FROM x ORDER BY x LIMIT x
SELECT CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN doc::TEXT END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN _doc END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN x::BIGINT ELSE -x::BIGINT END, x.* FROM x LEFT JOIN LATERAL (SELECT CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN doc::TEXT END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN _doc END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x THEN x::BIGINT ELSE -x::BIGINT END FROM x AS _to LIMIT x) AS x (x) ON TRUE ORDER BY x LIMIT x
SELECT CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x::BIGINT THEN doc::TEXT END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x::BIGINT THEN _doc END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x::BIGINT THEN _at ELSE -_at END FROM unnest(x) WITH ORDINALITY AS k (x, _at) JOIN x USING (x)
SELECT CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x::BIGINT THEN doc::TEXT END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x::BIGINT THEN _doc END, CASE WHEN coalesce(pg_column_size(doc), octet_length(_doc), x) <= x::BIGINT THEN _at ELSE -_at END FROM unnest(x) WITH ORDINALITY AS k (x, _at) JOIN x USING (x) FOR UPDATE OF x
SELECT EXISTS (SELECT x FROM pg_class marker JOIN pg_namespace n ON n.oid = marker.relnamespace JOIN pg_class t ON t.relnamespace = n.oid AND t.relkind = 'r' JOIN pg_roles r ON pg_has_role(session_user, r.oid, 'MEMBER') WHERE marker.relname = 'throng_owner' AND (t.relname::text = ANY (x) OR t.relname::text ~ '^throng_') AND (r.rolcreaterole OR r.oid IN (t.relowner, n.nspowner) OR r.rolname IN ('pg_read_server_files', 'pg_write_server_files', 'pg_execute_server_program') OR has_table_privilege(r.oid, t.oid, 'DELETE, TRUNCATE, TRIGGER') OR has_any_column_privilege(r.oid, t.oid, 'SELECT, INSERT, UPDATE, REFERENCES')))
SELECT c.relname::TEXT FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = current_schema()
SELECT cluster FROM throng_owner
SELECT cluster, id FROM throng_owner
SELECT coalesce(current_schema(), ''), current_setting('search_path')
SELECT coalesce(max(extract(epoch FROM at)::BIGINT) - x) * x FROM throng_seen
SELECT connection, min(number), max(number) FROM throng_commits AS OF SYSTEM TIME '-30s' WHERE connection > x AND at < now() - INTERVAL 'x hour' GROUP BY connection ORDER BY connection LIMIT x
SELECT connection, min(number), max(number) FROM throng_commits WHERE connection > x AND at < now() - INTERVAL 'x hour' GROUP BY connection ORDER BY connection LIMIT x
SELECT count(*) FROM unnest(x) AS w (id, n) WHERE NOT EXISTS (SELECT x FROM throng_commits WHERE connection = w.id AND number >= w.n AND NOT void)
SELECT current_schema()::text, current_setting('transaction_read_only'), has_schema_privilege(current_schema(), 'CREATE')
SELECT current_setting('server_encoding'), current_setting('client_encoding')
SELECT described FROM throng_tables WHERE name = x
SELECT DISTINCT ON (x) x FROM (SELECT x FROM x WHERE x > x ORDER BY x LIMIT x) AS p ORDER BY x LIMIT x
SELECT doc, _doc FROM x LIMIT x
SELECT doc::TEXT, _doc, _at FROM unnest(x) WITH ORDINALITY AS k (x, _at) JOIN x USING (x)
SELECT doc::TEXT, _doc, _at FROM unnest(x) WITH ORDINALITY AS k (x, _at) JOIN x USING (x) FOR UPDATE OF x
SELECT doc::TEXT, _doc, _rows FROM (SELECT *, count(*) OVER () AS _rows, sum(coalesce(pg_column_size(doc), x) + coalesce(octet_length(_doc), x)) OVER (ORDER BY x ROWS BETWEEN UNBOUNDED PRECEDING AND x PRECEDING) AS _before FROM (SELECT * FROM x ORDER BY x LIMIT x) AS p) AS q WHERE coalesce(_before, x) <= x ORDER BY x
SELECT doc::TEXT, _doc, x::BIGINT FROM x WHERE x = x
SELECT doc::TEXT, _doc, x::BIGINT FROM x WHERE x = x FOR UPDATE OF x
SELECT gen_random_uuid()
SELECT id FROM throng_owner
SELECT n FROM notes ORDER BY n
SELECT name FROM throng_tables
SELECT node, number, at FROM throng_marks WHERE cluster = x
SELECT number, at FROM throng_marks WHERE cluster = x AND node = x
SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()
SELECT set_config(e'create_table_with_schema_locked', e'off', false), set_config(e'plan_cache_mode', e'force_custom_plan', false)
SELECT set_config(e'create_table_with_schema_locked', e'off', true), set_config(e'plan_cache_mode', e'force_custom_plan', true), set_config(e'search_path', e'x', true)
SELECT table_name::TEXT, lower(grantee) FROM information_schema.table_privileges WHERE table_schema = current_schema() AND table_name = ANY (x) AND lower(grantee) = ANY (x)
SELECT version(), current_database(), coalesce(current_schema(), '')
SELECT version(), pg_backend_pid(), current_setting('transaction_timeout', true) IS NOT NULL, current_setting('create_table_with_schema_locked', true) IS NOT NULL
SELECT x
SELECT x FROM x FOR UPDATE
SET LOCAL autocommit_before_ddl = off
SET LOCAL create_table_with_schema_locked = off
SET LOCAL idle_in_transaction_session_timeout = x
SET LOCAL lock_timeout = x
SET LOCAL statement_timeout = x
SET LOCAL transaction_timeout = x
SET LOCAL x = e'x'
show transaction_read_only
