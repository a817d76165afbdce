// Declarations of Throng's built-in module. Do not edit: "throng script types" replaces this file.

declare module "throng" {
  /** A user who has a seat. It stays the same object through a reload or a new tab. */
  export interface Player {
    readonly id: string;
    readonly name: string;
    /** True while the player is disconnected, and may still return. */
    readonly away: boolean;
  }

  /** A running match, as its callbacks see it. */
  export interface Match<State, Events = Record<string, any>> {
    readonly id: string;
    state: State;
    /** By user id, in the order in which they joined. */
    readonly players: ReadonlyMap<string, Player>;
    /** How long the match has run. It does not count the time that a failover takes. */
    readonly seconds: number;
    readonly nk: nkruntime.Nakama;
    /** Sends a named message, by default to all players. A player can be given by user id. */
    send<Name extends keyof Events & string>(name: Name, data?: Events[Name], to?: Player | string | Iterable<Player | string>): void;
    /** Runs one of the timers later. */
    after(seconds: number, timer: string, data?: unknown): void;
    /** Cancels all pending runs of a timer. */
    cancel(timer: string): void;
    /** Admits no new players, or admits them again. Players who have a seat, even a reserved one, can still join. */
    lock(locked?: boolean): void;
    kick(player: Player | string): void;
    /** Sets the label by which the match can be listed. Anything but a string becomes JSON. */
    setLabel(label: unknown): void;
    /** Ends the match after this callback. Players get the result, as JSON unless it is a string. */
    end(result?: unknown): void;
  }

  export type Messages<State, Events = Record<string, any>> =
    Record<string, (match: Match<State, Events>, player: Player, data: any) => void>;

  /** A game's rules. Only `state` is required. */
  export interface Definition<State, Common, Own, Inputs, Events> {
    /** Returns the first state. The params come from nk.matchCreate, or are the first player's options. */
    state(params: Record<string, any>, nk: nkruntime.Nakama): State;
    /** The number of seats. The default is 1,000. */
    maxPlayers?: number;
    /** Ticks a second, from 1 to 60. The default is 20. */
    tickRate?: number;
    /** Decides on a new player. Return true, or else false or the reason. */
    accept?(match: Match<State, Events>, player: Player, options: Record<string, string>): boolean | string;
    /** Runs once for each player. If it throws, that player is removed. */
    join?(match: Match<State, Events>, player: Player, options: Record<string, string>): void;
    /** Runs once for each player who has left for good. */
    leave?(match: Match<State, Events>, player: Player): void;
    /** Runs in each tick, after the messages and timers. */
    tick?(match: Match<State, Events>, seconds: number): void;
    /** The messages that players can send. A client can send any data, whatever its type says. An error goes to the sender. */
    messages?: Inputs & Messages<State, Events>;
    /** The functions that match.after can run. */
    timers?: Record<string, (match: Match<State, Events>, data: any) => void>;
    /** Answers nk.matchSignal. */
    signal?(match: Match<State, Events>, data: string): string | void;
    /** Returns the parts that all players see. */
    share?(state: State): Common;
    /** Returns the parts that only one player sees. */
    shareWith?(state: State, player: Player): Own;
    /** Gives types to match.send and to the client's onMessage, as in `events: {} as { hit: { by: string } }`. */
    events?: Events;
    /** Updates a second. The default is the tick rate, or about 20 from a tick rate of 40. */
    shareRate?: number;
    /** Rounds shared numbers to 0 to 9 decimals, which makes patches smaller. */
    shareDecimals?: number;
    /** How often the state is saved, or false for never. The default is 1. */
    checkpointSeconds?: number | false;
  }

  /** A value as it arrives at a client. */
  export type Sent<T> =
    0 extends 1 & T ? any
    : T extends string | number | boolean | null | undefined ? T
    : T extends { toJSON(): infer Replacement } ? Sent<Replacement>
    : T extends Uint8Array ? string
    : T extends Float32Array | Float64Array ? number[]
    : T extends ReadonlyMap<any, infer Value> ? Record<string, Sent<Value>>
    : T extends ReadonlySet<infer Item> ? Sent<Item>[]
    : T extends readonly unknown[] ? { [Index in keyof T]: Sent<T[Index]> }
    : T extends object ? { [Key in keyof T as T[Key] extends Function ? never : Key]: Sent<T[Key]> }
    : T;

  /** An ordinary match handler. A client's play<typeof handler> takes its types from it. */
  export interface Handler<Shared, Inputs, Events> extends nkruntime.PartialMatchHandler<any> {
    /** It exists only as a type. */
    readonly types: {
      shared: Sent<Shared>;
      messages: { [Name in keyof Inputs]: Inputs[Name] extends (match: any, player: any, ...data: infer Data) => any ? Data : never };
      events: Sent<Events>;
    };
  }

  /** Turns a game's rules into a match handler, for serve or initializer.registerMatch. */
  export function defineMatch<State, Common extends object = {}, Own extends object = {}, Events = Record<string, any>,
    Inputs extends Messages<State, Events> = Messages<State, Events>>(
    definition: Definition<State, Common, Own, Inputs, Events>): Handler<Common & Own, Inputs, Events>;

  /** Returns an InitModule that lets players find and create these matches with play, and then calls `init`. */
  export function serve(matches: Record<string, nkruntime.PartialMatchHandler<any>>, init?: nkruntime.InitModule): nkruntime.InitModule;
}
