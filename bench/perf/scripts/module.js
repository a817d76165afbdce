// The JavaScript version of the benchmark's Lua module.
function echo(ctx, logger, nk, payload) {
  return payload;
}

function storage(ctx, logger, nk, payload) {
  const object = {collection: "bench", key: "save", userId: ctx.userId, value: JSON.parse(payload)};
  nk.storageWrite([object]);
  return JSON.stringify(nk.storageRead([object])[0].value);
}

function spin() {
  for (;;);
}

// Functions that never finish or that exhaust memory. Each must fail.
const hostile = {
  loop: spin,
  catch() { for (;;) try { spin(); } catch (e) {} },
  promises() { (function next() { Promise.resolve().then(next); })(); },
  objects() { const all = []; for (;;) all.push({}); },
  doubling() { let s = "x"; for (;;) s += s; },
  recursion() { return (function f() { return 1 + f(); })(); },
  // Built-ins that have resource limits.
  repeat() { return "x".repeat(2 ** 30); },
  fill() { new Array(1e9).fill(0); },
  buffer() { new ArrayBuffer(2 ** 32); },
  bigint() { BigInt(9) ** BigInt(1e10); },
  regexp() { /^(?=(a|aa|a)+$)/.test("a".repeat(50) + "!"); },
  replace() { return "x".repeat(1e5).replace(/x/g, "y".repeat(1e4)); },
  sort() { for (;;) Array.from({length: 1e4}, (_, i) => -i).sort(); },
  parse() { JSON.parse("[".repeat(1e6)); },
  stringify() {
    let tree = "x".repeat(100);
    for (let i = 0; i < 60; i++) tree = [tree, tree];
    return JSON.stringify(tree);
  },
};

function InitModule(ctx, logger, nk, initializer) {
  initializer.registerRpc("echo", echo);
  initializer.registerRpc("storage", storage);
  for (const name in hostile) initializer.registerRpc("hostile-" + name, hostile[name]);
  initializer.registerRpc("hostile", () => Object.keys(hostile).map((name) => "hostile-" + name).join(" "));
  initializer.registerBeforeWriteStorageObjects(() => { throw new Error("wrong"); });
  initializer.registerAfterReadStorageObjects(spin);
}
