import { aborted, ThrongError, toError, transient } from "./errors.ts";
import type { CallOptions } from "./operation.ts";
import type { MatchmakerMatched, MatchmakerTicket } from "./protocol.gen.ts";
import type { Session } from "./session.ts";
import { Alarm, jitter, onAbort } from "./time.ts";
import { newId } from "./values.ts";

/** Describes the match that a player wants. By default, it is a match with any one other player. */
export type Ticket = Omit<MatchmakerTicket, "id">;

/** The server does not report a lost ticket, so its tickets are read at this interval. */
const CHECK_EVERY = 5000;
/** A ticket that has returned to the pool rests for at least half a second, and is removed within that time. */
const FOLLOW_EVERY = 250;

interface Search {
  ticket: string;
  alarm: Alarm;
  result?: MatchmakerMatched;
}

/** Waits for the matchmaker's results, and delivers each of them once. */
export class Matchmaker {
  private readonly searches = new Set<Search>();
  private lastTime = 0;
  private confirmed: Promise<unknown> = Promise.resolve();

  constructor(private readonly session: Session) {}

  /** Adds a ticket, and waits until any ticket of this player is matched. */
  async find(ticket: Ticket, { signal }: CallOptions = {}, party?: string): Promise<MatchmakerMatched> {
    const { api, saver } = this.session;
    const search: Search = { ticket: newId(), alarm: new Alarm() };
    const request = { ...ticket, id: search.ticket, max: ticket.max ?? ticket.min };
    const unsubscribe = onAbort(signal, () => {
      this.remove(request.id); // now, so that it precedes the next search
      search.alarm.ring();
    });
    this.searches.add(search);
    saver.save();
    try {
      for (let addedIn: string | undefined; ;) {
        if (search.result) return search.result;
        if (signal?.aborted) throw aborted(signal);
        const current = this.session.connection.welcome!.sessionId;
        if (addedIn && !(await this.lost(request.id, signal))) {
          if (!search.result) await search.alarm.wait(jitter(CHECK_EVERY));
        } else if (addedIn && (party || addedIn === current)) {
          if (!search.result)
            throw new ThrongError("ABORTED", "the ticket was removed, or its party's members changed");
        } else {
          await this.confirmed; // until then, the server rejects new tickets
          await (party
            ? api.matchmaker.addParty({ ...request, party }, { signal })
            : api.matchmaker.add(request, { signal }));
          addedIn = this.session.connection.welcome!.sessionId;
          await search.alarm.wait(jitter(CHECK_EVERY));
        }
      }
    } catch (error) {
      if (!signal?.aborted) {
        this.remove(request.id);
        // A cancelled search was matched just before its ticket was removed.
        if (toError(error).reason === "matchmaker.unconfirmed") await this.lost(request.id, signal);
      }
      if (search.result) return search.result;
      throw error;
    } finally {
      unsubscribe();
      this.searches.delete(search);
    }
  }

  get tickets(): string[] {
    return [...this.searches].map((search) => search.ticket);
  }

  /** The request fails if the ticket was never added, or was matched. A match then arrives as an event. */
  remove(ticket: string): void {
    this.removeOrFollow(ticket).catch(() => {});
  }

  /** A matched ticket returns to the pool if the game's callback fails, and must then be removed again. */
  private async removeOrFollow(ticket: string): Promise<void> {
    try {
      return await this.session.api.matchmaker.remove({ ticket });
    } catch (error) {
      if (toError(error).reason !== "matchmaker.no_ticket") return;
    }
    for (;;) {
      const { tickets, deciding } = await this.session.internal.matchmaker.get({});
      if (tickets.includes(ticket)) return this.removeOrFollow(ticket);
      if (!deciding) return;
      await new Alarm().wait(FOLLOW_EVERY);
    }
  }

  private async lost(ticket: string, signal?: AbortSignal): Promise<boolean> {
    try {
      const { tickets, deciding, matched } = await this.session.internal.matchmaker.get({}, { signal });
      if (matched) this.matched(matched);
      return !tickets.includes(ticket) && !deciding && !matched;
    } catch (error) {
      if (signal?.aborted || this.session.connection.state === "closed" || !transient(toError(error))) throw error;
      return false;
    }
  }

  /** Makes the searches check their tickets now. */
  check(): void {
    for (const search of this.searches) search.alarm.ring();
  }

  matched(matched: MatchmakerMatched): void {
    const { events, internal } = this.session;
    // If this fails, the server pushes the match again.
    this.confirmed = internal.matchmaker.confirm({ ticket: matched.ticket }).catch(() => {});
    if (matched.time <= this.lastTime) return;
    this.lastTime = matched.time;
    if (this.searches.size === 0) events.deliver("matched", matched);
    for (const search of this.searches) search.result ??= matched;
    this.check();
  }
}
