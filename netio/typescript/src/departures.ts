import { WAITING_MAX } from "./emitter.ts";
import { toError, transient } from "./errors.ts";
import type { Welcome } from "./frames.ts";
import { matchType } from "./match.ts";
import type { Push } from "./protocol.gen.ts";
import type { Session } from "./session.ts";
import { now } from "./time.ts";
import { isParty, type StreamId } from "./values.ts";

/** How long the streams of an earlier run wait for the game to join them again. */
const CLAIM_WITHIN = 15_000;
/** Leaving an authoritative match can forfeit a game, so it waits as long as the server does for a closed tab. */
const CLAIM_SEAT_WITHIN = 70_000;
/** How long a server may still work on a join from a connection that was lost. */
const LATE_JOIN_MAX = 30_000;

/** Reports whether a stream belongs to an authoritative match. */
export function isSeat(stream: StreamId): boolean {
  return stream.startsWith("match:") && matchType(stream.slice(6)) === "authoritative";
}

/** A stream that the earlier run of the game had joined. */
export interface Unclaimed {
  session: string;
  /** The resumed session is still on the stream. */
  present: boolean;
  data: Push[];
}

/** Takes the session off the streams for which the game has no object. */
export class Departures {
  /** The leaves that are still unanswered. */
  readonly pending = new Map<StreamId, Promise<unknown>>();
  readonly unclaimed = new Map<StreamId, Unclaimed>();
  /** The streams that were left recently, and when to forget them. */
  readonly recent = new Map<StreamId, number>();
  private reconnectedAt = -Infinity;
  private restoredAt = 0;

  constructor(private readonly session: Session) {}

  leave(stream: StreamId): Promise<unknown> {
    const { party, presence } = this.session.api;
    const sent = isParty(stream) ? party.leave({ party: stream.slice(6) }) : presence.untrack({ stream });
    const done = Promise.allSettled([this.pending.get(stream), sent]).then(([, result]) => {
      if (this.pending.get(stream) !== done) return;
      this.pending.delete(stream);
      // A leave that has timed out is repeated after the next reconnect.
      if (result.status === "fulfilled" || !transient(toError(result.reason)))
        this.recent.set(stream, now() + LATE_JOIN_MAX);
      this.session.saver.save();
    });
    this.pending.set(stream, done);
    this.recent.set(stream, Infinity);
    this.unclaimed.delete(stream);
    return sent;
  }

  connected({ streams, resumed }: Welcome, first: boolean): void {
    const saved = this.session.saver.loaded;
    if (first && saved) {
      this.restoredAt = now();
      for (const id of saved.streams.filter((id) => resumed || !isParty(id)))
        this.unclaimed.set(id, { session: saved.session, present: streams.includes(id), data: [] });
      for (const id of saved.leaving) void this.leave(id);
      for (const ticket of saved.tickets) this.session.matchmaker.remove(ticket);
    } else if (!first) {
      this.reconnectedAt = now();
      for (const stream of streams) if (!this.pending.has(stream)) this.leaveIfStray(stream);
    }
  }

  /** Handles a push for any stream. */
  receive(stream: StreamId, push: Push): void {
    const data = this.unclaimed.get(stream)?.data;
    if (push.name === "presence.entered") this.leaveIfStray(stream);
    else if (push.name === "match.data" && data && data.push(push) > WAITING_MAX) data.shift();
  }

  tick(): void {
    for (const [stream, until] of this.recent) if (now() > until) this.recent.delete(stream);
    for (const stream of this.unclaimed.keys()) {
      const until = this.restoredAt + (isSeat(stream) ? CLAIM_SEAT_WITHIN : CLAIM_WITHIN);
      if (now() > until && !this.session.streams.has(stream)) void this.leave(stream);
    }
  }

  private leaveIfStray(stream: StreamId): void {
    const late = now() < this.reconnectedAt + LATE_JOIN_MAX;
    if (late && this.recent.has(stream) && !this.session.streams.has(stream)) void this.leave(stream);
  }
}
