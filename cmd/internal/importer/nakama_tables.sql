-- The tables of Nakama 3.40. Their keys and indexes are in nakama_keys.sql, and are added after the
-- first rows, which is several times faster.

create table migration_info (id text primary key, applied_at timestamptz not null default now());

create table users (
  id uuid not null, username varchar(128) not null,
  display_name varchar(255), avatar_url varchar(512), lang_tag varchar(18) not null default 'en',
  location varchar(255), timezone varchar(255),
  metadata jsonb not null default '{}', wallet jsonb not null default '{}',
  email varchar(255), password bytea check (length(password) < 32000),
  facebook_id varchar(128), google_id varchar(128), gamecenter_id varchar(128),
  steam_id varchar(128), custom_id varchar(128),
  edge_count int not null default 0 check (edge_count >= 0),
  create_time timestamptz not null default now(), update_time timestamptz not null default now(),
  verify_time timestamptz not null default 'epoch',
  disable_time timestamptz not null default 'epoch',
  facebook_instant_game_id varchar(128), apple_id varchar(128));

create table user_device (
  id varchar(128) not null, user_id uuid not null, preferences jsonb not null default '{}',
  push_token_amazon varchar(512) not null default '',
  push_token_android varchar(512) not null default '',
  push_token_huawei varchar(512) not null default '',
  push_token_ios varchar(512) not null default '',
  push_token_web varchar(512) not null default '');

create table user_tombstone (user_id uuid not null, create_time timestamptz not null default now());

create table wallet_ledger (
  id uuid not null, user_id uuid not null, changeset jsonb not null, metadata jsonb not null,
  create_time timestamptz not null default now(), update_time timestamptz not null default now());

create table user_edge (
  source_id uuid not null check (source_id <> '00000000-0000-0000-0000-000000000000'),
  position bigint not null, update_time timestamptz not null default now(),
  destination_id uuid not null check (destination_id <> '00000000-0000-0000-0000-000000000000'),
  state smallint not null default 0, metadata jsonb not null default '{}');

create table groups (
  id uuid not null, creator_id uuid not null, name varchar(255) not null,
  description varchar(255), avatar_url varchar(512), lang_tag varchar(18) not null default 'en',
  metadata jsonb not null default '{}', state smallint not null default 0 check (state >= 0),
  edge_count int not null default 0, max_count int not null default 100 check (max_count >= 1),
  create_time timestamptz not null default now(), update_time timestamptz not null default now(),
  disable_time timestamptz not null default 'epoch',
  check (edge_count between 1 and max_count));

create table group_edge (
  source_id uuid not null check (source_id <> '00000000-0000-0000-0000-000000000000'),
  position bigint not null, update_time timestamptz not null default now(),
  destination_id uuid not null check (destination_id <> '00000000-0000-0000-0000-000000000000'),
  state smallint not null default 0);

create table notification (
  id uuid not null, user_id uuid not null, subject varchar(255) not null,
  content jsonb not null default '{}', code smallint not null, sender_id uuid not null,
  create_time timestamptz not null default now());

create table storage (
  collection varchar(128) not null, key varchar(128) not null, user_id uuid not null,
  value jsonb not null default '{}', version varchar(32) not null,
  read smallint not null default 1 check (read >= 0),
  write smallint not null default 1 check (write >= 0),
  create_time timestamptz not null default now(), update_time timestamptz not null default now());

create table leaderboard (
  id varchar(128) not null, authoritative bool not null default false,
  sort_order smallint not null default 1, operator smallint not null default 0,
  reset_schedule varchar(64), metadata jsonb not null default '{}',
  create_time timestamptz not null default now(),
  category smallint not null default 0 check (category >= 0),
  description varchar(255) not null default '',
  duration int not null default 0 check (duration >= 0),
  end_time timestamptz not null default 'epoch', join_required bool not null default false,
  max_size int not null default 100000000 check (max_size > 0),
  max_num_score int not null default 1000000 check (max_num_score > 0),
  title varchar(255) not null default '', size int not null default 0,
  start_time timestamptz not null default now(), enable_ranks bool default true);

create table leaderboard_record (
  leaderboard_id varchar(128) not null, owner_id uuid not null, username varchar(128),
  score bigint not null default 0 check (score >= 0),
  subscore bigint not null default 0 check (subscore >= 0),
  num_score int not null default 1 check (num_score >= 0), metadata jsonb not null default '{}',
  create_time timestamptz not null default now(), update_time timestamptz not null default now(),
  expiry_time timestamptz not null default 'epoch',
  max_num_score int not null default 1000000 check (max_num_score > 0));

create table message (
  id uuid not null, code smallint not null default 0, sender_id uuid not null,
  username varchar(128) not null, stream_mode smallint not null, stream_subject uuid not null,
  stream_descriptor uuid not null, stream_label varchar(128) not null,
  content jsonb not null default '{}',
  create_time timestamptz not null default now(), update_time timestamptz not null default now());

create table purchase (
  create_time timestamptz not null default now(), environment smallint not null default 0,
  product_id varchar(512) not null, purchase_time timestamptz not null default now(),
  raw_response jsonb not null default '{}', store smallint not null default 0,
  transaction_id varchar(512) not null check (transaction_id <> ''),
  update_time timestamptz not null default now(),
  user_id uuid not null default '00000000-0000-0000-0000-000000000000',
  refund_time timestamptz not null default 'epoch');

create table subscription (
  original_transaction_id varchar(512) not null check (original_transaction_id <> ''),
  create_time timestamptz not null default now(), update_time timestamptz not null default now(),
  environment smallint not null default 0, product_id varchar(512) not null,
  purchase_time timestamptz not null default now(), store smallint not null default 0,
  user_id uuid not null default '00000000-0000-0000-0000-000000000000',
  expire_time timestamptz not null, raw_response jsonb not null default '{}',
  raw_notification jsonb not null default '{}', refund_time timestamptz not null default 'epoch');

-- The remaining tables belong to Nakama's console. An export puts no data into them.

create table console_user (
  create_time timestamptz not null default now(),
  disable_time timestamptz not null default 'epoch',
  email varchar(255) not null constraint console_user_email_uniq unique,
  id uuid primary key, metadata jsonb not null default '{}',
  password bytea check (length(password) < 32000), update_time timestamptz not null default now(),
  username varchar(128) not null constraint console_user_username_uniq unique,
  mfa_secret bytea, mfa_recovery_codes bytea, mfa_required bool default false,
  acl jsonb not null default '{"admin": false}');

create table console_acl_template (
  id uuid primary key,
  name varchar(64) not null constraint template_name_uniq unique check (name <> ''),
  description varchar(64) not null default '', acl jsonb not null default '{}',
  create_time timestamptz not null default now(), update_time timestamptz not null default now());

create table console_audit_log (
  create_time timestamptz not null default now(), id uuid not null unique,
  console_user_id uuid not null, console_username text not null, email text not null,
  action text not null, resource text not null, message text not null,
  metadata jsonb not null default '{}',
  primary key (create_time, console_username, action, resource, id));

create table users_notes (
  id uuid not null unique, user_id uuid not null,
  create_time timestamptz not null default now(), update_time timestamptz not null default now(),
  note text not null, create_id uuid, update_id uuid, primary key (user_id, create_time, id));

create table setting (
  name varchar(64) constraint setting_name_uniq primary key check (name <> ''),
  value jsonb not null default '{}', update_time timestamptz not null default now());
insert into setting (name, value) values ('utc_toggle', 'false');
