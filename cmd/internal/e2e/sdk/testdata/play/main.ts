import { defineMatch, serve } from "throng";

const table = (maxPlayers: number) =>
  defineMatch({
    maxPlayers,
    state: () => ({ seats: new Map<string, { joins: number }>(), rang: 0 }),
    join(match, player) {
      match.state.seats.set(player.id, { joins: (match.state.seats.get(player.id)?.joins ?? 0) + 1 });
    },
    leave: (match, player) => match.state.seats.delete(player.id),
    messages: {
      echo: (match, player, data) => match.send("echo", data, player),
      constructor: (match) => match.send("constructor", { ["__proto__"]: 1 }),
      fail() {
        throw new Error("not your turn");
      },
      lock: (match) => (match.lock(), match.send("echo", "locked")),
      ring: (match, player, seconds) => match.after(seconds, "ring"),
      end: (match) => match.end("over"),
    },
    timers: { ring: (match) => match.state.rang++ },
    share: (state) => state,
  });

export const InitModule = serve({ js: table(2), four: table(4) }, (ctx, logger, nk, initializer) => {
  initializer.registerMatch("secret", table(2));
  initializer.registerRpc("play", (ctx, logger, nk, name) => nk.matchPlay(name, [ctx.userId!], "nakama"));
});
