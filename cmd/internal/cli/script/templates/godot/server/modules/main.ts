// The game's server code. The coin race needs none: try it with await Throng.call_function("hello").
export const InitModule: nkruntime.InitModule = (ctx, logger, nk, initializer) => {
  initializer.registerRpc("hello", (ctx) => JSON.stringify({ greeting: `Hello, ${ctx.username}` }));
};
