import { toError, transient } from "./errors.ts";
import { History, RECENT, type Position } from "./history.ts";
import type { CallOptions } from "./operation.ts";
import type { ChatHistoryReply, ChatMessage, ChatSendReply, ChatSignalEvent, Push } from "./protocol.gen.ts";
import { Stream, type JoinOptions, type StreamEvents } from "./stream.ts";
import { Alarm } from "./time.ts";
import type { Json } from "./values.ts";

/** The events of a chat room. */
export interface RoomEvents extends StreamEvents {
  /** Each message arrives once and in order, including this player's own. Messages wait until there is a listener. */
  message: [message: ChatMessage];
  /** A delivered message was edited or removed. If its time is 0, only seq, content and removed are set. */
  change: [message: ChatMessage];
  signal: [signal: ChatSignalEvent];
  /** This many messages were skipped, because the server no longer stores them. */
  gone: [count: number];
  /** The server was rolled back. Discard the messages after this seq, because their numbers will be used again. */
  reset: [after: number];
}

/** Options for joining a room. By default, only new messages are delivered. */
export interface RoomOptions extends JoinOptions {
  /** Start with up to this many earlier messages. */
  history?: number;
  /** Start after this position, from an earlier Room. */
  after?: Position;
}

/** A chat room, a direct chat or a group's chat. */
export class Room extends Stream<RoomEvents> {
  private log?: History;
  private fetching = false;
  private readonly revisions = new Map<number, number>();
  private readonly retry = new Alarm();

  /** The last message that was delivered. */
  get position(): Position {
    return this.log!.position;
  }

  /** Stores a message and delivers it to all members. Messages from one client keep their order. */
  async send(content: Json, options?: CallOptions): Promise<ChatSendReply> {
    this.checkOpen();
    return this.session.api.chat.send({ stream: this.stream, content }, options);
  }

  /** Replaces the content of one of this player's recent messages. */
  async update(seq: number, content: Json, options?: CallOptions): Promise<void> {
    await this.session.api.chat.update({ stream: this.stream, seq, content }, options);
  }

  /** Removes the content of one of this player's recent messages. */
  async remove(seq: number, options?: CallOptions): Promise<void> {
    await this.session.api.chat.remove({ stream: this.stream, seq }, options);
  }

  /** Sends something that is not stored, such as "is typing", to the members who are connected. */
  signal(content: Json, options?: CallOptions): Promise<void> {
    return this.session.api.chat.signal({ stream: this.stream, content }, options);
  }

  /** Returns up to 100 stored messages, oldest first. They are the newest ones, or the last ones before a seq. */
  async history({ before, limit, signal }: { before?: number; limit?: number } & CallOptions = {}): Promise<
    ChatMessage[]
  > {
    if (before !== undefined && before <= 1) return [];
    const request = { stream: this.stream, from: before && before - 1, limit, backward: true };
    return (await this.session.api.chat.history(request, { signal })).messages;
  }

  private read(from: number, backward = false, limit?: number): Promise<ChatHistoryReply> {
    return this.session.internal.chat.history({ stream: this.stream, from, limit, backward }, this.own);
  }

  /** @internal */
  protected override async refresh(): Promise<void> {
    await Promise.all([super.refresh(), this.log ?? this.start()]);
    void this.pump();
  }

  private async start(): Promise<void> {
    const { after, history = 0 } = this.options as RoomOptions;
    if (after) return void (this.log = new History({ ...after }, true));
    const { first, last, messages, change } = await this.read(0, true, 1);
    const seq = Math.max(last - history, first - 1, 0);
    this.log = new History({ seq, time: seq === last ? (messages[0]?.time ?? 0) : 0 }, false);
    this.log.changes = change;
  }

  /** Delivers the messages that are ready, and fetches the missing ones. */
  private async pump(): Promise<void> {
    const log = this.log;
    if (!log || !this.drain(log) || this.fetching) return;
    this.fetching = true;
    while (this.drain(log) && log.behind && this.present) {
      const { epoch } = this.session;
      const { from, unchecked } = log;
      log.stale = false;
      try {
        const page = await this.read(from);
        if (epoch !== this.session.epoch) continue;
        if (unchecked && log.rolledBack(page)) await this.rewind(log, page.last);
        else for (const message of log.addPage(from, page)) this.reportEdit(message);
        if (page.last >= from || !this.drain(log) || log.stale || !log.behind || log.from !== from) continue;
      } catch (cause) {
        const error = toError(cause);
        log.stale = true;
        if (!this.closed && !transient(error) && epoch === this.session.epoch) this.session.error(error);
      }
      if (!this.closed) await this.retry.wait(500); // the fetch made no progress
    }
    this.fetching = false;
  }

  /** Delivers the messages that are ready, and reports whether the game wants more. */
  private drain(log: History): boolean {
    while (!this.closed && this.hasListener("message")) {
      const next = log.take();
      if (next === undefined) return true;
      if (typeof next === "number") this.emit("gone", next);
      else {
        this.noteRevision(next);
        this.emit("message", next);
      }
    }
    return false;
  }

  /** Moves the position back to the last message that survived a rollback. */
  private async rewind(log: History, last: number): Promise<void> {
    const newest = log.position.time || (this.session.setBackAt || Infinity) - 1;
    let kept: ChatMessage | undefined;
    for (let from = Math.min(last, log.position.seq); from > 0 && !kept;) {
      const { messages } = await this.read(from, true);
      kept = messages.filter((message) => message.time <= newest).at(-1);
      from = Math.min(messages[0]?.seq ?? 0, from) - 1;
    }
    log.position = { seq: kept?.seq ?? 0, time: kept?.time ?? 0 };
    log.reconnected();
    this.revisions.clear();
    this.emit("reset", log.position.seq);
  }

  private reportEdit(message: ChatMessage): void {
    if (this.noteRevision(message)) this.emit("change", message);
  }

  /** Records a message's revision, and reports whether it is new. */
  private noteRevision({ seq, revision }: ChatMessage): boolean {
    if (revision <= (this.revisions.get(seq) ?? 0)) return false;
    this.revisions.delete(seq);
    if (this.revisions.set(seq, revision).size > RECENT) this.revisions.delete(this.revisions.keys().next().value!);
    return true;
  }

  /** @internal */
  protected override listened(name: keyof RoomEvents): void {
    super.listened(name);
    void this.pump();
  }

  /** @internal */
  override receive(push: Push): void {
    super.receive(push);
    const log = this.log;
    if (push.name === "chat.signal") this.deliver("signal", push.body);
    if (!log) return;
    switch (push.name) {
      case "chat.at":
        log.exists(push.body.last);
        if (push.body.change > log.changes) log.missed();
        break;
      case "presence.entered":
        log.exists(push.body.last);
        break;
      case "chat.message":
        log.add(push.body.message);
        break;
      case "chat.changed": {
        const { message } = push.body;
        if (message.revision === log.changes + 1) log.changes++;
        if (message.seq > log.position.seq) log.add(message);
        else this.reportEdit(message);
        break;
      }
      default:
        return;
    }
    void this.pump();
  }

  /** @internal */
  override reconnected(present: boolean, resumed: boolean): void {
    this.log?.reconnected();
    if (!resumed) this.revisions.clear();
    super.reconnected(present, resumed);
  }

  /** @internal */
  override missed(): void {
    super.missed();
    this.log?.missed();
    this.retry.ring();
    queueMicrotask(() => void this.pump()); // not while the session is still updating its other streams
  }
}
