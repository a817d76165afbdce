// Correct programs that have compiled with the types of 0.6.0. Stricter types must keep accepting them.
import { defineMatch, serve, type Definition, type Handler, type Match, type Messages, type Player } from "throng";

type State = { round: number; phase: "bet" | "play" | "over" };
type Events = { hit: { by: string }; go: void; note?: string };
const state = (): State => ({ round: 0, phase: "bet" });
const events = {} as Events;

// Helpers name only a part of the match's type.
const plain = (match: Match<State>) => match.send("anything");
const typed = (match: Match<State, Events>) => match.send("go");
const loose = (match: Match<any, any>) => match.send("anything");
const fewer = (match: Match<State, { go: void }>) => match.send("go");
const picked = (match: Pick<Match<State, Events>, "send" | "after">) => match.after(1, "bet");
const shaped = (match: { send(name: "go"): void; after(seconds: number, timer: string): void }) => match.send("go");
interface Table extends Match<State, Events> {}
class Dealer {
  constructor(private match: Table) {}
  deal = () => this.match.after(1, "bet");
}

// Wrappers are generic in the name, in the events, or in both.
function emit<Name extends keyof Events>(match: Match<State, Events>, name: Name, data?: Events[Name]) {
  match.send(name, data);
}
function announce<Name extends keyof Events>(match: Match<State, Events>, name: Name) {
  match.send(name);
}
function announceAny<S, E>(match: Match<S, E>, name: keyof E & string) {
  match.send(name);
}
function start<S, E extends { go: void; hit: { by: string } }>(match: Match<S, E>, player: Player) {
  match.send("go");
  match.send("go", undefined, player);
  match.send("hit", { by: player.id });
}
function emitAny<E, Name extends keyof E & string>(match: Match<State, E>, name: Name, data?: E[Name], to?: Player) {
  match.send(name, data, to);
}
function within<M extends Match<State, Events>>(match: M) {
  match.send("go");
  match.after(1, "bet");
}
const spread = (match: Table, ...args: Parameters<Table["send"]>) => match.send(...args);
const delay = (match: Table, ...args: Parameters<Table["after"]>) => match.after(...args);
const logged = (match: Table): Table["send"] => (name, data, to) => match.send(name, data, to);
const slowed = (match: Table): Table["after"] => (seconds, timer, data) => match.after(2 * seconds, timer, data);

// Optional data and recipients are passed through.
const tell = (match: Table, hit?: Events["hit"], to?: Player | Player[]) => match.send("hit", hit, to);

enum Phase { Bet = "bet", Play = "play" }
type TimerId = string & { readonly brand: "timer" };

export const wrapped = defineMatch({
  state,
  events,
  join(match, player, options) {
    for (const helper of [typed, loose, picked, shaped]) helper(match);
    plain(match);
    fewer(match);
    new Dealer(match).deal();
    emit(match, "go");
    announce(match, "go");
    announceAny(match, "go");
    start(match, player);
    emitAny(match, "hit", { by: "a" }, player);
    within(match);
    spread(match, "go");
    delay(match, 1, "bet");
    logged(match)("go");
    slowed(match)(1, "bet");
    tell(match, { by: "a" }, player);
    match.send<"hit">("hit", { by: "a" });
    match.send.call(match, "go");
    match.send.bind(match)("go");
    if (match.players.has(options.rival)) match.send("go", undefined, match.players.get(options.rival));
    if (options.event in events) match.send(options.event as keyof Events);

    // The names of timers are computed.
    const later = <Name extends "bet" | "play">(name: Name) => match.after(1, name);
    const anyLater = <Name extends string>(name: Name) => match.after(1, name);
    later("bet");
    anyLater("bet");
    const isOver = () => match.state.phase === "over";
    if (!isOver()) match.after(1, match.state.phase);
    match.cancel(match.state.phase);
    match.after(1, Phase.Bet);
    match.after(1, "play");
    match.after(1, options.timer as TimerId);
    match.after(1, options.timer.toLowerCase() as Lowercase<string>);
    match.after(1, `round${match.state.round}`);
    match.after(1, JSON.parse(options.timer));
    ["bet", "play"].forEach(match.cancel, match);
    match.after.call(match, 1, "bet");
  },
  timers: { bet() {}, [Phase.Play]() {}, round1() {} },
});

