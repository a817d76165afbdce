import { checkDisplayName, greet } from "./players";
import { LEADERBOARD, race, startRace } from "./race";

// The server calls InitModule each time it loads this code.
export const InitModule: nkruntime.InitModule = (ctx, logger, nk, initializer) => {
  // Only server code can write to this leaderboard. It adds up scores, and shows ranks.
  nk.leaderboardCreate(LEADERBOARD, true, nkruntime.SortOrder.DESCENDING,
    nkruntime.Operator.INCREMENTAL, null, null, true);

  initializer.registerRpc("greet", greet);
  initializer.registerBeforeUpdateAccount(checkDisplayName);
  initializer.registerMatch("race", race);
  initializer.registerMatchmakerMatched(startRace);
};
