// An authoritative match: clients send their input, and this code decides what happens.
// The first player to take GOAL steps wins. A step on a red light costs PENALTY steps.
import { reward } from "./players";

export const GOAL = 50;
export const PENALTY = 5;
const TICK_RATE = 10; // ticks per second
const IDLE_LIMIT = 120; // seconds without a step, after which the match ends

// Each message has an op code, which identifies its type.
export enum Op {
  Step = 1, // from a client, without data
  View = 2, // to clients: {goal, light, steps, caught, winner, ended}
}

interface State {
  invited: string[]; // user ids
  steps: { [userId: string]: number }; // has an entry for each player who has joined
  caught: { [userId: string]: boolean }; // has an entry for each player who ran this red light
  light: "off" | "green" | "yellow" | "red"; // off until all players have joined
  changeAt: number; // the tick at which the light changes
  steppedAt: number; // the tick of the last step
  winner?: string;
  rewarded?: boolean;
}

// The matchmaker calls this function when it has found players, and sends them the match id.
export const startRace: nkruntime.MatchmakerMatchedFunction = (ctx, logger, nk, entries) =>
  nk.matchCreate("race", { invited: entries.map((entry) => entry.presence.userId) });

function setLight(state: State, tick: number, light: State["light"], seconds: number) {
  state.light = light;
  state.changeAt = tick + seconds * TICK_RATE;
  state.caught = {};
}

function changeLight(state: State, tick: number) {
  if (state.light === "red") setLight(state, tick, "green", 1.5 + 2 * Math.random());
  else if (state.light === "green") setLight(state, tick, "yellow", 0.6);
  else if (state.light === "yellow") setLight(state, tick, "red", 1 + Math.random());
}

function step(state: State, tick: number, userId: string) {
  if (state.light === "off" || state.caught[userId] || state.winner) return;
  state.steppedAt = tick;
  if (state.light === "red") {
    state.caught[userId] = true;
    state.steps[userId] = Math.max(0, state.steps[userId] - PENALTY);
  } else if (++state.steps[userId] === GOAL) {
    state.winner = userId;
  }
}

export const race: nkruntime.MatchHandler<State> = {
  // If the match's node crashes, the match continues from a state that is about this old.
  checkpointSeconds: 1,

  matchInit(ctx, logger, nk, { invited }) {
    const state: State = { invited, steps: {}, caught: {}, light: "off", changeAt: 0, steppedAt: 0 };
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
    if (state.light === "off" && state.invited.every((userId) => userId in state.steps)) {
      setLight(state, tick, "red", 2);
      dispatcher.matchLabelUpdate("running");
    }
    return { state };
  },

  // A player who leaves keeps the steps, and may join again.
  matchLeave: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),

  matchLoop(ctx, logger, nk, dispatcher, tick, state, messages) {
    if (tick >= state.changeAt) changeLight(state, tick);
    // Each player gets one step per tick.
    const stepping = messages.filter((m) => m.opCode === Op.Step).map((m) => m.sender.userId);
    for (const userId of new Set(stepping)) step(state, tick, userId);

    // An uncaught error would end the match, so a failed reward is retried once a second.
    const idle = (tick - state.steppedAt) / TICK_RATE;
    if (state.winner && !state.rewarded && idle % 1 === 0) {
      try {
        state.winner = reward(nk, ctx.matchId, state.winner);
        state.rewarded = true;
        dispatcher.matchLabelUpdate("finished");
      } catch (error) {
        logger.warn("cannot reward the winner yet: %s", String(error));
      }
    }

    // Every tick sends the whole view, so a player who reconnects is up to date at once.
    const { light, steps, caught, winner } = state;
    const ended = idle >= IDLE_LIMIT;
    const view = { goal: GOAL, light, steps, caught, winner, ended };
    dispatcher.broadcastMessage(Op.View, JSON.stringify(view));
    return ended ? null : { state }; // null ends the match
  },

  matchSignal: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),
  matchTerminate: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),
};
