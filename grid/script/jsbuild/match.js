// The module "throng". defineMatch turns a game's definition into an ordinary match handler, whose
// rules are in grid/authoritative/defined. grid/script/nkruntime/throng.d.ts has its types.

const TICK_RATE = 20;
const SHARE_RATE = 20; // for matches that tick at least twice as often

const FUNCTIONS = "state restore accept join leave away back ended tick signal share shareWith".split(" ");
const TABLES = ["messages", "timers", "tasks"];
const OPTIONS = [
  ..."events durable tickRate maxPlayers shareRate shareDecimals checkpointSeconds".split(" "),
  ..."emptySeconds matchBy maxSpectators onDeploy".split(" "), // the server checks these
];

// A VM runs one match.
let definition, match, dispatcher, tickRate;
let ticks = 0;
let rules; // the functions of grid/script/nk/defined_match.go
const awaited = []; // the promises of the async callbacks that have run since the server's latest call

// The rejection of an async callback must count as its error, or a payment that has failed is lost.
function awaitLater(result) {
  if (result instanceof Promise) awaited.push(result);
}

const has = (table, name) => table !== undefined && Object.prototype.hasOwnProperty.call(table, name);

// Checkpoints hold this object, and refer to its class by name. Do not rename either, or its fields.
class ThrongMatch {
  constructor(id, nk, state) {
    this.id = id;
    this.nk = nk;
    this.state = state;
    this.players = new Map();
    // Seats and timers are current only in a checkpoint.
    this._ = { time: 0, seats: new Map(), timers: [], applicant: null, tickedAt: Date.now(), failures: new Map() };
  }

  get code() {
    return rules.code();
  }

  get seconds() {
    return this._.time / 1000;
  }

  // A recipient that is undefined, as after a failed lookup, must not mean everyone.
  send(name, data, ...to) {
    if (to.length === 0) rules.send(name, data);
    else if (to[0] === undefined || to[0] === null) rules.send(name, data, false);
    else rules.send(name, data, listOf(to[0]).map(idOf));
  }

  after(seconds, name, data) {
    if (!(seconds >= 0)) throw new TypeError(`match.after needs a number of seconds, not ${seconds}`);
    if (!has(definition.timers, name))
      throw new TypeError(`match.after needs the name of one of the timers, not ${name}`);
    this._.timerData.set(rules.after(Number(seconds), String(name)), data);
  }

  cancel(name) {
    for (const id of rules.cancel(name)) this._.timerData.delete(id);
  }

  task(name, data) {
    if (!has(definition.tasks, name)) throw new TypeError(`match.task needs the name of one of the tasks, not ${name}`);
    rules.task(String(name), data ?? null);
  }

  lock(locked = true) {
    dispatcher.matchLock(locked);
  }

  kick(player) {
    rules.kick(idOf(player));
  }

  setLabel(label) {
    dispatcher.matchLabelUpdate(toText(label));
  }

  end(result) {
    if (rules.over()) return;
    if (result !== undefined) dispatcher.matchResult(toText(result));
    rules.finish();
  }
}

const idOf = (player) => player?.id ?? player;

function listOf(to) {
  if (to instanceof Map) return [...to.keys()];
  return typeof to === "string" || to[Symbol.iterator] === undefined ? [to] : [...to];
}

function toText(value) {
  if (typeof value === "string") return value;
  return JSON.stringify(value, (key, v) => (v instanceof Map ? Object.fromEntries(v) : v instanceof Set ? [...v] : v));
}

const failureOf = (error) => ({ text: String(error?.message ?? error), detail: error?.stack });

