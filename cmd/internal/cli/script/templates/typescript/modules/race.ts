// An authoritative match: clients send their input, and this code decides what happens.
// The first player to take GOAL steps wins.

export const LEADERBOARD = "wins";
export const GOAL = 3;
const TICK_RATE = 5; // ticks per second
const TIME_LIMIT = 60; // seconds

// Each message has an op code, which identifies its type.
export enum Op {
  Step = 1, // from a client, without data
  Positions = 2, // to clients: the steps of each player, by user id
  Finish = 3, // to clients: {winner}, or {} if the time ran out
}

interface State {
  invited: string[]; // user ids
  steps: { [userId: string]: number }; // has an entry for each player who has joined
  started: boolean;
}

// The matchmaker calls this function when it has found players, and sends them the match id.
export const startRace: nkruntime.MatchmakerMatchedFunction = (ctx, logger, nk, entries) =>
  nk.matchCreate("race", { invited: entries.map((entry) => entry.presence.userId) });

export const race: nkruntime.MatchHandler<State> = {
  matchInit(ctx, logger, nk, params) {
    const state = { invited: params.invited, steps: {}, started: false };
    return { state, tickRate: TICK_RATE, label: "waiting" };
  },

  matchJoinAttempt(ctx, logger, nk, dispatcher, tick, state, presence) {
    const accept = state.invited.includes(presence.userId);
    return { state, accept, rejectMessage: "You are not in this race." };
  },

  matchJoin(ctx, logger, nk, dispatcher, tick, state, presences) {
    for (const { userId } of presences) {
      state.steps[userId] ??= 0;
    }
    state.started = state.invited.every((userId) => userId in state.steps);
    if (state.started) {
      dispatcher.matchLabelUpdate("running");
      dispatcher.broadcastMessage(Op.Positions, JSON.stringify(state.steps));
    }
    return { state };
  },

  // A player who leaves keeps the steps, and may join again.
  matchLeave: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),

  matchLoop(ctx, logger, nk, dispatcher, tick, state, messages) {
    const moved = new Set<string>(); // Each player gets one step per tick.
    for (const { opCode, sender } of messages) {
      if (!state.started || opCode !== Op.Step || moved.has(sender.userId)) continue;
      moved.add(sender.userId);
      if (++state.steps[sender.userId] === GOAL) {
        nk.leaderboardRecordWrite(LEADERBOARD, sender.userId, sender.username, 1);
        dispatcher.broadcastMessage(Op.Finish, JSON.stringify({ winner: sender.userId }));
        return null; // This ends the match.
      }
    }
    if (moved.size > 0) {
      dispatcher.broadcastMessage(Op.Positions, JSON.stringify(state.steps));
    }
    if (tick >= TIME_LIMIT * TICK_RATE) {
      dispatcher.broadcastMessage(Op.Finish, "{}");
      return null;
    }
    return { state };
  },

  matchSignal: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),
  matchTerminate: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),
};
