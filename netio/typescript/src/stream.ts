import { Emitter } from "./emitter.ts";
import { ThrongError, toError, transient } from "./errors.ts";
import type { CallOptions } from "./operation.ts";
import { CODES, type PresenceChangedEvent, type Push, type Reason, type SessionRefused } from "./protocol.gen.ts";
import type { Session } from "./session.ts";
import { Alarm, jitter, now, onAbort } from "./time.ts";
import { checkNames, type StreamId } from "./values.ts";

/** One session on a stream. A user who is connected twice appears twice. */
export interface Member {
  session: string;
  user: string;
  username: string;
  displayName: string;
  status: string;
  /** True while a member of a match or party is disconnected, and may still return. */
  away?: boolean;
}

/** The events of every room, match and party. */
export interface StreamEvents {
  join: [member: Member];
  leave: [member: Member];
  /** A member's status or name has changed. */
  update: [member: Member];
  /** Another member of a match or party has lost its connection. "back" or "leave" follows. */
  away: [member: Member];
  back: [member: Member];
  /**
   * This player is no longer a member. The error's `reason` says why, such as "match.finished". There is no error if the
   * game left or closed the client.
   */
  close: [reason?: ThrongError];
}

/** Options for joining a stream. */
export interface JoinOptions extends Pick<CallOptions, "signal"> {
  /** Game-defined text that the other members see. */
  status?: string;
  /** Receive events without appearing as a member. */
  hidden?: boolean;
}

export const JOIN_OPTIONS = "signal status hidden history after metadata";

/** Above this size, listing the members would cost the server too much, because every member does it. */
const MEMBERS_MAX = 1000;
/** The server does not report lost presence changes, so the list is also read at this interval for each of its pages. */
const REFRESH_EVERY = 120_000;
const RETRY_EVERY = 1000;

const refusal = ({ code, message, reason, result }: SessionRefused): ThrongError =>
  new ThrongError(CODES[code] ?? "UNKNOWN", message, {
    reason: (reason || undefined) as Reason,
    result: result || undefined,
  });

/** A set of sessions that this player has joined. It stays joined across reconnects, and keeps its member list. */
export class Stream<E extends StreamEvents & Record<keyof E, unknown[]> = StreamEvents> extends Emitter<E> {
  /** The number of members. */
  count = 0;
  /** True once this player has left or was removed. */
  closed = false;

  /** @internal */
  protected present = false;
  /** @internal */
  opened = false;
  /** @internal */
  begun = false;
  /** @internal */
  protected refreshEvery?: number;
  private joinedIn?: string; // the session that entered last
  private doubt?: { otherwise?: ThrongError }; // that session may have been removed; see checkEnding
  private stale = true;
  private readAt = 0; // the earliest time for the next read of the list
  private list = new Map<string, Member>();
  private changes?: Map<string, Member | undefined>; // the changes that arrived while the list was being read
  private readonly alarm = new Alarm();
  private readonly stop = new AbortController();
  private settle?: (error?: ThrongError) => void;

  /** @internal */
  constructor(
    /** @internal */
    protected readonly session: Session,
    readonly stream: StreamId,
    /** @internal */
    protected readonly options: JoinOptions,
  ) {
    super();
  }

  /** The members, including this player. The list is empty while there are more than 1,000. */
  get members(): Member[] {
    return [...this.list.values()];
  }

  private get pages(): number {
    return 1 + Math.floor(Math.min(this.count, MEMBERS_MAX) / 100);
  }

  /** Changes the status that the other members see. */
  async setStatus(status: string, options?: CallOptions): Promise<void> {
    this.checkOpen();
    await this.session.api.presence.enter({ stream: this.stream, status, hidden: this.options.hidden }, options);
    this.options.status = status;
  }

  /** Leaves the stream, after the messages that are still being sent. */
  async leave(): Promise<void> {
    if (this.closed) return;
    const sent = this.session.departures.leave(this.stream); // first, because a "close" listener may join again
    this.end(new ThrongError("CANCELLED", `the player has left ${this.stream}`), true);
    await sent;
  }

  /** @internal */
  protected checkOpen(): void {
    if (this.closed) throw new ThrongError("FAILED_PRECONDITION", (this.stop.signal.reason as Error).message);
  }

  /**
   * The options for the stream's own requests, which end with it.
   * @internal
   */
  protected get own(): CallOptions {
    return { signal: this.stop.signal };
  }

  /** @internal */
  protected get events(): Emitter<StreamEvents> {
    return this as Emitter<StreamEvents>;
  }