// The functions that the rules call. Those that one player can make fail return the failure.
const game = {
  time: (time) => void (match._.time = time),
  put(id, name, away, party) {
    if (match.players.has(id)) Object.assign(match.players.get(id), { name, away });
    else match.players.set(id, { id, name, away, party: party || undefined });
  },
  drop: (id) => void match.players.delete(id),
  accept(id, name, party) {
    if (definition.accept === undefined) return true;
    try {
      const player = { id, name, away: false, party: party || undefined };
      const verdict = definition.accept(match, player, match._.applicant.options);
      return typeof verdict === "string" ? verdict : verdict === true;
    } catch (error) {
      return failureOf(error);
    }
  },
  join(id) {
    const { applicant } = match._;
    try {
      const result = definition.join?.(match, match.players.get(id), applicant?.id === id ? applicant.options : {});
      if (result instanceof Promise) result.catch((error) => rules.failJoin(id, failureOf(error)));
    } catch (error) {
      return failureOf(error);
    }
  },
  leave(id) {
    const player = match.players.get(id);
    match.players.delete(id);
    awaitLater(definition.leave?.(match, player));
  },
  away: (id) => awaitLater(definition.away?.(match, match.players.get(id))),
  back: (id) => awaitLater(definition.back?.(match, match.players.get(id))),
  message(id, name, data, call) {
    const answer = (result) => void (typeof call === "number" && rules.answer(call, name, result ?? null));
    try {
      if (!has(definition.messages, name)) throw new Error("the match has no message with this name");
      const result = definition.messages[name](match, match.players.get(id), data ?? undefined);
      if (!(result instanceof Promise)) return answer(result);
      // An index is valid only in its own tick.
      const tick = ticks;
      rules.pause();
      result
        .then((value) => tick === ticks && answer(value))
        .catch((error) => rules.reject(id, name, tick === ticks ? call : null, failureOf(error)));
    } catch (error) {
      return failureOf(error);
    }
  },
  timer(name, id) {
    const data = match._.timerData.get(id);
    match._.timerData.delete(id);
    if (has(definition.timers, name)) awaitLater(definition.timers[name](match, data));
    else console.warn("the timer %s is due, but this version of the match does not have it", name);
  },
  tick: () => awaitLater(definition.tick?.(match, 1 / tickRate)),
  // The match stays the same object, because a message that waits for a promise may hold it.
  backTo: (earlier) => void Object.assign(match, earlier),
  save({ seats, timers, ended, empty }) {
    const saved = match._;
    saved.ended = ended;
    saved.empty = empty;
    saved.seats = new Map();
    for (let i = 0; i < seats.length; i++) saved.seats.set(seats[i].presence.userId, seats[i]);
    saved.timers = timers.map(({ at, name, id }) => ({ at, name, data: saved.timerData.get(id) }));
  },
};

const withState = (results) => ({ ...results, state: rules.over() ? null : match });

// Hands a new or restored match to the rules.
function open() {
  const saved = match._;
  const seats = [...saved.seats].map(([id, seat]) => ({ ...seat, away: match.players.get(id)?.away }));
  const timers = saved.timers.map((timer, id) => ({ ...timer, id }));
  saved.timerData = new Map(timers.map(({ id, data }) => [id, data]));
  rules = dispatcher.throngRules;
  rules.open(game, { ...saved, seats, timers }, definition.durable === true);
}

function partsOf(parts, callback) {
  if (typeof parts !== "object" || parts instanceof Map || Array.isArray(parts)) {
    throw new TypeError(`${callback} must return an object, with a property for each part`);
  }
  return parts ?? {};
}

function share(definition, match, out) {
  const common = partsOf(definition.share?.(match.state) ?? null, "share");
  for (const name of Object.keys(common)) out.all(name, common[name]);
  if (definition.shareWith === undefined) return;
  match.players.forEach((player) => {
    const own = partsOf(definition.shareWith(match.state, player) ?? null, "shareWith");
    for (const name of Object.keys(own)) out.to([player.id], name, own[name]);
  });
}

