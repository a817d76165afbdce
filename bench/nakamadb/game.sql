-- Fills the tables of schema.sql with about five rows per player. The setting game.players is the
-- number of players, a multiple of 100.
create function pg_temp.share(fraction numeric) returns setof int language sql stable
  as $$ select generate_series(0, (current_setting('game.players')::int * fraction)::int - 1) $$;
create function pg_temp.id(kind text, n int) returns uuid language sql immutable
  as $$ select overlay(overlay(md5(kind || n::text) placing '4' from 13) placing '8' from 17)::uuid $$;
create function pg_temp.at(n int) returns timestamptz language sql immutable
  as $$ select to_timestamp(1700000000 + n * 1.000001::float8) $$;

insert into users (id, username, display_name, metadata, wallet, email, password, google_id,
  create_time, update_time)
select pg_temp.id('user', n), 'player' || n, case when n % 2 = 0 then 'Captain ' || n end,
  jsonb_build_object('level', n % 80), jsonb_build_object('coins', n % 5000, 'gems', n % 70),
  case when n % 10 = 0 then 'player' || n || '@example.com' end,
  case when n % 10 = 0 then ('$2a$10$' || left(repeat(md5(n::text), 2), 53))::bytea end,
  case when n % 10 = 1 then '1080000000000' || n end, pg_temp.at(n), pg_temp.at(2 * n)
from pg_temp.share(1) n;

insert into user_device (id, user_id)
select 'device-of-player-' || n, pg_temp.id('user', n) from pg_temp.share(1) n;

insert into storage (user_id, collection, key, value, version, read, create_time, update_time)
select pg_temp.id('user', n), 'saves', 'slot' || n % 3,
  jsonb_build_object('zone', 'harbour', 'health', n % 100, 'position', array[n / 7.0, n / 11.0],
    'inventory', array[md5('a' || n), md5('b' || n), md5('c' || n)]),
  md5(n::text), case when n % 5 = 0 then 2 else 1 end, pg_temp.at(n), pg_temp.at(2 * n)
from pg_temp.share(1) n;

-- Circles of five friends.
insert into user_edge (source_id, destination_id, position, update_time)
select pg_temp.id('user', n), pg_temp.id('user', n / 5 * 5 + (n + step) % 5),
  1700000000000000000 + n * 5000::int8 + step * 1000, pg_temp.at(n)
from pg_temp.share(0.1) n, generate_series(1, 4) step;

insert into wallet_ledger (user_id, changeset, metadata, create_time, update_time)
select pg_temp.id('user', n / 4), jsonb_build_object('coins', 1 + n % 90), '{"reason": "quest"}',
  pg_temp.at(n), pg_temp.at(n)
from pg_temp.share(0.3) n;

insert into notification (user_id, code, subject, content, create_time)
select pg_temp.id('user', n / 3), 1, 'Daily reward', jsonb_build_object('day', n % 30),
  pg_temp.at(n)
from pg_temp.share(0.3) n;

-- Groups of ten, each led by its first member.
insert into groups (id, name, creator_id, edge_count)
select pg_temp.id('group', n), 'Guild ' || n, pg_temp.id('user', n * 10), 10
from pg_temp.share(0.01) n;
insert into group_edge (source_id, destination_id, state, position)
select pg_temp.id('group', n / 10), pg_temp.id('user', n), case when n % 10 = 0 then 0 else 2 end,
  1700000000000000000 + n * 1000::int8
from pg_temp.share(0.1) n;
insert into group_edge (source_id, destination_id, state, position)
select destination_id, source_id, state, position from group_edge;

-- Chat in ten rooms, and in every group.
insert into message (stream_mode, stream_label, sender_id, username, content,
  create_time, update_time)
select 2, 'room' || n % 10, pg_temp.id('user', n), 'player' || n,
  jsonb_build_object('text', 'Selling ' || md5(n::text)), pg_temp.at(n), pg_temp.at(n)
from pg_temp.share(0.1) n;
insert into message (stream_mode, stream_subject, sender_id, username, content,
  create_time, update_time)
select 3, pg_temp.id('group', n / 20), pg_temp.id('user', n / 2), 'player' || n / 2,
  jsonb_build_object('text', 'Raid at ' || n % 24), pg_temp.at(n), pg_temp.at(n)
from pg_temp.share(0.2) n;

insert into leaderboard (id) select 'board' || n from generate_series(0, 2) n;
insert into leaderboard_record (leaderboard_id, owner_id, username, score, create_time, update_time)
select 'board' || n % 3, pg_temp.id('user', n), 'player' || n, n * 7919::int8 % 100000,
  pg_temp.at(n), pg_temp.at(2 * n)
from pg_temp.share(0.44) n;

insert into purchase (transaction_id, user_id, product_id, store, environment, raw_response)
select md5('purchase' || n), pg_temp.id('user', n / 2), 'gems_' || n % 4, n % 2, 2,
  jsonb_build_object('order', n)
from pg_temp.share(0.04) n;
insert into subscription (original_transaction_id, user_id, product_id, store, environment)
select md5('subscription' || n), pg_temp.id('user', n), 'monthly', n % 2, 2
from pg_temp.share(0.01) n;

analyze;
