// The module "throng". defineMatch turns a game's rules into an ordinary match handler.
// grid/script/nkruntime/throng.d.ts has its types, and lua/throng.lua is its counterpart.

const TICK_RATE = 20;
const SHARE_RATE = 20; // for matches that tick at least twice as often
const FIRST_PLAYER_MS = 30000; // how long a new match waits
const RETURN_MS = 10000; // how long a player may take to return with a new session
const STEP_MS_MAX = 1000; // a longer pause, such as a failover, does not count for timers
const FAILURE_TEXTS_MAX = 32; // further errors are counted together
const DISCONNECTED = 4;
const REPLACED = 5;
const KICKED = -1; // in place of the time at which a player leaves

const FUNCTIONS = ["state", "accept", "join", "leave", "tick", "signal", "share", "shareWith"];
const TABLES = ["messages", "timers"];
const OPTIONS = ["events", "tickRate", "maxPlayers", "shareRate", "shareDecimals", "checkpointSeconds"];

// The definition of the match that this VM runs.
let rules;

const has = (table, name) => table !== undefined && Object.prototype.hasOwnProperty.call(table, name);

// Checkpoints hold this object, and refer to its class by name. Do not rename either, or its fields.
class ThrongMatch {
  constructor(id, nk, state) {
    this.id = id;
    this.nk = nk;
    this.state = state;
    this.players = new Map();
    this._ = {
      dispatcher: null,
      seats: new Map(), // by user id: {presence, leavesAt}
      applicant: null,
      timers: [], // the next one first
      time: 0,
      tickedAt: Date.now(),
      used: false,
      ended: false,
      failures: new Map(), // how often each error has occurred
    };
  }

  get seconds() {
    return this._.time / 1000;
  }

  send(name, data, to) {
    const players = listOf(to);
    const seats = players?.map((player) => this._.seats.get(player?.id ?? player)).filter(Boolean);
    this._.dispatcher.sendMessage(
      name,
      data,
      seats?.map((seat) => seat.presence),
    );
  }

  after(seconds, name, data) {
    if (!(seconds >= 0)) throw new TypeError(`match.after needs a number of seconds, not ${seconds}`);
    if (!has(rules.timers, name)) throw new TypeError(`match.after needs the name of one of the timers, not ${name}`);
    const { timers } = this._;
    const at = this._.time + Math.round(seconds * 1000);
    let index = timers.length;
    while (index > 0 && timers[index - 1].at > at) index--;
    timers.splice(index, 0, { at, name, data });
  }

  cancel(name) {
    this._.timers = this._.timers.filter((timer) => timer.name !== name);
  }

  lock(locked = true) {
    this._.dispatcher.matchLock(locked);
  }

  kick(player) {
    const seat = this._.seats.get(player?.id ?? player);
    if (seat === undefined) return;
    seat.leavesAt = KICKED;
    this._.dispatcher.matchKick([seat.presence]);
  }

  setLabel(label) {
    this._.dispatcher.matchLabelUpdate(toText(label));
  }

  end(result) {
    if (this._.ended) return;
    if (result !== undefined) this._.dispatcher.matchResult(toText(result));
    this._.ended = true;
  }
}

// Returns the recipients of a message, or null for everyone.
function listOf(to) {
  if (to === undefined || to === null) return null;
  if (to instanceof Map) return [...to.keys()];
  return typeof to === "string" || to[Symbol.iterator] === undefined ? [to] : [...to];
}

function toText(value) {
  if (typeof value === "string") return value;
  return JSON.stringify(value, (key, v) => (v instanceof Map ? Object.fromEntries(v) : v instanceof Set ? [...v] : v));
}

// Logs an error that one player has caused, and returns its text. A player can repeat it, so each
// text is logged only for the 1st, 2nd, 4th, 8th… time.
function describeFailure(match, what, error) {
  const text = String(error?.message ?? error);
  const { failures } = match._;
  const short = text.slice(0, 100);
  const key = failures.has(short) || failures.size < FAILURE_TEXTS_MAX ? short : "";
  const times = (failures.get(key) ?? 0) + 1;
  failures.set(key, times);
  if ((times & (times - 1)) === 0) console.withFields({ times, error: error?.stack ?? text }).warn("%s failed", what);
  return text;
}

