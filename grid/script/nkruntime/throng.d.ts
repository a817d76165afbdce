// Declarations of Throng's built-in module. Do not edit: "throng script types" replaces this file.

declare module "throng" {
  /** A user who has a seat. It stays the same object through a reload or a new tab. */
  export interface Player {
    readonly id: string;
    readonly name: string;
    /** True while the player is disconnected, and may still return. */
    readonly away: boolean;
    /** The id of the party that the player was in on joining, if any. */
    readonly party?: string;
  }

  /** A player, a user id, or a list of them. */
  export type Recipients = Player | string | Iterable<Player | string>;

  /** The names of the events that need no data. */
  type WithoutData<Events> = string & keyof {
    [Name in keyof Events as
      undefined extends Events[Name] ? Name
      : null extends Events[Name] ? Name
      : Events[Name] extends Record<string, never> ? Name
      : never]: true;
  };

  /**
   * Accepts no value if Proof is never, and otherwise any. Unlike an ordinary condition, it also accepts any value while Proof
   * depends on a type parameter, so generic functions compile.
   */
  type Provided<Proof> = Proof extends unknown ? unknown : unknown;

  /** The names that may be one of the timers. A computed name is checked only when the match runs. */
  type PossibleTimers<Name extends string, Timers extends string> =
    Name extends unknown
      ? {} extends Record<Name, true> ? Name
        : `${Name}` extends `${Timers}` ? Name // an enum's member counts as its text
        : never
      : never;

  type TimerName<Name extends string, Timers extends string> = Timers | (Name & Provided<PossibleTimers<Name, Timers>>);

  /** A running match, as its callbacks see it. */
  export interface Match<State, Events = Record<string, any>, Timers extends string = string> {
    readonly id: string;
    /** The code that players give to find the match, in upper case, or "". */
    readonly code: string;
    state: State;
    /** By user id, in the order in which they joined. */
    readonly players: ReadonlyMap<string, Player>;
    /** How long the match has run. It does not count the time that a failover takes. */
    readonly seconds: number;
    readonly nk: nkruntime.Nakama;
    /** Sends a named message. It goes to all players only if `to` is left out, and to nobody if `to` is undefined. */
    send<Name extends keyof Events & string>(name: Name, data: Events[Name] | undefined, to?: Recipients): void;
    /** Sends a named message that needs no data. */
    send<Name extends keyof Events & string>(
      name: Name & Provided<Extract<Name, WithoutData<Events>>>, data?: Events[Name], to?: Recipients): void;
    /** Runs one of the timers later. */
    after<Name extends string>(seconds: number, timer: TimerName<Name, Timers>, data?: unknown): void;
    /** Cancels all pending runs of a timer. */
    cancel<Name extends string>(timer: TimerName<Name, Timers>): void;
    /** Runs one of the tasks once, outside the tick, as soon as the current state has been saved. The data becomes JSON. */
    task(name: string, data?: unknown): void;
    /** Admits no new players, or admits them again. Players who have a seat, even a reserved one, can still join. */
    lock(locked?: boolean): void;
    kick(player: Player | string): void;
    /** Sets the label by which the match can be listed. Anything but a string becomes JSON. */
    setLabel(label: unknown): void;
    /** Ends the match after this callback. Players get the result, as JSON unless it is a string. */
    end(result?: unknown): void;
  }

  export type Messages<State, Events = Record<string, any>, Timers extends string = string> =
    Record<string, (match: Match<State, Events, Timers>, player: Player, data: any) => void>;

  /** A client's value as it arrives at the server. Tuples counts the enclosing tuples, to stop in a recursive one. */
  type Received<T, Tuples extends 0[] = []> =
    0 extends 1 & T ? any
    : Tuples["length"] extends 4 ? T
    : T extends string | number | boolean | null | undefined | Function ? T
    : T extends Date ? string
    : T extends ArrayBuffer | ArrayBufferView ? number[]
    : T extends ReadonlyMap<any, infer Value> ? Record<string, Received<Value>>
    : T extends ReadonlySet<infer Item> ? Received<Item>[]
    : T extends readonly (infer Item)[]
      ? (Item[] extends T ? Received<Item>[] : { [Index in keyof T]: Received<T[Index], [...Tuples, 0]> })
    // No copy can have the type of a class with private members, so such a class is not checked.
    : T extends object ? (Pick<T, keyof T> extends T ? { [Key in keyof T]: Received<T[Key]> } : T)
    : T;

  /** Is never for a message's function whose data cannot arrive with the type that it declares. */
  type Receivable<Callback> =
    Callback extends (match: any, player: any, data: infer Data) => any ? ([Received<Data>] extends [Data] ? true : never) : true;

  type CheckedMessages<Inputs> = {
    [Name in keyof Inputs]:
      Provided<Receivable<Inputs[Name]>> | "The data arrives as JSON: a Set as an array, a Map as an object, and a Date as text.";
  };

  /**
   * Why a match has ended: by match.end, without players, with an error, by an operator, or because the game has closed or
   * its node has stopped.
   */
  export type EndReason = "finished" | "empty" | "failed" | "stopped" | "terminated";

