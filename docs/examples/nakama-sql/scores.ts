// SELECT owner_id FROM leaderboard_record WHERE leaderboard_id = $1
// ORDER BY score DESC, subscore DESC LIMIT 10
export function topTen(nk: nkruntime.Nakama, board: string) {
  return nk.leaderboardRecordsList(board, null, 10).records.map((r) => r.ownerId);
}

// SELECT score, rank FROM (SELECT *, row_number() OVER (ORDER BY score DESC, subscore DESC) AS rank
// FROM leaderboard_record WHERE leaderboard_id = $1) r WHERE owner_id = $2
export function standing(nk: nkruntime.Nakama, board: string, userId: string) {
  const [record] = nk.leaderboardRecordsList(board, [userId]).ownerRecords;
  return record ? { score: record.score, rank: record.rank } : null;
}

// SELECT count(*) FROM leaderboard_record WHERE leaderboard_id = $1
export function entrants(nk: nkruntime.Nakama, board: string) {
  return nk.leaderboardRecordsList(board, null, 1).rankCount;
}
