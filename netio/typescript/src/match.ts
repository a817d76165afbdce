import { Calls, OP_CALL, OP_RESUMED } from "./calls.ts";
import { Emitter, WAITING_MAX } from "./emitter.ts";
import { invalid, ThrongError, toError, unavailable } from "./errors.ts";
import { decodeNamed, encodeNamed, OP_NAMED, rejection, type Named } from "./named.ts";
import type { CallOptions } from "./operation.ts";
import { MATCH_SEND, type MatchDataEvent, type Push } from "./protocol.gen.ts";
import { compare, OP_BINARY, OP_JSON, Replica, type Collection, type EachCallbacks } from "./shared.ts";
import { Stream, type JoinOptions, type StreamEvents } from "./stream.ts";
import { Alarm, now } from "./time.ts";
import type { SmoothOptions } from "./timeline.ts";
import { checkNames, decoder, encoder, toJson, versionedId, type Int64, type Json } from "./values.ts";

/** The events of a match. */
export interface MatchEvents extends StreamEvents {
  /** Data arrives at most once, in order for each sender. Up to 1,024 messages wait for a listener. */
  data: [data: MatchDataEvent];
}

/** Options for joining a match. */
export interface MatchOptions extends JoinOptions {
  /** Passed to the handler of an authoritative match. */
  metadata?: Record<string, string>;
}

/** Options for Client.play. */
export interface PlayOptions extends JoinOptions {
  /**
   * Players who give the same code get the same match, which nobody else can join. Case, spaces and hyphens do not
   * count. An empty code is an error.
   */
  code?: string;
  /** If false, play fails with the reason "match.unknown_code" unless a match has the code. */
  create?: boolean;
  /** Creates a match with an unused code, which the match's `code` then has. */
  newCode?: boolean;
  /** Passed to the handler's `join`, and to its `state` if the match is created. */
  options?: Record<string, string>;
}

/** The match for Client.watch. A match that has a code requires it, also with the id. */
export type WatchTarget = { id: string; code?: string; module?: never } | { module: string; code: string; id?: never };

/** The arguments of each message that a player can send, after its name. */
export type MessageTypes = Record<string, unknown[]>;
export type AnyMessages = Record<string, [data?: unknown]>;
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- listeners declare their own parameter
export type AnyEvents = Record<string, any>;

/** The arguments of Match.call after the name, for a message with the arguments D. */
export type CallArguments<D extends unknown[]> = [] extends D
  ? [data?: D[0], options?: Pick<CallOptions, "signal">]
  : [data: D[0], options?: Pick<CallOptions, "signal">];

/** The match for the type of a handler from defineMatch. Any other type describes only the shared parts. */
export type MatchOf<H> = H extends {
  types: { shared: infer S; messages: infer M extends MessageTypes; events: infer E };
}
  ? Match<S, M, E, H extends { types: { answers: infer A } } ? A : AnyEvents>
  : Match<H>;

export const toBytes = (data: Uint8Array | Json): Uint8Array => {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (data instanceof ArrayBuffer) return new Uint8Array(data);
  return encoder.encode(typeof data === "string" ? data : toJson(data));
};

/** A stream whose members exchange game data. */
export class DataStream<E extends MatchEvents & Record<keyof E, unknown[]>> extends Stream<E> {
  private readonly byKey = new Emitter<Record<string, [MatchDataEvent]>>();
  private readonly heard = new Set<string>(); // the keys that have had a listener, or "*" for all
  /** @internal */
  protected early: MatchDataEvent[] = [];

  /** The id by which others join. */
  get id(): string {
    return this.stream.slice(this.stream.indexOf(":") + 1);
  }

  /**
   * Sends bytes, text or an object as JSON to the other members, or to the listed sessions. An empty list or an
   * explicit undefined reaches nobody. In an authoritative match, it goes to the handler. Old game data is useless, so
   * none is queued or resent: the result is false if the data was dropped because the client is offline, the connection
   * is congested or the server has throttled it.
   */
  send(opCode: Int64, data: Uint8Array | Json = "", to?: readonly string[]): boolean {
    if (arguments.length > 2) to ??= []; // a failed lookup gives undefined
    // In the protocol, an empty list means everyone.
    if (to?.length === 0 && matchType(this.id) !== "authoritative") return this.present;
    const listed = to?.length === 0 ? undefined : to;
    const request = { stream: this.stream, opCode, data: toBytes(data), to: listed, reliable: true };
    return this.present && this.session.connection.requests.post(MATCH_SEND, request);
  }

