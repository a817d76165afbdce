import { serve } from "throng";
import { checkDisplayName, greet, LEADERBOARD } from "./players";
import { race } from "./race";

// The server calls InitModule each time it loads this code. Players can find and create the
// matches that are listed here.
export const InitModule = serve({ race }, (ctx, logger, nk, initializer) => {
  // Only server code can write to this leaderboard. It keeps the best scores, and shows ranks.
  nk.leaderboardCreate(LEADERBOARD, true, nkruntime.SortOrder.DESCENDING,
    nkruntime.Operator.BEST, null, null, true);

  initializer.registerRpc("greet", greet);
  initializer.registerBeforeUpdateAccount(checkDisplayName);
});
