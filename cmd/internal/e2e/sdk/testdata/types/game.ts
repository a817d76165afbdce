// Is only compiled. A line after "@ts-expect-error" is a mistake that the types must catch, and all others are correct.
import { connect, type Match as ClientMatch, type MatchDataEvent, type MatchOf } from "@thronggrid/client";
import { defineMatch, type Match, type Messages, type Player } from "throng";

type Json = string | number | null | Json[] | { [key: string]: Json };
type State = { winner: string | null; best: { name: string | null }; seen: Set<string> };
type Events = { hit: { by: string }; ping: void; pong: null; empty: {}; note?: string; winner: string | null };
enum Timer { Ring = "ring" }
const state = (): State => ({ winner: null, best: { name: null }, seen: new Set() });

// Helpers need not name the timers or the events.
const anyEvents = (match: Match<State>) => (match.after(1, "ring"), match.send("any"), match.send("any", 1, "id"));
const ownEvents = (match: Match<State, Events>) => match.send("hit", { by: "a" });
const later = <Name extends string>(match: Match<State, Events>, name: Name) => match.after(1, name);
const forward = <E, Name extends keyof E & string>(match: Match<State, E>, name: Name, data: E[Name]) => match.send(name, data);

const game = defineMatch({
  state,
  events: {} as Events,
  join(match, player, options) {
    anyEvents(match);
    ownEvents(match);
    later(match, "ring");
    match.after(1, "ring");
    match.after(1, player.away ? "ring" : "round1", 5);
    match.after(1, options.timer);
    match.after(1, `round${match.players.size}`);
    match.after(1, Timer.Ring);
    match.cancel("round1");
    // @ts-expect-error
    match.after(1, "rnig");
    // @ts-expect-error
    match.cancel("rnig");

    match.send("hit", { by: "a" });
    match.send("hit", { by: "a" }, player);
    match.send("hit", { by: "a" }, [player.id, player]);
    match.send("hit", { by: "a" }, match.players.values());
    for (const name of ["ping", "pong", "empty", "note", "winner"] as const) match.send(name);
    match.send("ping", undefined, player);
    match.send("pong", null, player);
    // @ts-expect-error
    match.send("hit");
    // @ts-expect-error
    match.send("hit", { by: 1 });
    // @ts-expect-error
    match.send("hit", { by: "a", extra: 1 });
    // @ts-expect-error
    match.send("pnig");
  },
  away: (match, player) => match.after(10, "ring", player.id),
  back: (match, player) => match.send("note", match.code, player),
  restore(match) {
    match.state.seen ??= new Set();
  },
  messages: {
    // @ts-expect-error
    none: (match) => match.after(1, "rnig"),
    untyped: (match, player, data) => match.after(data.seconds, "ring"),
    unknown(match, player, data: unknown) {},
    optional(match, player, data?: { at: [x: number, y?: number]; tags: readonly string[] }) {},
    json(match, player, data: Json) {},
    iterable(match, player, data: Iterable<string> | Set<string>) {},
  },
  timers: {
    ring: (match) => match.after(1, "round1"),
    // @ts-expect-error
    round1: (match, round: number) => match.after(round, "rnig"),
  },
  share: (state) => state,
});

defineMatch({
  state,
  messages: {
    // @ts-expect-error
    pick(match, player, cards: Set<string>) {},
  },
});
defineMatch({
  state,
  messages: {
    // @ts-expect-error
    plan(match, player, plan: { steps: { at: Date }[] }) {},
  },
});
defineMatch({
  state,
  messages: {
    // @ts-expect-error
    bid(match: Match<State>, player: Player, bids: Map<string, number>) {},
  },
});

// Tables and type arguments may be given separately.
const messages: Messages<State> = { step: (match) => match.after(1, "ring") };
const timers = { ring: (match: Match<State>) => match.send("rang") };
defineMatch({ state, messages, timers, tick: (match) => match.after(1, "ring") });
defineMatch<State>({ state, messages: { step: (match) => match.after(1, "ring") }, timers: { ring() {} } });

type Cards = { shared: {}; messages: { hit: []; bet: [chips: number] }; events: {} };

export async function call(match: MatchOf<{ types: Cards & { answers: { hit: { rank: number }; bet: undefined } } }>) {
  const rank: number = (await match.call("hit")).rank;
  // @ts-expect-error
  (await match.call("hit")).suit;
  // @ts-expect-error
  (await match.call("bet", rank)).rank;

  // Without types for the answers, they are any.
  const earlier: ClientMatch<{}, Cards["messages"], {}> = match;
  const untyped: MatchOf<{ types: Cards }> = earlier;
  const plain: ClientMatch = await (await connect("", { device: "" })).play("cards");
  return [(await untyped.call("hit")).suit, (await plain.call("any", 1)).suit, await plain.call("any")];
}

export async function play(): Promise<unknown[]> {
  const client = await connect("ws://127.0.0.1:7400", { device: "a-device" });
  const match = await client.play<typeof game>("game");
  match.send("none");
  match.send("optional", { at: [1], tags: [] });
  // @ts-expect-error
  match.send("optional", 1);
  // @ts-expect-error
  client.noSuchMethod();
  // @ts-expect-error
  match.on("data", (event: MatchDataEvent) => event.noSuchField);

  await match.call("none");
  await match.call("none", undefined, { signal: AbortSignal.timeout(1) });
  await match.call("optional", { at: [1], tags: [] });
  // @ts-expect-error
  await match.call("optional", 1);
  // @ts-expect-error
  await match.call("json");
  // @ts-expect-error
  await match.call("nnoe");

  match.onMessage("hit", ({ by }) => by.length);
  // @ts-expect-error
  match.onMessage("winner", (winner) => winner === null || winner.length);
  const winner: string | undefined = match.shared.winner;
  const best: string | null = match.shared.best.name;
  const seen: readonly string[] = match.shared.seen;
  return [winner, best, seen];
}