function attempt(match, presence, options) {
  match._.applicant = { id: presence.userId, options };
  if (rules.accept === undefined || match.players.has(presence.userId)) return { accept: true };
  try {
    const verdict = rules.accept(match, { id: presence.userId, name: presence.username, away: false }, options);
    return { accept: verdict === true, rejectMessage: typeof verdict === "string" ? verdict : "" };
  } catch (error) {
    return { accept: false, rejectMessage: describeFailure(match, "accept", error) };
  }
}

// A user has one seat, which belongs to the newest session.
function seat(match, presence) {
  const { seats, dispatcher } = match._;
  const id = presence.userId;
  if (seats.get(id)?.leavesAt === KICKED) remove(match, id);
  const old = seats.get(id);
  if (old === undefined) return add(match, presence);
  seats.set(id, { presence });
  Object.assign(match.players.get(id), { name: presence.username, away: false });
  if (old.presence.sessionId !== presence.sessionId) dispatcher.matchKick([old.presence]);
}

function add(match, presence) {
  const { seats, dispatcher, applicant } = match._;
  const player = { id: presence.userId, name: presence.username, away: false };
  if (match.players.size >= rules.maxPlayers) removeLeavers(match, Infinity); // the server has freed a seat
  seats.set(player.id, { presence });
  match.players.set(player.id, player);
  match._.used = true;
  try {
    if (!match._.ended) rules.join?.(match, player, applicant?.id === player.id ? applicant.options : {});
  } catch (error) {
    dispatcher.rejectMessage(presence, "join", describeFailure(match, "join", error));
    dispatcher.matchKick([presence]);
    seats.delete(player.id);
    match.players.delete(player.id);
  }
}

function unseat(match, presence, player, seat) {
  const mayReturn = presence.reason === REPLACED || (presence.reason === DISCONNECTED && player.away);
  if (!mayReturn || seat.leavesAt === KICKED) return remove(match, player.id);
  player.away = true;
  seat.leavesAt = match._.time + RETURN_MS;
}

function remove(match, id) {
  const player = match.players.get(id);
  match.players.delete(id);
  match._.seats.delete(id);
  if (!match._.ended) rules.leave?.(match, player);
}

function removeLeavers(match, time) {
  match._.seats.forEach((seat, id) => {
    if (seat.leavesAt === undefined || seat.leavesAt > time) return;
    match._.dispatcher.matchKick([seat.presence]); // frees the seat that the server holds
    remove(match, id);
  });
}

// Returns a step that calls f for each of the presences that has its user's seat.
const eachSeated = (f) => (match, presences) => {
  for (const presence of presences) {
    const seat = match._.seats.get(presence.userId);
    if (seat?.presence.sessionId === presence.sessionId) f(match, presence, match.players.get(presence.userId), seat);
  }
};

function receive(match, input) {
  const { seats, dispatcher } = match._;
  const seat = seats.get(input.sender.userId);
  if (seat?.presence.sessionId !== input.sender.sessionId || seat.leavesAt !== undefined) return;
  let message;
  try {
    message = dispatcher.readMessage(input);
    if (!has(rules.messages, message.name)) throw new Error("the match has no message with this name");
    const result = rules.messages[message.name](
      match,
      match.players.get(input.sender.userId),
      message.data ?? undefined,
    );
    if (result instanceof Promise) result.catch((error) => reject(match, input, message.name, error));
  } catch (error) {
    reject(match, input, message?.name ?? "", error);
  }
}

function reject(match, input, name, error) {
  const text = describeFailure(match, `the message ${JSON.stringify(name)}`, error);
  match._.dispatcher.rejectMessage(input.sender, name, text);
}

function runTimers(match) {
  const inner = match._;
  for (let left = inner.timers.length; left > 0 && inner.timers[0]?.at <= inner.time && !inner.ended; left--) {
    const { name, data } = inner.timers.shift();
    if (has(rules.timers, name)) rules.timers[name](match, data);
    else console.warn("the timer %s is due, but this version of the match does not have it", name);
  }
}

function loop(match, inputs) {
  const inner = match._;
  const now = Date.now();
  inner.time += Math.min(Math.max(now - inner.tickedAt, 0), STEP_MS_MAX);
  inner.tickedAt = now;
  removeLeavers(match, inner.time);
  for (let i = 0; i < inputs.length && !inner.ended; i++) receive(match, inputs[i]);
  runTimers(match);
  if (!inner.ended) rules.tick?.(match, 1 / (rules.tickRate ?? TICK_RATE));
}

