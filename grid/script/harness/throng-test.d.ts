// Declarations for "throng script test". Do not edit: "throng script types" replaces this file.

declare module "throng/test" {
  /** Text, bytes, or an object that is sent as JSON. */
  export type Payload = string | ArrayBuffer | object;

  /** A broadcast that a player has received. `sender` is a user id, if the match named a sender. */
  export interface Message<Data = string> { opCode: number; data: Data; sender?: string }

  /** A named message that a player has received, or the rejection of one that the player has sent. */
  export interface NamedMessage { name: string; data?: any; error?: string }

  /** The functions of a test. A `player` is a user id, and a `match` is a match id. */
  export interface Test {
    /** The server API, to prepare and inspect data. */
    readonly nk: nkruntime.Nakama;

    /** Adds a case, which gets an empty server. Code outside the cases runs before each one. */
    case(name: string, run: () => unknown): void;
    /** Fails unless both values have the same JSON. The order of keys does not matter. */
    equal(got: unknown, want: unknown): void;
    /** Fails unless the value is truthy. */
    ok(value: unknown, message?: string): asserts value;
    /** Fails unless the function throws, and returns what it threw. */
    throws(run: () => unknown): { message: string; code?: number };

    /** Creates an account if needed, and returns its user id. Login hooks do not run. */
    player(username: string): string;
    /** Ends the player's session, which leaves its matches and cancels its tickets. */
    disconnect(player: string): void;
    /** Calls an RPC as a player, or as the backend. Throws the RPC's error. */
    rpc(name: string, payload?: Payload, player?: string): string;
    /** Calls a before hook with exactly this request, and returns the hook's result. */
    before<Request extends object>(name: string, request: Request, player?: string): Request | null;
    /** Calls an after hook. */
    after(name: string, reply: object | null, request: object | null, player?: string): void;
    /** Moves the clock, and runs resets, timeouts and jobs on the way. Matches do not tick. */
    advance(seconds: number): void;
    /** Sets the response to HTTP requests whose URL starts with `url`. */
    respond(url: string, code: number, body?: Payload): void;
    /** Returns a valid receipt for a product. With a duration in seconds, it is a subscription. */
    receipt(store: "apple" | "google" | "huawei" | "facebook_instant" | "samsung", product: string, seconds?: number): string;
    /** Sends the store's notification about a receipt, and runs the registered callback. */
    notify(receipt: string, type: "SUBSCRIBED" | "RENEWED" | "EXPIRED" | "CANCELLED" | "REFUNDED" | "UPDATED" | "REFUND_REVERSED" | "PARTIALLY_REFUNDED"): void;

    /** Adds a matchmaker ticket, by default for any two players, and returns its id. */
    queue(player: string, query?: string, min?: number, max?: number,
      properties?: { [name: string]: string | number }, multiple?: number): string;
    /** Runs the matchmaker, and returns the player's new match, or null. */
    matched(player: string): { matchId: string; players: string[]; ticket: string } | null;

    /** Finds or creates a match as a client's play does, joins it, and returns its id. */
    play(name: string, player: string,
      how?: { code?: string; create?: boolean; newCode?: boolean; options?: { [name: string]: string } }): string;
    /** Joins an authoritative match. Throws the reason if the match rejects the player. */
    join(match: string, player: string, metadata?: { [name: string]: string }): void;
    /** Leaves a match. */
    leave(match: string, player: string): void;
    /** Cuts the player's connection. The session waits for back or disconnect. */
    away(player: string): void;
    /** Reconnects a player who is away. */
    back(player: string): void;
    /** Queues a player's message for the next tick. */
    send(match: string, player: string, name: string, data?: unknown): void;
    send(match: string, player: string, opCode: number, data?: Payload): void;
    /** Makes a player's call, runs one tick, and returns the answer. It throws if the call fails. */
    call(match: string, player: string, name: string, data?: unknown): any;
    /** Runs one tick, or `count` ticks, and moves the clock accordingly. Stops if the match ends. */
    tick(match: string, count?: number): void;
    /** Signals a match, and returns its answer. */
    signal(match: string, data?: string): string;
    /** Returns the broadcasts that the player has received since the last call. */
    messages<M = Message & Partial<Omit<NamedMessage, "data">>>(match: string, player: string): M[];
    messages(match: string, player: string, binary: true): Message<ArrayBuffer>[];
    /** Describes a match, even after its end. `tick` is the number of ticks so far. */
    match(match: string):
      { ended: boolean; label: string; players: string[]; tick: number; code?: string; result?: string };
    /** Returns a JSON copy of a running match's state. */
    state<State = any>(match: string): State;
    /** Returns the parts that matchShare gave to a player in the latest tick, also if the match has ended. */
    shared<Shared = any>(match: string, player: string): Shared;
  }

  const test: Test;
  export default test;
}
