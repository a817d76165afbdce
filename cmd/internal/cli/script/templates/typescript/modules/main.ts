import { checkDisplayName, greet, LEADERBOARD } from "./players";
import { race, startRace } from "./race";

// The server calls InitModule each time it loads this code.
export const InitModule: nkruntime.InitModule = (ctx, logger, nk, initializer) => {
  // Only server code can write to this leaderboard. It keeps the best scores, and shows ranks.
  nk.leaderboardCreate(LEADERBOARD, true, nkruntime.SortOrder.DESCENDING,
    nkruntime.Operator.BEST, null, null, true);

  initializer.registerRpc("greet", greet);
  initializer.registerBeforeUpdateAccount(checkDisplayName);
  initializer.registerMatch("race", race);
  initializer.registerMatchmakerMatched(startRace);
};
