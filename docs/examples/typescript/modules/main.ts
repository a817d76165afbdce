import { featureLeader, payWinners } from "./jobs";
import { LEADERBOARD, startMatch, stones } from "./stones";

export const InitModule: nkruntime.InitModule = (ctx, logger, nk, initializer) => {
  // The leaderboard resets each Monday at 00:00 UTC.
  nk.leaderboardCreate(LEADERBOARD, true, nkruntime.SortOrder.DESCENDING,
    nkruntime.Operator.INCREMENTAL, "0 0 * * MON");

  initializer.registerTurnBased("stones", stones);
  initializer.registerMatchmakerMatched(startMatch);
  initializer.registerLeaderboardReset(payWinners);
  initializer.registerCron("feature_leader", "@daily", featureLeader);
};
