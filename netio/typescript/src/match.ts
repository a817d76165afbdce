import { Emitter, WAITING_MAX } from "./emitter.ts";
import { invalid } from "./errors.ts";
import type { CallOptions } from "./operation.ts";
import { MATCH_SEND, type MatchDataEvent, type Push, type TurnView } from "./protocol.gen.ts";
import { Stream, type JoinOptions, type StreamEvents } from "./stream.ts";
import { decoder, encoder, toJson, versionedId, type Int64, type Json } from "./values.ts";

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

const toBytes = (data: Uint8Array | Json): Uint8Array => {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (data instanceof ArrayBuffer) return new Uint8Array(data);
  return encoder.encode(typeof data === "string" ? data : toJson(data));
};

/** A stream whose members exchange game data. */
export class DataStream<E extends MatchEvents & Record<keyof E, unknown[]>> extends Stream<E> {
  private readonly byOpCode = new Emitter<Record<string, [MatchDataEvent]>>();
  private readonly heard = new Set<string>(); // the op codes that have had a listener, or "*" for all
  private readonly early: MatchDataEvent[] = [];

  /** The id by which others join. */
  get id(): string {
    return this.stream.slice(this.stream.indexOf(":") + 1);
  }

  /**
   * Sends bytes, text or an object as JSON to the other members, or to the listed sessions. In an authoritative match,
   * it goes to the handler. Old game data is useless, so none is queued or resent: the result is false if the data was
   * dropped because the client is offline, the connection is congested or the server has throttled it.
   */
  send(opCode: Int64, data: Uint8Array | Json = "", to?: readonly string[]): boolean {
    const request = { stream: this.stream, opCode, data: toBytes(data), to, reliable: true };
    return this.present && this.session.connection.requests.post(MATCH_SEND, request);
  }

  /** Adds a listener for JSON data with one op code. Data that is not JSON goes to the client's "error" event. */
  onJson<T>(opCode: Int64, listener: (value: T, data: MatchDataEvent) => void): () => void {
    queueMicrotask(() => this.release());
    return this.byOpCode.on(String(opCode), (data) => {
      let value: T;
      try {
        value = JSON.parse(decoder.decode(data.data) || "null") as T;
      } catch {
        return this.session.error(invalid(`${data.sender ?? "the server"} sent op code ${opCode} without valid JSON`));
      }
      listener(value, data);
    });
  }

  /** Delivers the early messages that have a listener now. */
  private release(): void {
    for (const key of this.byOpCode.names) this.heard.add(key);
    if (this.hasListener("data")) this.heard.add("*");
    for (const data of this.early.splice(0)) this.dispatch(data);
  }

  private dispatch(data: MatchDataEvent): void {
    const key = String(data.opCode);
    if (this.heard.has("*") || this.heard.has(key)) {
      (this as Stream<MatchEvents>).emit("data", data);
      this.byOpCode.emit(key, data);
    } else if (this.early.push(data) > WAITING_MAX) {
      // Frequent messages make room, so that they do not displace one that is sent only once.
      const oldest = this.early.findIndex(({ opCode }) => opCode === data.opCode);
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

/** A relayed or authoritative match. */
export class Match extends DataStream<MatchEvents> {
  /** An authoritative match's label when this player joined. */
  label = "";
  /** @internal */
  readonly realTime = true;

  /** @internal */
  protected override async enter(): Promise<void> {
    if (matchType(this.id) !== "authoritative") return void (await super.enter());
    const request = { id: this.id, metadata: (this.options as MatchOptions).metadata };
    this.label = (await this.session.internal.match.join(request, this.own)).label;
  }
}

/** The events of a turn-based match. */
export interface TurnEvents extends StreamEvents {
  /** The match has reached a later turn. Turns that passed while the client was offline are skipped. */
  turn: [view: TurnView];
}

/** A turn-based match. Its members are the players who are watching it now. Leaving does not resign. */
export class TurnMatch extends Stream<TurnEvents> {
  private latest?: TurnView;

  get id(): string {
    return this.view.match;
  }

  /** This player's latest view of the match. */
  get view(): TurnView {
    return this.latest!;
  }

  /** Makes a move in the current turn. It is applied once, even if the SDK has to resend it. */
  async play(data: Uint8Array | Json, options?: CallOptions): Promise<TurnView> {
    const request = { match: this.id, turn: this.view.turn, data: toBytes(data) };
    this.see(await this.session.api.turn.play(request, options));
    return this.view;
  }

  /** Resigns if the match is running, and removes it from the player's list. */
  async resign(options?: CallOptions): Promise<void> {
    await Promise.all([this.leave(), this.session.api.turn.leave({ match: this.id }, options)]);
  }

  private see(view: TurnView): void {
    if (this.latest && view.turn <= this.latest.turn) return;
    this.emit("turn", (this.latest = view));
  }

  /** @internal */
  protected override async refresh(): Promise<void> {
    const request = { match: this.stream.slice("match:".length) };
    const [view] = await Promise.all([this.session.internal.turn.get(request, this.own), super.refresh()]);
    this.see(view);
  }

  /** @internal */
  override receive(push: Push): void {
    if (push.name === "turn.changed") this.see(push.body);
    else super.receive(push);
  }
}
