// An authoritative match for two. The op codes 2, 3 and 4 finish it, fail it and kick a session.
function InitModule(ctx, logger, nk, initializer) {
  const same = (c, l, nk, d, tick, state) => ({ state });
  const announce = (what) => (c, l, nk, d, tick, state, presences) => {
    for (const p of presences) d.broadcastMessage(9, `${what} ${p.userId}`);
    return { state };
  };
  const plain = {
    matchInit: () => ({ state: { seats: 0, ticking: false }, tickRate: 20, label: "" }),
    matchJoinAttempt: (c, l, nk, d, tick, state, p, metadata) => ({
      state,
      accept: state.seats < 2 && metadata.pass === "",
    }),
    matchJoin: (c, l, nk, d, tick, state, all) => ({ state: { ...state, seats: state.seats + all.length } }),
    matchLeave: (c, l, nk, d, tick, state, all) => ({ state: { ...state, seats: state.seats - all.length } }),
    matchLoop(c, l, nk, d, tick, state, messages) {
      if (state.ticking) d.broadcastMessage(5, String(Date.now()));
      for (const m of messages) {
        if (m.opCode === 1) d.broadcastMessage(1, m.data);
        if (m.opCode === 2) return (d.matchResult(nk.binaryToString(m.data)), null);
        if (m.opCode === 3) throw new Error("the test has asked for a failure");
        if (m.opCode === 4) d.matchKick([{ ...m.sender, sessionId: nk.binaryToString(m.data) }]);
        if (m.opCode === 5) state.ticking = true;
      }
      return { state };
    },
    matchSignal: (c, l, nk, d, tick, state) => ({ state, data: String(state.seats) }),
    matchTerminate: same,
  };
  initializer.registerMatch("plain", plain);
  initializer.registerMatch("aware", { ...plain, matchAway: announce("away"), matchBack: announce("back") });
  initializer.registerRpc("duel", (c, l, nk, name) => JSON.stringify(nk.matchCreate(JSON.parse(name), {})));
  initializer.registerRpc("seats", (c, l, nk, id) => nk.matchSignal(JSON.parse(id), ""));
}