  /**
   * Joins the stream, and resolves when the member list is complete.
   * @internal
   */
  async open(): Promise<this> {
    const { streams, departures, saver } = this.session;
    checkNames(this.options, JOIN_OPTIONS);
    if (streams.has(this.stream))
      throw new ThrongError("ALREADY_EXISTS", `this client has already joined ${this.stream}`);
    streams.set(this.stream, this);
    const opened = new Promise<ThrongError | undefined>((resolve) => (this.settle = resolve));
    const unsubscribe = onAbort(this.options.signal, (error) => {
      if (this.opened) return;
      // Cancelling must not give up the place that the session had before a reload.
      if (!this.begun || departures.unclaimed.get(this.stream)?.present) this.end(error);
      else this.abandon(error);
    });
    saver.save();
    void this.maintain();
    const error = await opened;
    unsubscribe();
    if (error) throw error;
    return this;
  }

  /** Enters the stream whenever the session is not on it, and reads its state whenever that may be out of date. */
  private async maintain(): Promise<void> {
    const { pending, unclaimed, recent } = this.session.departures;
    await pending.get(this.stream); // or the earlier leave could overtake this join
    this.begun = true;
    // The confirmation of a cancelled join can arrive late, so the list must confirm this one.
    let checks = recent.has(this.stream) && !this.options.hidden ? 10 : 0;
    const earlier = unclaimed.get(this.stream);
    if ((this.joinedIn = earlier?.session)) this.checkEnding();
    for (const push of earlier?.data ?? []) this.receive(push);
    while (!this.closed) {
      const epoch = this.session.epoch;
      try {
        if (this.doubt) {
          const ending = (await this.readEnding(this.joinedIn)) ?? this.doubt.otherwise;
          this.doubt = undefined;
          if (ending) this.abandon(ending);
        } else if (!this.present) {
          await this.enter();
          if (!this.present) await this.alarm.wait(RETRY_EVERY); // the confirming push may be lost
        } else if (!this.stale) {
          if (!(await this.alarm.wait(jitter(this.refreshEvery ?? REFRESH_EVERY * this.pages)))) this.stale = true;
        } else if (now() < this.readAt) {
          await this.alarm.wait(this.readAt - now());
        } else {
          this.stale = false;
          await this.refresh();
          this.readAt = now() + jitter(500 * this.pages - 400);
          if (this.list.has(this.ownSession) || this.count > MEMBERS_MAX) checks = 0;
          if (checks-- > 0 || this.closed) {
            this.stale = true;
            continue;
          }
          if (this.opened) continue;
          this.opened = true;
          unclaimed.delete(this.stream);
          this.session.saver.save();
          this.settle?.();
        }
      } catch (cause) {
        const error = toError(cause);
        this.stale = true;
        if (epoch !== this.session.epoch) continue; // the session may have changed under the request
        if (this.opened && transient(error)) await this.alarm.wait(RETRY_EVERY);
        else this.abandon(await this.explain(error));
      }
    }
  }

  private get ownSession(): string {
    return this.session.connection.welcome!.sessionId;
  }

  private get hasSeats(): boolean {
    return /^(match|party):/.test(this.stream);
  }

  /**
   * Ends the stream with the server's reason if the session was removed. If it was not, the stream ends with the given
   * error, or else is entered again.
   * @internal
   */
  protected checkEnding(otherwise?: ThrongError): void {
    if (!this.hasSeats || !this.joinedIn) return otherwise && this.end(otherwise);
    this.doubt = { otherwise: this.doubt?.otherwise ?? otherwise };
    this.present = false;
    if (this.opened) this.alarm.ring();
  }

  private readEnding(session?: string): Promise<ThrongError | undefined> {
    return this.session.internal.presence.ending({ stream: this.stream, session }, this.own).then(refusal, (error) => {
      if (this.closed || transient(toError(error))) throw error;
      return undefined; // there is none
    });
  }

  /** Adds the cause to the error of a join or a read. */
  private async explain(error: ThrongError): Promise<ThrongError> {
    const gone = error.code === "NOT_FOUND" && this.stream.startsWith("match:");
    if (!this.hasSeats || !(this.opened || gone)) return error;
    const ending = await this.readEnding(this.joinedIn).catch(() => undefined);
    if (ending) return this.opened ? ending : new ThrongError(error.code, ending.message, ending);
    if (!this.opened || this.joinedIn === this.ownSession) return error;
    return new ThrongError(error.code, error.message, { ...error, reason: error.reason ?? "session.expired" });
  }

  /** @internal */
  protected async enter(): Promise<unknown> {
    const { presence } = this.session.internal;
    const { status, hidden } = this.options;
    const open = /^(room|custom|status):/.test(this.stream);
    return (open ? presence.track : presence.enter)({ stream: this.stream, status, hidden }, this.own);
  }

