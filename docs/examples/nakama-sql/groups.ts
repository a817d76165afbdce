// SELECT name FROM groups WHERE name ILIKE $1 || '%' LIMIT 20
export function findGroups(nk: nkruntime.Nakama, prefix: string) {
  return nk.groupsList(prefix + "%", null, null, null, 20).groups.map((g) => g.name);
}

// SELECT g.name FROM groups g JOIN group_edge e ON e.destination_id = g.id
// WHERE e.source_id = $1 AND e.state <= 2 LIMIT 100
export function groupsOf(nk: nkruntime.Nakama, userId: string) {
  const { userGroups } = nk.userGroupsList(userId, 100);
  return userGroups.filter((e) => e.state! <= 2).map((e) => e.group?.name);
}
