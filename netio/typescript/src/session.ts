import { Connection, type Options, type State } from "./connection.ts";
import { Departures, isSeat } from "./departures.ts";
import { Emitter } from "./emitter.ts";
import { ThrongError, toError } from "./errors.ts";
import { MISSED, type Welcome } from "./frames.ts";
import type { Activity } from "./link.ts";
import type { Tokens } from "./login.ts";
import { Matchmaker } from "./matchmaker.ts";
import {
  Operations,
  PUSHES,
  type MatchDataEvent,
  type MatchmakerMatched,
  type Notification,
  type Push,
} from "./protocol.gen.ts";
import type { Reader } from "./reader.ts";
import { Saver, type SavedSession } from "./saved.ts";
import { Statuses, type Status } from "./statuses.ts";
import { now } from "./time.ts";
import { isParty, type StreamId } from "./values.ts";

/** The operator's announcement that the game closes. Times are in milliseconds since 1970. */
export interface Maintenance {
  message: string;
  /** When players are disconnected. It is unset if the client has missed the announcement. */
  starts?: number;
  /** The expected end, if one is known. */
  ends?: number;
}

const MAINTENANCE_CODE = -102;

/** The events of a client. */
export interface ClientEvents {
  /** A maintenance was announced or changed, or is over. While the game is closed, the client keeps reconnecting. */
  maintenance: [notice?: Maintenance];
  /** The connection's state has changed. The reason is unset on "connected", and if the game closed the client. */
  state: [state: State, reason?: ThrongError];
  /** The session could not be resumed, so a new one was opened. Rooms and matches are joined again; parties close. */
  sessionLost: [];
  /** The server was restored to an earlier state, and has lost later writes. */
  rollback: [];
  /** Notifications or match data may have been lost. Stored notifications are in `notification.list`. */
  missed: [];
  notification: [notification: Notification];
  /** The matchmaker has found a match that no call is waiting for, as when the party's leader has searched. */
  matched: [matched: MatchmakerMatched];
  /** A followed user's status has changed. */
  status: [status: Status];
  /** The HTTP API has issued new tokens. */
  tokens: [tokens: Tokens];
  /** Any push from the server, as it arrived. */
  push: [push: Push];
  /** Something failed that no promise reports, such as sending match data. */
  error: [error: ThrongError];
}

/** A stream, as its session sees it. */
export interface Subscriber {
  readonly rejoining: boolean;
  readonly opened: boolean;
  readonly realTime?: boolean;
  /** True once the join is being sent. Earlier pushes concern an earlier join. */
  readonly begun: boolean;
  receive(push: Push): void;
  reconnected(present: boolean, resumed: boolean): void;
  missed(): void;
  tick?(): void;
  /** Handles match data, if it is shared state or the answer to a call. */
  take?(data: MatchDataEvent): boolean;
  end(reason: ThrongError, requested?: boolean): void;
}

/** The longest time for which the game's requests wait for streams to be entered again. */
const HOLD_MAX = 5000;

/** Holds a client's state on the server, restores it after a reconnect, and routes pushes. */
export class Session {
  readonly events = new Emitter<ClientEvents>();
  readonly connection: Connection;
  /** Sends the game's requests. */
  readonly api = new Operations((op, q, options, lane) => this.connection.requests.send(op, q, options, lane));
  /** Sends the SDK's own requests. */
  readonly internal = new Operations((op, q, options, lane) =>
    this.connection.requests.send(op, q, options, lane, true),
  );
  readonly streams = new Map<StreamId, Subscriber>();
  readonly departures = new Departures(this);
  readonly saver: Saver;
  readonly matchmaker = new Matchmaker(this);
  readonly statuses = new Statuses(this);
  /** Counts the connections. */
  epoch = 0;
  /** The time of the server's last rollback, or 0. */
  setBackAt = 0;
  /** Set when the game has begun to close the client. */
  closing = false;
  /** For the runner of bots: a copy of shared state was repaired, or the server ended the player's part in a match. */
  repaired?: () => void;
  removed?: (reason: ThrongError) => void;
  maintenance?: Maintenance;
  private refusal?: string;
  private holdUntil = 0;

  constructor(addresses: string | readonly string[], options: Options) {
    this.saver = new Saver(
      options.resume ?? true,
      () => this.toSave(),
      (error) => this.error(toError(error)),
    );
    this.connection = new Connection(addresses, options, this);
    this.connection.requests.held = () => now() < this.holdUntil && [...this.streams.values()].some((s) => s.rejoining);
  }

  get activity(): Activity {
    if ([...this.streams.values()].some((stream) => stream.realTime)) return "playing";
    return this.matchmaker.tickets.length > 0 || [...this.streams.keys()].some(isParty) ? "waiting" : "idle";
  }

