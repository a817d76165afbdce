// card_table.lua and game_test.go have the same game.
import { defineMatch, serve } from "throng";

const note = (match, text) => void match.state.log.push(text);
const named = (match, name) => [...match.players.values()].find((player) => player.name === name);

const table = defineMatch({
  maxPlayers: 3,
  tickRate: 10,
  state: () => ({ log: [], restores: 0, step: 0 }),
  restore: (match) => void match.state.restores++,
  accept(match, player, options) {
    if (options.pass === "crash") throw new Error("no list of guests");
    return options.pass !== "wrong" || "wrong password";
  },
  join(match, player, options) {
    if (options.team === "none") throw new Error("no such team");
    note(match, `join ${player.name} ${match.players.size}`);
  },
  leave(match, player) {
    note(match, `leave ${player.name} ${match.players.size}`);
    if (player.name === "host") match.players.forEach((guest) => match.kick(guest));
  },
  away: (match, player) => note(match, `away ${player.name} ${player.away}`),
  back: (match, player) => note(match, `back ${player.name} ${player.away}`),
  messages: {
    say: (match, player, text) => match.send("said", text),
    whisper: (match, player, to) => match.send("secret", "psst", named(match, to)),
    whisperToNone: (match) => match.send("secret", "psst", []),
    after: (match, player, seconds) => match.after(seconds, "ring", { set: seconds }),
    again: (match) => match.after(0, "again"),
    bomb: (match) => match.after(0, "bomb"),
    cancel: (match) => match.cancel("ring"),
    kick: (match, player, name) => match.kick(named(match, name)),
    lock: (match) => match.lock(),
    label: (match) => match.setLabel({ open: true }),
    fail() {
      throw new Error("not your turn");
    },
    end(match) {
      match.end({ won: true });
      match.end("twice");
    },
  },
  timers: {
    ring: (match, { set }) => note(match, `ring ${set} at ${Math.floor(match.seconds)}`),
    again(match) {
      note(match, "again");
      match.after(0, "again");
    },
    bomb() {
      throw new Error("boom");
    },
  },
  tick: (match, seconds) => void (match.state.step = seconds),
  signal(match, data) {
    if (data === "restores") return String(match.state.restores);
    if (data === "code") return match.code;
    if (data === "step") return String(match.state.step);
    return match.state.log.splice(0).join(", ");
  },
  share: () => ({ pot: 5 }),
  shareWith: (state, player) => ({ me: player.name }),
});

export const InitModule = serve({ card_table: table });