  /** A game's rules. Only `state` is required. */
  export interface Definition<State, Common, Own, Inputs, Events, Timers extends string = string> {
    /** Returns the first state. The params come from nk.matchCreate, or are the first player's options. */
    state(params: Record<string, any>, nk: nkruntime.Nakama): State;
    /** Runs when a saved match resumes, before any other callback. It can convert the state of an earlier version. */
    restore?(match: Match<State, Events, Timers>): void;
    /** The number of seats. The default is 1,000. */
    maxPlayers?: number;
    /** The options in which the players of a public match agree, such as its mode or map. Each player must give them. */
    matchBy?: readonly string[];
    /** How many sessions may watch. They get the result of share, and the messages for everyone. The default is 0. */
    maxSpectators?: number;
    /** How long the match stays open without players. The default is 0. Unless it is set to 0, a code waits 600 seconds for its second player. */
    emptySeconds?: number;
    /** Lets a running match continue under each new version, through restore. If that throws, it keeps its code. */
    onDeploy?: "restore";
    /** Ticks a second, from 1 to 60. The default is 20. */
    tickRate?: number;
    /** Decides on a new player. Return true, or else false or the reason. */
    accept?(match: Match<State, Events, Timers>, player: Player, options: Record<string, string>): boolean | string;
    /** Runs once for each player. If it throws, that player is removed. */
    join?(match: Match<State, Events, Timers>, player: Player, options: Record<string, string>): void;
    /** Runs once for each player who has left for good. */
    leave?(match: Match<State, Events, Timers>, player: Player): void;
    /** Runs when a player has lost the connection, and may still return. */
    away?(match: Match<State, Events, Timers>, player: Player): void;
    /** Runs when a player who was away has returned. */
    back?(match: Match<State, Events, Timers>, player: Player): void;
    /**
     * Runs after every ending, and again if it throws or its node fails. Its writes apply once, so pay prizes and return
     * stakes here. It may be async.
     */
    ended?(match: Match<State, Events, Timers>, reason: EndReason): unknown;
    /** Runs in each tick, after the messages and timers. Without it, the match runs no code between events. */
    tick?(match: Match<State, Events, Timers>, seconds: number): void;
    /** The messages that players can send. A client can send any data, whatever its type says. An error goes to the sender, and a result answers its call. */
    messages?: Inputs & Messages<State, Events, Timers> & CheckedMessages<Inputs>;
    /** The functions that match.after can run. */
    timers?: Record<string, (match: Match<State, Events, Timers>, data: any) => void> & { [Name in Timers]?: unknown };
    /** The functions that match.task can run. Their writes apply once, and they run again if they throw. They may be async. */
    tasks?: Record<string, (nk: nkruntime.Nakama, data: any) => unknown>;
    /** Answers nk.matchSignal. */
    signal?(match: Match<State, Events, Timers>, data: string): string | void;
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
    /** Saves the state before players see its effects, and undoes a move that throws before it has written. */
    durable?: boolean;
    /** How often the state is saved, or false for never. The default is 1. */
    checkpointSeconds?: number | false;
  }

  /** A value as it arrives at a client. Types cannot tell a class's getters from its fields, but getters are not sent. */
  export type Sent<T> =
    0 extends 1 & T ? any
    : T extends string | number | boolean | null | undefined ? T
    : T extends { toJSON(): infer Replacement } ? Sent<Replacement>
    : T extends Uint8Array ? string
    : T extends Float32Array | Float64Array ? number[]
    : T extends ReadonlyMap<any, infer Value> ? Record<string, Sent<Value>>
    : T extends ReadonlySet<infer Item> ? Sent<Item>[]
    : T extends readonly (infer Item)[] ? (Item[] extends T ? Sent<Item>[] : { [Index in keyof T]: Sent<T[Index]> })
    : T extends object ? { [Key in keyof T as T[Key] extends Function ? never : Key]: Sent<T[Key]> }
    : T;

  /** A part, an event's data or an answer that is null arrives as undefined. */
  type NullAsUndefined<T> = 0 extends 1 & T ? any : T extends null ? undefined : T;
  type SentMembers<T> = { [Name in keyof T]: NullAsUndefined<T[Name]> };

  /** The result of a message's function, as it arrives at a client. */
  type Answer<Result> = 0 extends 1 & Result ? any : Result extends void ? undefined : NullAsUndefined<Sent<Result>>;

  /** An ordinary match handler. A client's play<typeof handler> takes its types from it. */
  export interface Handler<Shared, Inputs, Events> extends nkruntime.PartialMatchHandler<any> {
    /** It exists only as a type. */
    readonly types: {
      shared: SentMembers<Sent<Shared>>;
      messages: { [Name in keyof Inputs]: Inputs[Name] extends (match: any, player: any, ...data: infer Data) => any ? Data : never };
      events: SentMembers<Sent<Events>>;
      /** What match.call returns for each message. A table that is declared as Messages has no known results. */
      answers: {
        [Name in keyof Inputs]: string extends Name ? any
          : Inputs[Name] extends (...args: any) => infer Result ? Answer<Awaited<Result>>
          : never;
      };
    };
  }

  /** Turns a game's rules into a match handler, for serve or initializer.registerMatch. */
  export function defineMatch<State, Common extends object = {}, Own extends object = {}, Events = Record<string, any>,
    Inputs extends Messages<State, Events, Timers> = Messages<State, Events>, Timers extends string = string>(
    definition: Definition<State, Common, Own, Inputs, Events, Timers>): Handler<Common & Own, Inputs, Events>;

  /** Returns an InitModule that lets players find and create these matches with play, and then calls `init`. */
  export function serve(matches: Record<string, nkruntime.PartialMatchHandler<any>>, init?: nkruntime.InitModule): nkruntime.InitModule;
}
