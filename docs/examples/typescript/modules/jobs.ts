// A job runs once in the cluster. If its node fails, another node resumes it without repeating
// its writes.
import { LEADERBOARD } from "./stones";

const PRIZES = [300, 200, 100];

export const payWinners: nkruntime.LeaderboardResetFunction = (ctx, logger, nk, board, reset) => {
  if (board.id !== LEADERBOARD) return;
  // The last argument selects the week that has just ended.
  const { records } = nk.leaderboardRecordsList(board.id, [], PRIZES.length, undefined, reset);
  records.forEach((record, i) => {
    nk.walletUpdate(record.ownerId, { coins: PRIZES[i] }, { week: reset }, true);
  });
};

// Publishes the current leader in a storage object that every client may read.
export const featureLeader: nkruntime.CronFunction = (ctx, logger, nk) => {
  const leader = nk.leaderboardRecordsList(LEADERBOARD, [], 1).records[0];
  const value = { userId: leader?.ownerId ?? null };
  nk.storageWrite([{ collection: "news", key: "leader", value, permissionRead: 2 }]);
};