  /** Adds a listener for JSON data with one op code. Data that is not JSON goes to the client's "error" event. */
  onJson<T>(opCode: Int64, listener: (value: T, data: MatchDataEvent) => void): () => void {
    return this.onKey(String(opCode), (data) => {
      let value: T;
      try {
        value = JSON.parse(decoder.decode(data.data) || "null") as T;
      } catch {
        return this.session.error(invalid(`${data.sender ?? "the server"} sent op code ${opCode} without valid JSON`));
      }
      listener(value, data);
    });
  }

  /** @internal */
  protected onKey(key: string, listener: (data: MatchDataEvent) => void): () => void {
    queueMicrotask(() => this.release());
    return this.byKey.on(key, listener);
  }

  /**
   * Returns the key that selects the listeners for some data.
   * @internal
   */
  protected keyOf(data: MatchDataEvent): string {
    return String(data.opCode);
  }

  /** Delivers the early messages that have a listener now. */
  private release(): void {
    for (const key of this.byKey.names) this.heard.add(key);
    if (this.hasListener("data")) this.heard.add("*");
    for (const data of this.early.splice(0)) this.dispatch(data);
  }

  private dispatch(data: MatchDataEvent): void {
    const key = this.keyOf(data);
    if (this.heard.has("*") || this.heard.has(key)) {
      (this as Stream<MatchEvents>).emit("data", data);
      this.byKey.emit(key, data);
    } else if (this.early.push(data) > WAITING_MAX) {
      // Frequent messages make room, so that they do not displace one that is sent only once.
      const oldest = this.early.findIndex((other) => this.keyOf(other) === key);
      this.early.splice(oldest < WAITING_MAX ? oldest : 0, 1);
    }
  }

  /** @internal */
  protected override listened(name: keyof E): void {
    if (name === "data") this.release();
    else super.listened(name);
  }

  /** @internal */
  override receive(push: Push): void {
    if (push.name === "match.data") this.dispatch(push.body);
    else super.receive(push);
  }
}

/** Returns a match's type, which the server marks in the ids that it assigns. */
export function matchType(id: string): "relayed" | "authoritative" | "turn-based" {
  const mark = id.slice(14, 23);
  return mark === "8a7c-b001" ? "authoritative" : mark === "8a7c-b002" ? "turn-based" : "relayed";
}

/** The UUID namespace in which the server derives the ids of the matches that Nakama's clients name. */
const MATCH_NAMES = [0x52, 0x1b, 0xe7, 0x36, 0x0d, 0x8c, 0x4c, 0x41, 0x9a, 0x7e, 0x14, 0x5f, 0x83, 0xc2, 0x6b, 0xd0];

export async function namedMatchId(name: string): Promise<string> {
  if (!crypto.subtle) throw invalid("a match with a name needs a page that is served over HTTPS");
  const hash = await crypto.subtle.digest("SHA-1", new Uint8Array([...MATCH_NAMES, ...encoder.encode(name)]));
  return versionedId(new Uint8Array(hash), 5);
}

/** The events of a match whose shared parts have the type S. */
export interface SharedEvents<S> extends MatchEvents {
  /** A tick has changed the parts. A new listener first gets the current ones, with an empty `before`. */
  shared: [now: Readonly<S>, before: Partial<Readonly<S>>];
}

const FIRST_FRAME_WITHIN = 30_000;
const isFrame = ({ opCode }: MatchDataEvent): boolean => opCode === OP_JSON || opCode === OP_BINARY;

/**
 * A relayed or authoritative match. S has a member for each shared part, M for each named message that a player sends,
 * E for each that the server sends, and A for the answer to each call.
 */
export class Match<S = object, M extends MessageTypes = AnyMessages, E = AnyEvents, A = AnyEvents> extends DataStream<
  SharedEvents<S>
