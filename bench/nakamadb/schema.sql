-- The columns that an import reads, with defaults that keep a test's inserts short. There are no
-- foreign keys or checks, so that tests can create inconsistent data.
create domain stamp as timestamptz default now();
create domain optional_stamp as timestamptz default 'epoch';
create domain document as jsonb default '{}';
create domain row_id as uuid default gen_random_uuid();
create domain reference as uuid default '00000000-0000-0000-0000-000000000000';
create domain words as text default '';
create domain choice as int2 default 0;

create table migration_info (id text primary key, applied_at stamp);
insert into migration_info (id)
values ('20180103142001_initial_schema.sql'), ('20260319134532-add-display-name-index.sql');

create table users (
  id row_id primary key, username text, email text, password bytea, custom_id text,
  apple_id text, facebook_id text, facebook_instant_game_id text, gamecenter_id text,
  google_id text, steam_id text,
  display_name text, avatar_url text, lang_tag text default 'en', location text, timezone text,
  metadata document, wallet document, edge_count int4 default 0,
  create_time stamp, update_time stamp, verify_time optional_stamp, disable_time optional_stamp);
insert into users (id, username) values ('00000000-0000-0000-0000-000000000000', '');

create table user_device (
  id text, user_id uuid, preferences document, push_token_amazon words, push_token_android words,
  push_token_huawei words, push_token_ios words, push_token_web words);
create table user_tombstone (user_id uuid, create_time stamp);
create table user_edge (
  source_id uuid, destination_id uuid, state choice, position int8 default 1, metadata document,
  update_time stamp);
create table wallet_ledger (
  id row_id, user_id uuid, changeset document, metadata document,
  create_time stamp, update_time stamp);
create table notification (
  id row_id, user_id uuid, sender_id reference, code choice, subject words, content document,
  create_time stamp);
create table storage (
  user_id reference, collection text, key text, value document, version text default md5(''),
  read int2 default 1, write int2 default 1, create_time stamp, update_time stamp);

create table groups (
  id row_id primary key, name text, creator_id reference, state choice,
  description text, avatar_url text, lang_tag text default 'en', metadata document,
  edge_count int4 default 0, max_count int4 default 100,
  create_time stamp, update_time stamp, disable_time optional_stamp);
create table group_edge (
  source_id uuid, destination_id uuid, state choice, position int8 default 1, update_time stamp);
create table message (
  id row_id, stream_mode int2, stream_subject reference, stream_descriptor reference,
  stream_label words, sender_id reference, username words, code choice, content document,
  create_time stamp, update_time stamp);

create table leaderboard (
  id text primary key, sort_order int2 default 1, operator choice, reset_schedule text,
  authoritative bool default false, enable_ranks bool default true, metadata document,
  title words, description words, category choice, join_required bool default false,
  size int4 default 0, max_size int4 default 100000000, max_num_score int4 default 1000000,
  duration int4 default 0, create_time stamp, start_time stamp, end_time optional_stamp);
create table leaderboard_record (
  leaderboard_id text, expiry_time optional_stamp, owner_id uuid, username text,
  score int8 default 0, subscore int8 default 0, metadata document,
  num_score int4 default 1, max_num_score int4 default 1000000,
  create_time stamp, update_time stamp);

create table purchase (
  transaction_id text, user_id reference, product_id text, store choice, environment choice,
  raw_response document, purchase_time stamp, refund_time optional_stamp,
  create_time stamp, update_time stamp);
create table subscription (
  original_transaction_id text, user_id reference, product_id text, store choice,
  environment choice, raw_response document, raw_notification document,
  purchase_time stamp, expire_time stamp, refund_time optional_stamp,
  create_time stamp, update_time stamp);
