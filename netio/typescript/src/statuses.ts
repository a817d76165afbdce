import { invalid, toError, transient } from "./errors.ts";
import { FOLLOW, UNFOLLOW } from "./frames.ts";
import type { PresenceChangedEvent } from "./protocol.gen.ts";
import type { Session } from "./session.ts";
import { Alarm } from "./time.ts";
import { parseId } from "./values.ts";

/** The status of a followed user. */
export interface Status {
  user: string;
  online: boolean;
  /** The text that the user has set. It is empty if the user is offline. */
  status: string;
}

/** The most users in one request. */
const USERS_MAX = 100;

function parseIds(ids: readonly string[]): string[] {
  if (typeof ids !== "object") throw invalid("expected an array of user ids");
  return ids.map(parseId);
}

interface Followed extends Status {
  version: number; // counts the pushes, to detect a read that one has overtaken
}

/** Follows the statuses of other users. */
export class Statuses {
  private readonly users = new Map<string, Followed>();
  private readonly stale = new Set<string>();
  private readonly retry = new Alarm();
  private running = false;
  private tracks = false; // a hook of the game rules out presence.follow, so each status is a hidden stream

  constructor(private readonly session: Session) {}

  async follow(ids: readonly string[]): Promise<Status[]> {
    const users = parseIds(ids);
    const added = users.filter((user) => !this.users.has(user));
    for (const user of added) this.users.set(user, { user, online: false, status: "", version: 0 });
    try {
      for (let i = 0; i < users.length; i += USERS_MAX) await this.subscribe(users.slice(i, i + USERS_MAX));
    } catch (error) {
      for (const user of added) this.users.delete(user);
      throw error;
    }
    return users.map((user) => ({
      user,
      online: !!this.users.get(user)?.online,
      status: this.users.get(user)?.status ?? "",
    }));
  }

  async unfollow(ids: readonly string[]): Promise<void> {
    const users = parseIds(ids).filter((user) => this.users.delete(user));
    const { internal, connection } = this.session;
    if (this.tracks) await Promise.all(users.map((user) => internal.presence.untrack({ stream: `status:${user}` })));
    for (let i = 0; i < users.length && !this.tracks; i += USERS_MAX) {
      await connection.requests.send(UNFOLLOW, users.slice(i, i + USERS_MAX), {}, "follow", true);
    }
  }

  private async subscribe(users: string[]): Promise<void> {
    const { internal, connection } = this.session;
    if (!this.tracks) {
      await connection.requests.send(FOLLOW, users, {}, "follow", true).catch((error) => {
        if (!(this.tracks = toError(error).code === "UNIMPLEMENTED")) throw error;
      });
    }
    if (this.tracks)
      await Promise.all(users.map((user) => internal.presence.track({ stream: `status:${user}`, hidden: true })));
    const versions = users.map((user) => this.users.get(user)?.version);
    const online = (await internal.session.online({ users })).users;
    await Promise.all(users.map((user, i) => this.read(user, versions[i], online.includes(user))));
  }

  private async read(user: string, version: number | undefined, online: boolean): Promise<void> {
    const page = online ? await this.session.internal.presence.list({ stream: `status:${user}` }) : undefined;
    const followed = this.users.get(user);
    if (followed && followed.version === version) this.set(followed, page?.members.at(-1)?.status);
  }

  private set(followed: Followed, status: string | undefined): void {
    const next = { user: followed.user, online: status !== undefined, status: status ?? "" };
    if (next.online === followed.online && next.status === followed.status) return;
    Object.assign(followed, next);
    this.session.events.emit("status", next);
  }

  changed(e: PresenceChangedEvent): void {
    const followed = e.stream.startsWith("status:") && this.users.get(e.stream.slice("status:".length));
    if (!followed) return;
    followed.version++;
    const latest = e.updated.at(-1) ?? e.joined.at(-1);
    if (latest ?? e.count === 0) return this.set(followed, e.count === 0 ? undefined : latest?.status);
    this.stale.add(followed.user); // one of several sessions has left
    void this.catchUp();
  }

  /** Follows all users again, because follows end with the connection. */
  reconnected(): void {
    for (const user of this.users.keys()) this.stale.add(user);
    this.retry.ring();
    void this.catchUp();
  }

  private async catchUp(): Promise<void> {
    if (this.running) return;
    this.running = true;
    while (this.stale.size > 0 && this.session.connection.state !== "closed") {
      const users = [...this.stale]
        .slice(0, USERS_MAX)
        .filter((user) => this.stale.delete(user) && this.users.has(user));
      try {
        if (users.length > 0) await this.subscribe(users);
      } catch (cause) {
        const error = toError(cause);
        if (!transient(error)) this.session.error(error);
        else for (const user of users) this.stale.add(user);
        await this.retry.wait(1000);
      }
    }
    this.running = false;
  }
}