  /** @internal */
  protected async refresh(): Promise<void> {
    const changes = (this.changes = new Map<string, Member | undefined>());
    const { members, count } = await this.readMembers().finally(() => (this.changes = undefined));
    const before = this.list;
    this.list = new Map(members.map((member) => [member.session, member]));
    if (count > MEMBERS_MAX) {
      this.count = count;
      return this.list.clear();
    }
    for (const [session, member] of changes) {
      if (member) this.list.set(session, member);
      else this.list.delete(session);
    }
    // A large stream's pushes name only some of its changes.
    if (changes.size > 0 && this.count !== this.list.size) this.stale = true;
    this.count = this.list.size;
    for (const member of before.values()) if (!this.list.has(member.session)) this.events.emit("leave", member);
    for (const member of this.members) this.announce(member, before.get(member.session));
  }

  /** @internal */
  protected async readMembers(): Promise<{ members: Member[]; count: number }> {
    const members: Member[] = [];
    for (let after: string | null = null; ;) {
      const request = { stream: this.stream, after };
      const page: { members: Member[]; count: number; next: string | null } = await this.session.internal.presence.list(
        request,
        this.own,
      );
      members.push(...page.members);
      if (Math.max(page.count, members.length) > MEMBERS_MAX)
        return { members, count: Math.max(page.count, members.length) };
      if (!(after = page.next) || page.members.length === 0) return { members, count: page.count };
    }
  }

  private announce(member: Member, before?: Member): void {
    if (!before) this.events.emit("join", member);
    else if ((["status", "username", "displayName"] as const).some((key) => before[key] !== member[key])) {
      this.events.emit("update", member);
    }
    if (member.session === this.ownSession) member.away = false;
    else if (!member.away !== !before?.away) this.events.emit(member.away ? "away" : "back", member);
  }

  private change(e: PresenceChangedEvent): void {
    const large = (this.count = e.count) > MEMBERS_MAX;
    if (large) this.list.clear();
    for (const left of e.left) {
      const member = this.list.get(left.session);
      this.list.delete(left.session);
      this.changes?.set(left.session, undefined);
      if (member ?? large) this.events.emit("leave", member ?? { ...left, status: "" });
    }
    for (const member of large ? e.joined : [...e.joined, ...e.updated]) {
      const before = this.list.get(member.session);
      if (!large) this.list.set(member.session, member);
      this.changes?.set(member.session, member);
      this.announce(member, before);
    }
    const partial = e.joins > e.joined.length || e.leaves > e.left.length || e.updates > e.updated.length;
    if (!large && (partial || e.count !== this.list.size)) this.outdate();
  }

  /** @internal */
  protected outdate(): void {
    this.stale = true;
    this.alarm.ring();
  }

  /** @internal */
  protected entered(): void {
    if (this.doubt) return;
    this.present = true;
    this.joinedIn = this.ownSession;
    this.outdate();
    this.session.connection.requests.flush();
  }

  /** @internal */
  get rejoining(): boolean {
    return this.opened && !this.present;
  }

  /** @internal */
  receive(push: Push): void {
    if (push.name === "presence.entered") this.entered();
    else if (push.name === "presence.changed") this.change(push.body);
    else if (push.name !== "presence.refused") return;
    else if (push.body.reason || !this.opened) this.end(refusal(push.body));
    else this.checkEnding(refusal(push.body)); // the gateway may have missed the push that had the reason
  }

  /** @internal */
  reconnected(present: boolean, resumed: boolean): void {
    if (resumed && this.opened && this.present && !present) {
      this.checkEnding(
        new ThrongError("PERMISSION_DENIED", `the player was removed from ${this.stream} while offline`),
      );
    } else if (!resumed) this.checkEnding();
    this.present &&= present;
    this.readAt = now() + jitter(500 * (this.pages - 1)); // a failed node's players all return at once
    this.missed();
  }

  /** @internal */
  missed(): void {
    this.outdate();
  }

  /** @internal */
  end(reason: ThrongError, requested = false): void {
    if (this.closed) return;
    this.closed = true;
    this.present = false;
    this.session.streams.delete(this.stream);
    this.session.saver.save();
    this.stop.abort(reason);
    this.alarm.ring();
    this.settle?.(reason);
    if (this.opened) this.events.deliver("close", requested ? undefined : reason);
  }

  /** Ends the stream, and leaves it in case the server has the session on it. */
  private abandon(reason: ThrongError): void {
    if (this.closed) return;
    void this.session.departures.leave(this.stream); // if this fails too, the caller needs only the first error
    this.end(reason);
  }
}
