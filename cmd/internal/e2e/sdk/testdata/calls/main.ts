import { defineMatch, serve } from "throng";

const counter = (durable: boolean) =>
  defineMatch({
    durable,
    maxPlayers: 2,
    state: () => ({ count: 0 }),
    messages: {
      add: (match) => ++match.state.count,
      echo: (match, player, data) => data,
      fail() {
        throw new Error("not your turn");
      },
      end(match) {
        match.state.count = -1;
        match.end("over");
        return "bye";
      },
    },
    share: (state) => state,
  });

// A hand-written handler, which uses the op code of answers for its own data.
const manual: nkruntime.PartialMatchHandler<{}> = {
  matchInit: () => ({ state: {}, tickRate: 20, label: "" }),
  matchJoinAttempt: (ctx, logger, nk, dispatcher, tick, state) => ({ state, accept: true }),
  matchLoop(ctx, logger, nk, dispatcher, tick, state, messages) {
    for (const message of messages) dispatcher.broadcastMessage(-6, message.data);
    return { state };
  },
};

export const InitModule = serve({ plain: counter(false), durable: counter(true) }, (ctx, logger, nk, initializer) => {
  initializer.registerMatch("manual", manual);
  initializer.registerRpc("manual", (ctx, logger, nk) => JSON.stringify(nk.matchCreate("manual")));
});
