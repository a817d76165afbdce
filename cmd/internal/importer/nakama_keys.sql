-- The keys and indexes of nakama_tables.sql. Nakama recognises some errors by a constraint's name, so
-- the names must be PostgreSQL's defaults.

alter table users add primary key (id), add unique (username), add unique (email),
  add unique (custom_id), add unique (apple_id), add unique (facebook_id),
  add unique (facebook_instant_game_id), add unique (gamecenter_id), add unique (google_id),
  add unique (steam_id);
alter table user_device add primary key (id), add unique (user_id, id),
  add foreign key (user_id) references users on delete cascade;
alter table user_tombstone add primary key (create_time, user_id), add unique (user_id);
alter table users_notes add foreign key (user_id) references users on delete cascade;
alter table wallet_ledger add primary key (user_id, create_time, id), add unique (id),
  add foreign key (user_id) references users on delete cascade;
alter table user_edge add primary key (source_id, state, position),
  add unique (source_id, destination_id),
  add foreign key (source_id) references users on delete cascade,
  add foreign key (destination_id) references users on delete cascade;
alter table groups add primary key (disable_time, lang_tag, edge_count, id), add unique (id),
  add unique (name);
alter table group_edge add primary key (source_id, state, position),
  add unique (source_id, destination_id);
alter table notification add primary key (user_id, create_time, id), add unique (id),
  add foreign key (user_id) references users on delete cascade;
alter table storage add primary key (collection, key, user_id),
  add foreign key (user_id) references users on delete cascade;
alter table leaderboard add primary key (id);
alter table leaderboard_record
  add primary key (leaderboard_id, expiry_time, score, subscore, owner_id),
  add unique (owner_id, leaderboard_id, expiry_time),
  add foreign key (leaderboard_id) references leaderboard on delete cascade;
alter table message
  add primary key (stream_mode, stream_subject, stream_descriptor, stream_label, create_time, id),
  add unique (id), add unique (sender_id, id),
  add foreign key (sender_id) references users on delete cascade;
alter table purchase add primary key (transaction_id),
  add foreign key (user_id) references users on delete set default;
alter table subscription add primary key (original_transaction_id),
  add foreign key (user_id) references users on delete set default;

create index user_edge_auto_index_fk_destination_id_ref_users on user_edge (destination_id);
create index edge_count_update_time_id_idx on groups (disable_time, edge_count, update_time, id);
create index update_time_edge_count_id_idx on groups (disable_time, update_time, edge_count, id);
create index storage_auto_index_fk_user_id_ref_users on storage (user_id);
create index collection_read_key_user_id_idx on storage (collection, read, key, user_id);
create index collection_read_user_id_key_idx on storage (collection, read, user_id, key);
create index collection_user_id_read_key_idx on storage (collection, user_id, read, key);
create index leaderboard_create_time_id_idx on leaderboard (create_time, id);
create index duration_start_time_end_time_category_idx
  on leaderboard (duration, start_time, end_time desc, category);
create index owner_id_expiry_time_leaderboard_id_idx
  on leaderboard_record (owner_id, expiry_time, leaderboard_id);
create index purchase_time_user_id_transaction_id_idx
  on purchase (purchase_time desc, user_id desc, transaction_id desc);
create index subscription_time_user_id_transaction_id_idx
  on subscription (purchase_time desc, user_id desc, original_transaction_id desc);

-- This index only speeds up a search in Nakama's console, so it is optional.
do $$ begin
  create extension if not exists pg_trgm;
  create index users_display_name_idx on users using gin (display_name gin_trgm_ops);
exception when insufficient_privilege or undefined_file or feature_not_supported or undefined_object
  then null;
end $$;
