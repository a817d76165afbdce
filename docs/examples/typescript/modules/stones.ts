export const LEADERBOARD = "weekly_wins";
export const TURN_SECONDS = 3600;

interface State {
  stones: number;
  winner?: string;
}

const opponent = (match: nkruntime.TurnMatch, userId: string) =>
  match.players.find((player) => player !== userId);

// A result without a next player ends the match.
const forfeit = (match: nkruntime.TurnMatch<State>, userId: string) =>
  ({ state: { ...match.state, winner: opponent(match, userId) } });

export const stones: nkruntime.TurnRules<State> = {
  init: (ctx, logger, nk, match) =>
    ({ state: { stones: 15 }, next: match.players[0], seconds: TURN_SECONDS }),

  move(ctx, logger, nk, match, userId, data) {
    const taken = Number(data);
    const left = match.state.stones - taken;
    if (![1, 2, 3].includes(taken) || left < 0) {
      throw { message: "Take one to three stones.", code: nkruntime.Codes.INVALID_ARGUMENT };
    }
    if (left === 0) {
      return { state: { stones: 0, winner: userId } };
    }
    return { state: { stones: left }, next: opponent(match, userId), seconds: TURN_SECONDS };
  },

  timeout: (ctx, logger, nk, match) => forfeit(match, match.next[0]),
  leave: (ctx, logger, nk, match, userId) => forfeit(match, userId),

  // This game has no secrets, so both players see the whole state.
  view: (ctx, logger, nk, match) => match.state,

  // The other rules may run twice, so only this one writes data.
  ended(ctx, logger, nk, match) {
    nk.leaderboardRecordSubmit(LEADERBOARD, match.state.winner!, undefined, 1);
  },
};

export const startMatch: nkruntime.MatchmakerMatchedFunction = (ctx, logger, nk, entries) => {
  const players = entries.map((entry) => entry.presence.userId);
  if (players.length !== 2) return;
  // With a key, a repeated call returns the same match.
  const key = entries.map((entry) => entry.ticket).join();
  return nk.turnMatchCreate("stones", players, {}, key);
};
