import type { ChatHistoryReply, ChatMessage } from "./protocol.gen.ts";

/** The last message that a room has delivered. Store it to continue from there in a later run of the game. */
export interface Position {
  seq: number;
  /** The message's time, which reveals a rollback of the server. It is 0 if unknown. */
  time: number;
}

/** The most messages that wait behind a gap. Later ones are fetched again. */
const AHEAD_MAX = 512;

/** The number of delivered messages that are read again to find the changes whose pushes were lost. */
export const RECENT = 256;

/** Orders a room's messages and finds the gaps, as "Each message once, and in order" in docs/protocol.md specifies. */
export class History {
  /** Messages may exist that no push has announced. */
  stale = true;
  /** The position must be compared with the server's messages before anything is delivered. */
  unchecked: boolean;
  /** No edit or removal up to this revision is missing. */
  changes = 0;

  private readonly ahead = new Map<number, ChatMessage>();
  private known = 0; // the highest seq that is known to exist
  private complete = 0; // up to this seq, a message that is not buffered is gone
  private reread?: { from: number; to: number; change: number }; // the pass that finds lost changes

  constructor(
    public position: Position,
    stored: boolean,
  ) {
    this.unchecked = stored && position.seq > 0;
  }

  /** True if a page must be fetched. Take all ready messages first. */
  get behind(): boolean {
    return this.unchecked || this.stale || this.known > this.position.seq || this.reread !== undefined;
  }

  /** The seq at which the next page must start. */
  get from(): number {
    if (this.unchecked) return this.position.seq;
    return this.reread?.from ?? this.position.seq + 1;
  }

  /** Records that pushes may have been lost, also of changes to the pages that were just read again. */
  missed(): void {
    this.stale = true;
    this.reread = undefined;
  }

  /** Forgets everything but the position, which a rollback may have invalidated too. */
  reconnected(): void {
    this.ahead.clear();
    this.known = this.complete = 0;
    this.missed();
    this.unchecked = this.position.seq > 0;
  }

  exists(seq: number): void {
    this.known = Math.max(this.known, seq);
  }

  /** Buffers a new or changed message. A change whose time is 0 has only the new content. */
  add(message: ChatMessage, limit = AHEAD_MAX): void {
    if (message.seq <= this.position.seq) return;
    this.exists(message.seq);
    const buffered = this.ahead.get(message.seq);
    if (!buffered) {
      if (message.time !== 0 && this.ahead.size < limit) this.ahead.set(message.seq, message);
    } else if (message.revision > buffered.revision) {
      const { revision, content, removed } = message;
      this.ahead.set(message.seq, message.time === 0 ? { ...buffered, revision, content, removed } : message);
    }
  }

  /** Reports whether a page that starts at the position shows that the server has lost the delivered messages. */
  rolledBack(page: ChatHistoryReply): boolean {
    const { seq, time } = this.position;
    const first = page.messages[0];
    return page.last < seq || (first?.seq === seq && time !== 0 && first.time !== time);
  }

  /** Adds a page that starts no later than the next message, and returns the delivered ones that may have changed. */
  addPage(from: number, page: ChatHistoryReply): ChatMessage[] {
    const changed = page.messages.filter(({ seq, revision }) => seq <= this.position.seq && revision > this.changes);
    this.unchecked = false;
    this.exists(page.last);
    for (const message of page.messages) this.add(message, Infinity);
    this.complete = page.messages.at(-1)?.seq ?? page.last;
    this.continueReread(from, page);
    return changed;
  }

  private continueReread(from: number, { last, change }: ChatHistoryReply): void {
    const pass = this.reread;
    if (!pass) {
      if (change > this.changes) this.reread = { from: Math.max(this.position.seq - RECENT, 0) + 1, to: last, change };
      else this.changes = change; // which is lower after a rollback
    } else if (pass.from === from) {
      pass.from = this.complete + 1;
      if (this.complete < pass.to && this.complete >= from) return;
      this.changes = pass.change;
      this.reread = undefined;
    }
  }

  /** Returns the next message, the number of messages to skip because they are gone, or undefined. */
  take(): ChatMessage | number | undefined {
    if (this.unchecked) return undefined;
    const next = this.position.seq + 1;
    const message = this.ahead.get(next);
    if (message) {
      this.ahead.delete(next);
      this.position = { seq: next, time: message.time };
      return message;
    }
    if (next > this.complete) return undefined;
    const resume = Math.min(this.complete + 1, ...this.ahead.keys());
    this.position = { seq: resume - 1, time: 0 };
    return resume - next;
  }
}