> {
  /** An authoritative match's label when this player joined. */
  label = "";
  /** The code with which others join, in upper case. It is empty unless `play` or `watch` has used a code. */
  code = "";
  /** @internal */
  readonly realTime = true;

  /** @internal */
  opening?: Promise<this>;
  /**
   * The match was joined through play, so the server may move a player who waits alone.
   * @internal
   */
  movable?: true;
  /**
   * Set for a spectator, who needs the code again whenever its session has to enter the match.
   * @internal
   */
  watching?: { code?: string };

  private readonly named = new WeakMap<MatchDataEvent, Named>();
  private shares = false;
  private readonly replica = new Replica<S>((data) => this.shares && super.send(OP_BINARY, data));
  private readonly arrived = new Alarm();
  private readonly calls = new Calls(this.session.connection.requests, (data) => this.send(OP_CALL, data));

  /** The parts that the match shares with this player. They are frozen, and a change replaces only its own branch. */
  get shared(): Readonly<S> {
    return this.replica.state;
  }

  /** True if the match comes from Client.watch. `send`, `call` and `setStatus` then fail with FAILED_PRECONDITION. */
  get isSpectator(): boolean {
    return this.watching !== undefined;
  }

  /** The milliseconds that a recent ping took. */
  get roundTrip(): number {
    return this.session.connection.roundTrip;
  }

  /** Returns the server's clock, in milliseconds since 1970. The match must share state. */
  time(): number {
    if (!this.replica.copy) throw new ThrongError("FAILED_PRECONDITION", "the match shares no state");
    return this.replica.timeline.arriving(now()) + this.roundTrip / 2;
  }

  /**
   * Sends a named message to the handler, or else data with an op code. Old game data is useless, so none is queued or
   * resent: the result is false if it was dropped. If the handler rejects a message, the client reports an "error".
   */
  override send<K extends keyof M & string>(name: K, ...data: M[K]): boolean;
  override send(opCode: Int64, data?: Uint8Array | Json, to?: readonly string[]): boolean;
  override send(kind: string | Int64, ...[data, ...recipients]: unknown[]): boolean {
    this.checkPlayer("send");
    if (typeof kind === "string") return super.send(OP_NAMED, encodeNamed(kind, data));
    return super.send(kind, data as Json, ...(recipients as [string[]?]));
  }

  /**
   * Sends a named message to a handler from defineMatch, and returns the result of the message's function. `shared`
   * then shows the call's effect. Calls apply once and in order, also across reconnects and failovers, and wait while
   * the client is offline.
   *
   * If the handler rejects the call, the error is INVALID_ARGUMENT with the handler's text. The call also fails after
   * the client's `timeout` and when the match closes, with `outcomeUnknown` if it was sent.
   */
  call<K extends keyof M & string>(name: K, ...rest: CallArguments<M[K]>): Promise<A[K & keyof A]>;
  async call(name: string, ...[data, options]: unknown[]): Promise<unknown> {
    this.checkOpen();
    this.checkPlayer("make calls");
    if (options !== undefined) checkNames(options, "signal");
    return this.calls.add(name, encodeNamed(name, data), (options as CallOptions | undefined)?.signal);
  }

  override async setStatus(status: string, options?: CallOptions): Promise<void> {
    this.checkPlayer("set a status");
    await super.setStatus(status, options);
  }

  private checkPlayer(action: string): void {
    if (this.watching) throw new ThrongError("FAILED_PRECONDITION", `a spectator cannot ${action}`);
  }

  /** Adds a listener for the handler's messages with one name. Up to 1,024 messages wait for their listeners. */
  onMessage<K extends keyof E & string>(name: K, listener: (data: E[K]) => void): () => void {
    return this.onKey(`name ${name}`, (data) => listener(this.named.get(data)!.data as E[K]));
  }

  /** Reports the items of a collection, starting with those it has now. Returns a function that stops this. */
  each<T>(select: (shared: Readonly<S>) => Collection<T>, callbacks: EachCallbacks<T>): () => void {
    if (!(["add", "change", "remove"] as const).some((name) => !!callbacks?.[name]))
      throw invalid("each needs an object with add, change or remove");
    let items: Collection<T>;
    const update = (): void => compare(items, (items = select(this.shared)), callbacks);
    update();
    return super.on("shared", update);
  }

  /** Returns a number for drawing, as it was two updates ago, or more with jitter. Call it for each drawn frame. */
  smooth<N extends number | undefined>(select: (shared: Readonly<S>) => N, options: SmoothOptions = {}): N | number {
    const latest = select(this.shared);
    return typeof latest === "number" ? (this.replica.timeline.blend(select, options, now()) ?? latest) : latest;
  }

  override on<K extends keyof SharedEvents<S>>(name: K, listener: (...args: SharedEvents<S>[K]) => void): () => void {
    const remove = super.on(name, listener);
    let first = name === "shared" && this.shares ? (listener as (...args: unknown[]) => void) : undefined;
    queueMicrotask(() => first?.(this.shared, {}));
    return () => {
      first = undefined;
      remove();
    };
  }

  /** @internal */
  override open(): Promise<this> {
    return (this.opening = super.open());
  }

  /** @internal */
  protected override keyOf(data: MatchDataEvent): string {
    const message = this.named.get(data);
    return message ? `name ${message.name}` : super.keyOf(data);
  }

  /** @internal */
  override receive(push: Push): void {
    if (push.name === "match.data" && push.body.opCode === OP_NAMED && !push.body.sender) {
      const message = decodeNamed(push.body.data);
      if (message?.error !== undefined) return this.session.error(rejection(message));
      if (message) this.named.set(push.body, message);
    }
    if (push.name === "match.data" && push.body.opCode === OP_RESUMED) this.calls.resend();
    super.receive(push);
  }

  /** @internal */
  protected override entered(): void {
    super.entered();
    if (this.opened) this.calls.resend();
  }

  /** @internal */
  override missed(): void {
    super.missed();
    this.calls.resend();
  }

  /** @internal */
  protected override async enter(): Promise<void> {
    if (matchType(this.id) !== "authoritative") return void (await super.enter());
    const { metadata } = this.options as MatchOptions;
    const { match } = this.session.internal;
    const reply = await (this.watching
      ? match.watch({ id: this.id, code: this.watching.code, paced: true }, this.own)
      : match.join({ id: this.id, metadata, paced: true, movable: this.movable }, this.own));
    this.label = reply.label;
    if (this.watching) this.code = reply.code;
    this.shares = reply.shares;
    this.replica.paced = reply.paced;
    this.replica.renew(now());
    this.calls.joined(reply);
    this.early = this.early.filter((data) => !this.take(data)); // they can arrive before the reply
  }

  /** @internal */
  protected override async refresh(): Promise<void> {
    this.tick();
    await super.refresh();
    for (let until = now() + FIRST_FRAME_WITHIN; this.shares && !this.replica.copy; await this.arrived.wait(250)) {
      if (this.replica.isCurrent(now())) until = now() + FIRST_FRAME_WITHIN; // a download is in progress
      if (this.present && now() <= until) continue;
      throw unavailable("the match has not sent its state", { outcomeUnknown: true }); // its join may have run
    }
  }

  /** @internal */
  take(data: MatchDataEvent): boolean {
    return this.takeFrame(data) || this.calls.take(data);
  }

  private takeFrame(data: MatchDataEvent): boolean {
    if (!this.shares || !isFrame(data)) return false;
    const before = this.shared;
    const { copy } = this.replica;
    try {
      if (data.opCode === OP_JSON) this.replica.renew(now());
      else if (this.replica.receive(data.data, now())) this.session.repaired?.();
    } catch (error) {
      this.session.error(toError(error));
    }
    this.arrived.ring();
    this.calls.noteFrame(this.replica.copy !== copy);
    if (this.shared !== before) this.emit("shared", this.shared, before);
    return true;
  }

  /** @internal */
  tick(): void {
    this.replica.check(now());
    this.calls.flush();
    if (this.shares) this.session.connection.measure();
  }

  /** @internal */
  override end(reason: ThrongError, requested = false): void {
    if (this.opened && !this.closed && !requested) this.session.removed?.(reason);
    this.calls.end(reason);
    super.end(reason, requested);
  }
}
