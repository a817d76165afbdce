// An authoritative match: clients send their input, and this code decides what happens.
// The first player to take GOAL steps wins. A step on a red light costs PENALTY steps.
import { reward } from "./players";

export const GOAL = 50;
export const PENALTY = 5;
export const STEP = 1; // the op code of a client's message
const TICK_RATE = 10; // ticks per second
const IDLE_LIMIT = 120; // seconds without a step, after which the match ends

type Light = "off" | "green" | "yellow" | "red"; // off until all players have joined

// The parts that players see. A client in TypeScript can call findMatch<Shared>().
export interface Shared {
  race: { goal: number; light: Light; winner?: string };
  runners: { [userId: string]: { steps: number; caught: boolean } };
  greenAt?: number; // only for those who ran this red light
}

interface State extends Pick<Shared, "race" | "runners"> {
  invited: string[]; // user ids
  changeAt: number; // the time at which the light changes
  steppedAt: number; // the tick of the last step
}

// The matchmaker calls this function when it has found players, and sends them the match id.
export const startRace: nkruntime.MatchmakerMatchedFunction = (ctx, logger, nk, entries) =>
  nk.matchCreate("race", { invited: entries.map((entry) => entry.presence.userId) });

function setLight(state: State, light: Light, seconds: number) {
  state.race.light = light;
  state.changeAt = Date.now() + 1000 * seconds;
  for (const runner of Object.values(state.runners)) runner.caught = false;
}

function changeLight(state: State) {
  if (state.race.light === "red") setLight(state, "green", 1.5 + 2 * Math.random());
  else if (state.race.light === "green") setLight(state, "yellow", 0.6);
  else if (state.race.light === "yellow") setLight(state, "red", 1 + Math.random());
}

function step(state: State, tick: number, userId: string) {
  const [race, runner] = [state.race, state.runners[userId]];
  if (race.light === "off" || runner.caught || race.winner) return;
  state.steppedAt = tick;
  runner.caught = race.light === "red";
  runner.steps = Math.max(0, runner.steps + (runner.caught ? -PENALTY : 1));
  if (runner.steps === GOAL) race.winner = userId;
}

export const race: nkruntime.MatchHandler<State, Shared> = {
  // If the match's node crashes, the match continues from a state that is about this old.
  checkpointSeconds: 1,

  matchInit(ctx, logger, nk, { invited }) {
    const state: State = { invited, race: { goal: GOAL, light: "off" }, runners: {}, changeAt: 0, steppedAt: 0 };
    return { state, tickRate: TICK_RATE, label: "waiting" };
  },

  matchJoinAttempt(ctx, logger, nk, dispatcher, tick, state, presence) {
    const accept = state.invited.includes(presence.userId);
    return { state, accept, rejectMessage: "You are not in this race." };
  },

  matchJoin(ctx, logger, nk, dispatcher, tick, state, presences) {
    for (const { userId } of presences) state.runners[userId] ??= { steps: 0, caught: false };
    if (state.race.light === "off" && state.invited.every((userId) => userId in state.runners)) {
      setLight(state, "red", 2);
      dispatcher.matchLabelUpdate("running");
    }
    return { state };
  },

  // A player who leaves keeps the steps, and may join again.
  matchLeave: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),

  matchLoop(ctx, logger, nk, dispatcher, tick, state, messages) {
    if (Date.now() >= state.changeAt) changeLight(state);
    // Each player gets one step per tick.
    const stepping = messages.filter((m) => m.opCode === STEP).map((m) => m.sender.userId);
    for (const userId of new Set(stepping)) step(state, tick, userId);

    // An uncaught error would end the match, so a failed reward is retried once a second.
    const idle = (tick - state.steppedAt) / TICK_RATE;
    if (state.race.winner && idle % 1 === 0) {
      try {
        dispatcher.matchResult(reward(nk, ctx.matchId, state.race.winner));
        return null; // ends the match
      } catch (error) {
        logger.warn("cannot reward the winner yet: %s", String(error));
      }
    }
    return idle < IDLE_LIMIT ? { state } : null;
  },

  // Says who sees what after each tick. The server sends only what has changed.
  matchShare({ race, runners, changeAt }, share) {
    share.all("race", race);
    share.all("runners", runners);
    share.to(Object.keys(runners).filter((userId) => runners[userId].caught), "greenAt", changeAt);
  },

  matchSignal: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),
  matchTerminate: (ctx, logger, nk, dispatcher, tick, state) => ({ state }),
};
