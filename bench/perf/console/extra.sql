-- Extends the game of bench/nakamadb, so that the lists of player0, of the first group and of the
-- whole game have several pages.
create temp view extra as
select n, pg_temp.id('user', 0) as player0, pg_temp.id('user', n) as other,
  1800000000000000000 + n * 1000::int8 as position
from generate_series(100, 299) n;

update users set custom_id = 'online-0' where username = 'player0';
insert into storage (user_id, collection, key, version)
select player0, 'inventory' || n, 'items', md5(n::text) from extra;
insert into user_edge (source_id, destination_id, position)
select player0, other, position from extra union all select other, player0, position from extra;
insert into wallet_ledger (user_id, changeset, create_time)
select player0, '{"coins": 1}', pg_temp.at(n) from extra;
insert into notification (user_id, code, subject, create_time)
select player0, 1, 'Gift', pg_temp.at(n) from extra;
insert into purchase (transaction_id, user_id, product_id, store, environment)
select 'order' || n, player0, 'gems_0', 0, 2 from extra;

update groups set edge_count = 210, max_count = 500 where name = 'Guild 0';
insert into group_edge (source_id, destination_id, state, position)
select pg_temp.id('group', 0), other, 2, position from extra
union all select other, pg_temp.id('group', 0), 2, position from extra;
insert into message (stream_mode, stream_label, sender_id, username)
select 2, 'lobby' || n, player0, 'player0' from extra;

-- The boards with a duration are tournaments.
insert into leaderboard (id, duration) select 'event' || n, n % 2 * 86400 from extra;
insert into leaderboard_record (leaderboard_id, owner_id, username, score)
select 'event' || n, player0, 'player0', n from extra where n % 2 = 0;