// Returns the first mistake in a definition, or undefined.
function findMistake(definition) {
  if (typeof definition?.state !== "function") return "state must be a function that returns the first state";
  const { tickRate = TICK_RATE } = definition;
  if (!Number.isInteger(tickRate) || tickRate < 1 || tickRate > 60)
    return "tickRate must be a whole number from 1 to 60";
  const { maxPlayers = 1 } = definition;
  if (!Number.isInteger(maxPlayers) || maxPlayers < 1) return "maxPlayers must be a whole number, at least 1";
  if (!["undefined", "boolean"].includes(typeof definition.durable)) return "durable must be true or false";
  if (definition.durable && definition.checkpointSeconds !== undefined)
    return "a durable match is saved after each change, so leave out checkpointSeconds";
  const known = [...FUNCTIONS, ...TABLES, ...OPTIONS];
  for (const [key, value] of Object.entries(definition)) {
    if (!known.includes(key)) return `there is no ${key}; use ${known.join(", ")}`;
    if (FUNCTIONS.includes(key) && typeof value !== "function") return `${key} must be a function`;
    if (!TABLES.includes(key)) continue;
    const isList = key === "tasks" && Array.isArray(value);
    if (typeof value !== "object" || value === null || isList) return `${key} must be an object of functions`;
    for (const name of Object.keys(value))
      if (typeof value[name] !== "function") return `${key}.${name} must be a function`;
  }
}

// A match gets its name only in registerMatch, so that reports the mistake.
const refusedHandler = (mistake) => ({
  throngMistake: mistake,
  matchInit() {
    throw new TypeError(`defineMatch: ${mistake}`);
  },
});

export function defineMatch(given) {
  const mistake = findMistake(given);
  if (mistake !== undefined) return refusedHandler(mistake);
  const rate = given.tickRate ?? TICK_RATE;
  const attach = (ctx, itsDispatcher, state) => {
    if (rules !== undefined) return;
    [definition, match, dispatcher] = [given, state, itsDispatcher];
    tickRate = ctx.matchTickRate; // a restored match keeps its rate
    open();
  };
  const callback = (step) => (ctx, logger, nk, itsDispatcher, tick, state, first, second) => {
    attach(ctx, itsDispatcher, state);
    const results = step(first, second);
    if (awaited.length === 0) return withState(results);
    return Promise.all(awaited.splice(0)).then(() => withState(results));
  };
  const handler = {
    throngDefined: given,
    throngEnded(ctx, itsDispatcher, state, reason) {
      attach(ctx, itsDispatcher, state);
      return given.ended(match, rules.conclude(reason));
    },
    matchMaxPlayers: given.maxPlayers,
    checkpointSeconds: given.checkpointSeconds === false ? undefined : (given.checkpointSeconds ?? 1),
    shareDecimals: given.shareDecimals,
    shareRate: given.shareRate ?? (rate >= 2 * SHARE_RATE ? SHARE_RATE : undefined),
    matchInit(ctx, logger, nk, params) {
      return { state: new ThrongMatch(ctx.matchId, nk, given.state(params, nk)), tickRate: rate, label: "" };
    },
    matchRestore: callback(() => awaitLater(given.restore?.(match))),
    matchJoinAttempt: callback((presence, options) => {
      match._.applicant = { id: presence.userId, options };
      return rules.attempt(presence);
    }),
    matchJoin: callback((presences) => rules.join(presences)),
    matchLeave: callback((presences) => rules.leave(presences)),
    matchAway: callback((presences) => rules.away(presences, true)),
    matchBack: callback((presences) => rules.away(presences, false)),
    matchLoop: callback((inputs) => {
      ticks++;
      rules.tick(inputs);
    }),
    matchSignal: callback((data) => {
      rules.advance();
      return { data: given.signal?.(match, data) };
    }),
  };
  handler.throngResume = callback(() => rules.resume());
  handler.throngTasks = {};
  for (const name of Object.keys(given.tasks ?? {}))
    handler.throngTasks[name] = (ctx, logger, nk, data) => given.tasks[name](nk, data ?? undefined);
  handler.throngLoop = handler.matchLoop;
  if (given.share || given.shareWith) handler.matchShare = (state, out) => share(given, state, out);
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
