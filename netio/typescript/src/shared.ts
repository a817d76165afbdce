import { guarded } from "./emitter.ts";
import { applyFrame, own, type Copy } from "./patch.ts";
import { Timeline } from "./timeline.ts";

/** The op codes of a match that shares state. */
export const [OP_JSON, OP_BINARY] = [-2, -3];

/** The server answers one request a second, and sends at least one frame a second. */
const ASK_EVERY = 1000;
const SILENCE_MAX = 2500;
const EMPTY = Object.freeze({});

/** Keeps a player's copy of a match's shared state, and asks for the whole state whenever that may be wrong. */
export class Replica<S> {
  readonly timeline = new Timeline<S>();
  copy?: Copy;
  private trustUntil = -Infinity;
  private askAt = -Infinity;

  /** `ask` reports whether it could send the request. */
  constructor(private readonly ask: () => boolean) {}

  get state(): S {
    return (this.copy?.root.value ?? EMPTY) as S;
  }

  /** Reports whether the frame has repaired the copy. It throws if the frame is malformed. */
  receive(frame: Uint8Array, now: number): boolean {
    this.trustUntil = -Infinity;
    const [before, copy] = [this.copy, applyFrame(this.copy, frame)];
    if (copy) {
      this.timeline.add((this.copy = copy), before, now);
      this.trustUntil = now + SILENCE_MAX;
    }
    this.check(now);
    return !!before && !!copy?.whole;
  }

  /** Asks at once, because the session or the host has changed. */
  renew(now: number): void {
    this.trustUntil = this.askAt = -Infinity;
    this.check(now);
  }

  check(now: number): void {
    if (now > this.trustUntil && now >= this.askAt && this.ask()) this.askAt = now + ASK_EVERY;
  }
}

/** An object keyed by id, or an array. */
export type Collection<T> = Readonly<Record<string, T>> | readonly T[] | null | undefined;

/** The callbacks of Match.each. In an array, the key is the index. */
export interface EachCallbacks<T> {
  add?(item: T, key: string): void;
  change?(item: T, key: string, before: T): void;
  remove?(item: T, key: string): void;
}

/** Reports the differences between two collections. Unchanged items are the same objects. */
export function compare<T>(before: Collection<T>, now: Collection<T>, to: EachCallbacks<T>): void {
  if (before === now) return;
  for (const [key, item] of Object.entries(before ?? {})) {
    if (own(now, key) === undefined) guarded(() => to.remove?.(item, key));
  }
  for (const [key, item] of Object.entries(now ?? {})) {
    const old = own(before, key) as T | undefined;
    if (old !== item) guarded(() => (old === undefined ? to.add?.(item, key) : to.change?.(item, key, old)));
  }
}