function partsOf(parts, callback) {
  if (typeof parts !== "object" || parts instanceof Map || Array.isArray(parts)) {
    throw new TypeError(`${callback} must return an object, with a property for each part`);
  }
  return parts ?? {};
}

function share(match, out) {
  const common = partsOf(rules.share?.(match.state) ?? null, "share");
  for (const name of Object.keys(common)) out.all(name, common[name]);
  if (rules.shareWith === undefined) return;
  match.players.forEach((player) => {
    const own = partsOf(rules.shareWith(match.state, player) ?? null, "shareWith");
    for (const name of Object.keys(own)) out.to([player.id], name, own[name]);
  });
}

function check(definition) {
  const fail = (problem) => {
    throw new TypeError(`defineMatch: ${problem}`);
  };
  if (typeof definition?.state !== "function") fail("state must be a function that returns the first state");
  const { tickRate = TICK_RATE } = definition;
  if (!Number.isInteger(tickRate) || tickRate < 1 || tickRate > 60)
    fail("tickRate must be a whole number from 1 to 60");
  const { maxPlayers = 1 } = definition;
  if (!Number.isInteger(maxPlayers) || maxPlayers < 1) fail("maxPlayers must be a whole number, at least 1");
  const known = [...FUNCTIONS, ...TABLES, ...OPTIONS];
  for (const [key, value] of Object.entries(definition)) {
    if (!known.includes(key)) fail(`there is no ${key}; use ${known.join(", ")}`);
    if (FUNCTIONS.includes(key) && typeof value !== "function") fail(`${key} must be a function`);
    if (!TABLES.includes(key)) continue;
    if (typeof value !== "object" || value === null) fail(`${key} must be an object of functions`);
    for (const name of Object.keys(value))
      if (typeof value[name] !== "function") fail(`${key}.${name} must be a function`);
  }
}

export function defineMatch(definition) {
  check(definition);
  const tickRate = definition.tickRate ?? TICK_RATE;
  const callback = (step) => (ctx, logger, nk, dispatcher, tick, match, first, second) => {
    rules = definition;
    match._.dispatcher = dispatcher;
    const results = step(match, first, second);
    if (match.players.size === 0 && (match._.used || match._.time > FIRST_PLAYER_MS)) match.end();
    return { ...results, state: match._.ended ? null : match };
  };
  const handler = {
    throngDefined: true,
    matchMaxPlayers: definition.maxPlayers,
    checkpointSeconds: definition.checkpointSeconds === false ? undefined : (definition.checkpointSeconds ?? 1),
    shareDecimals: definition.shareDecimals,
    shareRate: definition.shareRate ?? (tickRate >= 2 * SHARE_RATE ? SHARE_RATE : undefined),
    matchInit(ctx, logger, nk, params) {
      rules = definition;
      return { state: new ThrongMatch(ctx.matchId, nk, definition.state(params, nk)), tickRate, label: "" };
    },
    matchRestore: callback((match) => void (match._.tickedAt = Date.now())),
    matchJoinAttempt: callback(attempt),
    matchJoin: callback((match, presences) => presences.forEach((presence) => seat(match, presence))),
    matchLeave: callback(eachSeated(unseat)),
    matchAway: callback(eachSeated((match, presence, player) => (player.away = true))),
    matchBack: callback(eachSeated((match, presence, player) => (player.away = false))),
    matchLoop: callback(loop),
    matchSignal: callback((match, data) => ({ data: definition.signal?.(match, data) })),
  };
  if (definition.share || definition.shareWith) handler.matchShare = share;
  return handler;
}

export function serve(matches, init) {
  return (ctx, logger, nk, initializer) => {
    for (const [name, handler] of Object.entries(matches)) {
      if (handler?.matchInit === undefined) throw new TypeError(`serve: ${name} must be the result of defineMatch`);
      initializer.registerMatch(
        name,
        Object.assign(Object.create(Object.getPrototypeOf(handler)), handler, { matchOffered: true }),
      );
    }
    return init?.(ctx, logger, nk, initializer);
  };
}
