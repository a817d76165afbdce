import { defineMatch, serve } from "throng";

// A signal is "stake USER", "tip USER", "win USER" or "refund".
const table = {
  durable: true,
  emptySeconds: 3600,
  state: () => ({ staked: [], winner: "" }),
  signal(match, text) {
    const [what, user] = text.split(" ");
    if (what === "stake") {
      match.nk.walletUpdate(user, { coins: -10 });
      match.state.staked.push(user);
    } else if (what === "tip") {
      match.task("tip", user);
    } else {
      match.state.winner = user ?? "";
      match.end();
    }
    return "ok";
  },
  ended({ nk, state }) {
    for (const user of state.staked) nk.walletUpdate(state.winner || user, { coins: 10 });
  },
  tasks: { tip: (nk, user) => nk.walletUpdate(user, { coins: 1 }) },
};

export const InitModule = serve({ table: defineMatch(table) }, (ctx, logger, nk, initializer) => {
  initializer.registerRpc("nk", (ctx, logger, nk, payload) => {
    const { name, args } = JSON.parse(payload);
    return JSON.stringify(nk[name](...args) ?? null);
  });
});
