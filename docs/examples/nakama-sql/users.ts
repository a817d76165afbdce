// SELECT username FROM users WHERE username ILIKE '%' || $1 || '%'
// OR display_name ILIKE '%' || $1 || '%' LIMIT 20
export function findPlayers(nk: nkruntime.Nakama, text: string) {
  return nk.usersSearch(text, "name", 20, null, true).users.map((u) => u.username);
}

// SELECT metadata FROM users WHERE id = ANY($1)
export function metadataOf(nk: nkruntime.Nakama, userIds: string[]) {
  return nk.usersGetId(userIds).map((u) => u.metadata);
}

// UPDATE users SET metadata = metadata || jsonb_build_object('title', $2::text) WHERE id = $1
export function setTitle(nk: nkruntime.Nakama, userId: string, title: string) {
  nk.accountMetadataMerge(userId, { title });
}