// Tables are declared separately, merged or computed.
type Timer = (match: Match<State, Events>, data: any) => void;
const messages: Messages<State, Events> = { step: (match) => match.after(1, "bet") };
const moves = { move(match: Match<State, Events>, player: Player, to: { x: number }) {} };
const timers = { bet(match: Match<State, Events>) {} };
declare const anyTimers: Record<string, Timer>;
declare const someTimers: Partial<Record<Phase, Timer>>;
declare const name: string, fast: boolean;
defineMatch({ state, events, messages, timers, tick: (match) => match.after(1, "bet") });
defineMatch({ state, events, messages: { ...messages, ...moves, own: (match) => match.after(1, "bet") }, timers });
defineMatch({ state, events, timers: { ...timers, play: (match) => match.after(1, "bet") } });
defineMatch({ state, events, timers: anyTimers, tick: (match) => match.after(1, "bet") });
// A spread drops the index signature, so only a table with a declared type allows other names than its own.
const merged: Record<string, Timer> = { ...anyTimers, play() {} };
defineMatch({ state, events, timers: merged, tick: (match) => match.after(1, "bet") });
defineMatch({ state, events, timers: someTimers, tick: (match) => match.after(1, "bet") });
defineMatch({ state, events, timers: { ...(fast && timers), play() {} }, tick: (match) => match.after(1, "play") });
defineMatch({ state, events, timers: fast ? timers : undefined, tick: (match) => match.cancel("bet") });
defineMatch({ state, events, timers: fast ? timers : { play() {} }, tick: (match) => match.cancel("play") });
defineMatch({ state, timers: { [name]() {}, play() {} }, tick: (match) => match.after(1, "bet") });
defineMatch({ state, timers: { 1() {}, play() {} }, tick: (match) => match.after(1, "1") });

// Definitions are declared separately, or made by a generic function.
const definition: Definition<State, {}, {}, typeof moves, Events> = { state, messages: moves, timers };
const handler: Handler<{}, typeof moves, Events> = defineMatch(definition);
export const runTimer = (match: Table) => definition.timers?.["bet"](match, undefined);
function withMessages<Inputs extends Messages<State, Events>>(messages: Inputs) {
  return defineMatch({ state, events, messages, timers });
}
function withTimers<Timers extends Record<string, Timer>>(timers: Timers) {
  return defineMatch({ state, events, timers, tick: (match) => match.after(1, "bet") });
}
function withData<Data>(play: (data: Data) => void) {
  return defineMatch({ state, messages: { play: (match, player, data: Data) => play(data) } });
}
function withDefaults<S, C extends object, O extends object, E, I extends Messages<S, E>>(d: Definition<S, C, O, I, E>) {
  return defineMatch<S, C, O, E, I>({ tickRate: 1, ...d });
}
function forwarded<S, C extends object, O extends object, E, I extends Messages<S, E>>(d: Definition<S, C, O, I, E>) {
  return defineMatch(d);
}

// A message's data has any type that JSON can fill.
class Point {
  x = 0;
  length() {
    return this.x;
  }
}
class Card {
  private seen = false;
  #secret = 1;
  rank = 1;
}
class Path extends Array<Point> {}
interface Tree { children: Tree[]; parent?: Tree }
type Nested = [number, Nested?];
type Action = { kind: "move"; to: Point } | { kind: "play"; cards: readonly Card[] } | "pass" | null;
export const data = defineMatch({
  state,
  messages: {
    point(match, player, data: Point) {},
    card(match, player, data: Card) {},
    path(match, player, data: Path) {},
    tree(match, player, data: Tree) {},
    nested(match, player, data: Nested) {},
    action(match, player, data: Action) {},
    either(match, player, data: { at: Date | string; cards: Set<number> | number[] }) {},
    unknown(match, player, data: unknown) {},
    object(match, player, data: object) {},
    record(match, player, data: Record<string, unknown>) {},
    nothing(match, player, data: void) {},
    never(match, player, data: never[]) {},
    branded(match, player, data: { id: TimerId; phase: Phase }) {},
    tuple(match, player, data: [first: string, ...rest: number[]]) {},
    arrayLike(match, player, data: ArrayLike<number>) {},
    rest(match, player, ...data: [number]) {},
    generic<T>(match: Match<State>, player: Player, data: T) {},
  },
});

export const InitModule = serve({
  handler,
  a: withMessages(moves),
  b: withTimers(timers),
  c: withData((to: number) => {}),
  d: withDefaults(definition),
  e: forwarded(definition),
});
