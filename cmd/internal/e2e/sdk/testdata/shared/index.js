function InitModule(ctx, logger, nk, initializer) {
  // Shares the parts of its latest signal.
  const mirror = {
    checkpointSeconds: 1,
    shareDecimals: 2,
    matchInit: () => ({ state: [], tickRate: 20, label: "" }),
    matchSignal: (c, l, nk, d, tick, state, data) => ({ state: JSON.parse(data) }),
    matchShare(parts, share) {
      for (const part of parts) share.to(part.To, part.Name, part.Value);
    },
  };
  initializer.registerMatch("js", mirror);
  // Has a fixed map and a text that changes in each tick, with the given sizes. A signal ends it.
  initializer.registerMatch("churn", {
    matchInit: (c, l, nk, sizes) => ({ state: { ...sizes, map: "m".repeat(sizes.fixed) }, tickRate: 30, label: "" }),
    matchLoop: (c, l, nk, d, tick, state) => ({ state: { ...state, tick } }),
    matchSignal: (c, l, nk, d, tick, state) => ((state.over = true), null),
    matchShare(state, share) {
      share.all("map", state.map);
      share.all("moving", "x".repeat(state.changing) + Math.floor(state.tick / state.every));
      share.all("over", state.over);
    },
  });
}
