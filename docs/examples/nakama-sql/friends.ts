// The states are 0 for a friend, 1 for a sent request, 2 for a received one, and 3 for a block.

// SELECT u.username FROM user_edge e JOIN users u ON u.id = e.destination_id
// WHERE e.source_id = $1 AND e.state = 0 LIMIT 100
export function friendNames(nk: nkruntime.Nakama, userId: string) {
  return nk.friendsList(userId, 100, 0).friends.map((f) => f.user?.username);
}

// SELECT state FROM user_edge WHERE source_id = $1 AND destination_id = $2
export function friendState(nk: nkruntime.Nakama, userId: string, otherId: string) {
  return nk.usersGetFriendStatus(userId, [otherId])[0]?.state ?? null;
}
