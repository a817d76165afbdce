import { defineMatch, serve } from "throng";

const table = (rules: { maxSpectators?: number; matchBy?: string[] }) =>
  defineMatch({
    ...rules,
    maxPlayers: 2,
    state: () => ({ joins: 0, units: 0 }),
    join(match) {
      match.state.joins++;
    },
    messages: {
      add: (match) => ++match.state.units,
      whisper: (match, player, data) => match.send("echo", data, player),
      shout: (match, player, data) => match.send("echo", data),
      end: (match) => match.end("over"),
    },
    share: (state) => state,
    shareWith: () => ({ hand: "secret" }),
  });

export const InitModule = serve({
  open: table({ maxSpectators: 2 }),
  closed: table({}),
  modes: table({ matchBy: ["mode"] }),
});
