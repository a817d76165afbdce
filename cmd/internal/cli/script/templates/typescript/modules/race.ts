// An authoritative match: clients send their input, and this code decides what happens.
// The first player to take GOAL steps wins. A step on a red light costs PENALTY steps.
// The state and the timers are saved every second, so a race survives the crash of its node.
import { defineMatch, type Match } from "throng";
import { reward } from "./players";

export const GOAL = 50;
export const PENALTY = 5;
const PLAYERS = 2;
const IDLE_LIMIT = 120; // seconds without a step, after which the match ends

type Light = "off" | "green" | "yellow" | "red"; // off until all players have joined

interface State {
  race: { goal: number; light: Light; winner?: string };
  runners: Map<string, { steps: number; caught: boolean }>; // by user id
  moved: Set<string>; // the players who have taken a step in this tick
  changeAt: number; // the time at which the light changes
  steppedAt: number; // the second of the last step
}

function setLight(match: Match<State>, light: Light, seconds: number) {
  match.state.race.light = light;
  match.state.changeAt = Date.now() + 1000 * seconds;
  for (const runner of match.state.runners.values()) runner.caught = false;
  match.after(seconds, "changeLight");
}

// A client in TypeScript gets its types from client.play<typeof race>("race").
export const race = defineMatch({
  maxPlayers: PLAYERS,
  tickRate: 10,

  state: (): State => (
    { race: { goal: GOAL, light: "off" }, runners: new Map(), moved: new Set(), changeAt: 0, steppedAt: 0 }),

  join(match, player) {
    match.state.runners.set(player.id, { steps: 0, caught: false });
    if (match.players.size < PLAYERS) return;
    match.lock(); // Nobody takes the seat of a player who leaves.
    match.state.steppedAt = match.seconds;
    setLight(match, "red", 2);
  },

  messages: {
    step(match, player) {
      const { race, runners, moved } = match.state;
      const runner = runners.get(player.id)!;
      if (race.light === "off" || runner.caught || moved.has(player.id)) return;
      moved.add(player.id);
      match.state.steppedAt = match.seconds;
      runner.caught = race.light === "red";
      runner.steps = Math.max(0, runner.steps + (runner.caught ? -PENALTY : 1));
      if (runner.steps < GOAL) return;
      race.winner = player.id;
      match.end(player.id);
    },
  },

  timers: {
    changeLight(match) {
      const { light } = match.state.race;
      if (light === "red") setLight(match, "green", 1.5 + 2 * Math.random());
      else if (light === "green") setLight(match, "yellow", 0.6);
      else setLight(match, "red", 1 + Math.random());
    },
  },

  // This runs after every ending. Its writes apply once, even through a crash or a database outage.
  ended({ nk, state: { race } }) {
    if (race.winner) reward(nk, race.winner);
  },

  tick(match) {
    const { race, moved, steppedAt } = match.state;
    moved.clear();
    if (race.light !== "off" && match.seconds - steppedAt > IDLE_LIMIT) match.end();
  },

  // These say who sees what. The server sends only what has changed.
  share: ({ race, runners }) => ({ race, runners }),
  shareWith: ({ runners, changeAt }, player) => ({ greenAt: runners.get(player.id)!.caught ? changeAt : undefined }),
});
