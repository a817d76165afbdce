import { defineMatch, serve } from "throng";

const counter = (durable: boolean) =>
  defineMatch({
    durable,
    maxPlayers: 3,
    maxSpectators: 8,
    state: () => ({ count: 0 }),
    messages: {
      add: (match) => ++match.state.count,
      say: (match, player, text) => void match.send("echo", text),
    },
    share: (state) => state,
  });

export const InitModule = serve({ plain: counter(false), durable: counter(true) });
