import { claimsOf } from "./login.ts";
import type { StreamId } from "./values.ts";

/** Keeps a session for the next run of the game. Only one running client may use it. */
export type SessionStore = Pick<Storage, "getItem" | "setItem" | "removeItem">;

/** What a client needs to continue the session of an earlier run. */
export interface SavedSession {
  session: string;
  resume: number[];
  streams: StreamId[];
  leaving: StreamId[];
  tickets: string[];
}

/** Returns a name for a player that does not reveal the credential. */
function keyOf(credential: string): string {
  const { uid, sub } = claimsOf(credential);
  let hash = 0x811c9dc5;
  for (const char of String(uid ?? sub ?? credential)) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  return `throng.session.${(hash >>> 8).toString(16)}`;
}

/**
 * Stores the session. A game's own store is written after every change. A browser's sessionStorage has the session only
 * between two pages, because a duplicated tab gets a copy of it and would take the session from the original.
 */
export class Saver {
  /** The session of the earlier run. */
  loaded?: SavedSession;
  private key?: string;
  private hidden = false;

  constructor(
    private readonly store: SessionStore | boolean,
    private readonly current: () => SavedSession | undefined,
    private readonly report: (error: unknown) => void,
  ) {}

  /** Returns the resume token of the player's earlier run, if there is one. */
  load(credential: string): Uint8Array | undefined {
    if (!this.key && this.store) {
      this.key = keyOf(credential);
      this.use((store, key) => {
        const saved = JSON.parse(store.getItem(key) ?? "null") as SavedSession | null;
        if (saved && [saved.resume, saved.streams, saved.leaving, saved.tickets].every(Array.isArray))
          this.loaded = saved;
      });
      this.onPage();
      for (const name of ["pagehide", "pageshow"]) globalThis.addEventListener?.(name, this.onPage);
    }
    return this.loaded && Uint8Array.from(this.loaded.resume);
  }

  save(): void {
    if (this.store !== true || this.hidden) this.write(this.current() ?? this.loaded);
  }

  /** Forgets the session. A client that never connected leaves the earlier one for the next attempt. */
  close(): void {
    if (!this.current()) this.write(this.loaded);
    else if (this.store !== true) this.write();
    for (const name of ["pagehide", "pageshow"]) globalThis.removeEventListener?.(name, this.onPage);
    this.key = undefined;
  }

  private readonly onPage = (event?: Event): void => {
    if ((this.hidden = event?.type === "pagehide")) this.save();
    else if (this.store === true) this.write();
  };

  private write(saved?: SavedSession): void {
    this.use((store, key) => (saved ? store.setItem(key, JSON.stringify(saved)) : store.removeItem(key)));
  }

  private use(act: (store: SessionStore, key: string) => void): void {
    try {
      if (this.key && typeof this.store === "object") act(this.store, this.key);
      else if (this.key && "addEventListener" in globalThis) act(globalThis.sessionStorage, this.key);
    } catch (error) {
      if (this.store !== true) this.report(error); // a worker or a sandboxed frame has no sessionStorage
    }
  }
}
