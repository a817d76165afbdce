function InitModule(ctx, logger, nk, initializer) {
  const same = (c, l, nk, d, tick, state) => ({ state, accept: true });
  // Shares the parts of its latest signal.
  const mirror = {
    checkpointSeconds: 1,
    shareDecimals: 2,
    matchInit: () => ({ state: [], tickRate: 20, label: "" }),
    matchJoinAttempt: same,
    matchJoin: same,
    matchLeave: same,
    matchLoop: same,
    matchTerminate: same,
    matchSignal: (c, l, nk, d, tick, state, data) => ({ state: JSON.parse(data) }),
    matchShare(parts, share) {
      for (const part of parts) share.to(part.To, part.Name, part.Value);
    },
  };
  initializer.registerMatch("js", mirror);
}