  get rejoins(): boolean {
    const earlier = this.epoch === 0 ? (this.saver.loaded?.streams ?? []) : [...this.departures.unclaimed.keys()];
    return earlier.some(isSeat) && ![...this.streams.keys()].some(isSeat);
  }

  tick(): void {
    this.departures.tick();
    for (const stream of this.streams.values()) stream.tick?.();
  }

  private toSave(): SavedSession | undefined {
    const { welcome } = this.connection;
    const { pending, unclaimed } = this.departures;
    // The next run withdraws a request to join a party, instead of waiting for the leader's answer.
    const asking = [...this.streams]
      .filter(([id, s]) => isParty(id) && !s.opened && !unclaimed.has(id))
      .map(([id]) => id);
    // It also stops watching, because a game joins the restored matches, which would take a seat.
    const watched = [...this.streams].filter(([, s]) => (s as { isSpectator?: boolean }).isSpectator).map(([id]) => id);
    const streams = [...new Set([...this.streams.keys(), ...unclaimed.keys()])].filter((id) => !watched.includes(id));
    const [leaving, tickets] = [[...pending.keys(), ...asking, ...watched], this.matchmaker.tickets];
    return welcome && { session: welcome.sessionId, resume: [...welcome.resume], streams, leaving, tickets };
  }

  connected(welcome: Welcome): void {
    const first = ++this.epoch === 1;
    const rolledBack = !first && welcome.setBackAt !== 0 && welcome.setBackAt !== this.setBackAt;
    this.setBackAt = welcome.setBackAt || this.setBackAt;
    const resumed = welcome.resumed && !rolledBack;
    if (!first) this.holdUntil = now() + HOLD_MAX;
    for (const [id, stream] of this.streams) stream.reconnected(resumed && welcome.streams.includes(id), resumed);
    for (const stream of rolledBack ? welcome.streams : []) {
      if (!this.streams.has(stream)) this.internal.presence.untrack({ stream }).catch((e) => this.error(toError(e)));
    }
    this.statuses.reconnected();
    this.matchmaker.check();
    this.departures.connected(welcome, first);
    this.saver.save();
    this.announce((this.refusal = undefined));
    this.events.emit("state", "connected");
    if (rolledBack) this.events.emit("rollback");
    if (!first && !welcome.resumed) this.events.emit("sessionLost");
    if (!first) this.events.emit("missed");
  }

  moved(): void {
    this.statuses.reconnected();
  }

  changed(state: State, reason?: ThrongError): void {
    if (state === "closed") {
      this.saver.close();
      const why = reason ?? new ThrongError("CANCELLED", "the client was closed");
      for (const stream of this.streams.values()) stream.end(why, this.closing);
      this.matchmaker.check();
      this.statuses.reconnected();
    }
    this.events.emit("state", state, this.closing ? undefined : reason);
  }

  push(kind: number, body: Reader): void {
    if (kind === MISSED) return this.missed();
    let decoded: [Push, StreamId?] | undefined;
    try {
      decoded = PUSHES[kind]?.(body);
    } catch (error) {
      this.error(toError(error));
      return this.missed();
    }
    if (!decoded) return; // from a newer server
    const [push, stream] = decoded;
    const target = stream && this.streams.get(stream);
    if (push.name === "match.data" && target?.take?.(push.body)) return this.events.emit("push", push);
    if (push.name === "match.data" && target?.realTime && this.connection.stale) return;
    if (stream) this.departures.receive(stream, push);
    if (target?.begun) target.receive(push);
    if (push.name === "presence.changed") this.statuses.changed(push.body);
    else if (push.name === "matchmaker.matched") this.matchmaker.matched(push.body);
    else if (push.name === "notification.notified") for (const n of push.body.all) this.notify(n);
    this.events.emit("push", push);
  }

  private notify(n: Notification): void {
    if (n.code !== MAINTENANCE_CODE) return this.events.deliver("notification", n);
    const { starts, ends } = JSON.parse(n.content) as Partial<Maintenance>;
    this.announce(starts ? { message: n.subject, starts, ends: ends || undefined } : undefined);
  }

  /** Notes the message with which the closed game has refused the client. */
  refused(message: string): void {
    if (message !== this.refusal && (this.refusal || !this.maintenance))
      this.announce({ message, starts: this.maintenance?.starts });
    this.refusal = message;
  }

  private announce(notice?: Maintenance): void {
    if (notice !== this.maintenance) this.events.deliver("maintenance", (this.maintenance = notice));
  }

  private missed(): void {
    for (const stream of this.streams.values()) stream.missed();
    this.statuses.reconnected();
    this.events.emit("missed");
  }

  tokens(tokens: Tokens): void {
    this.events.emit("tokens", tokens);
  }

  error(error: ThrongError): void {
    if (this.connection.state === "closed" || this.closing) return;
    if (this.events.hasListener("error")) this.events.emit("error", error);
    else console.warn(error);
  }
}
