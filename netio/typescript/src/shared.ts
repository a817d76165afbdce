import { guarded } from "./emitter.ts";
import { applyFrame, own, type Copy } from "./patch.ts";
import { ASK_WHOLE, Pieces } from "./pieces.ts";
import { Timeline } from "./timeline.ts";

/** The op codes of a match that shares state. */
export const OP_JSON = -2;
export const OP_BINARY = -3;

/** The server answers one request a second, and sends at least one frame a second. */
const ASK_EVERY = 1000;
const SILENCE_MAX = 2500;
/** For this long after a report, a tick without a frame was probably skipped, and not uneventful. */
const BUSY_FOR = 1000;
const EMPTY = Object.freeze({});

/** Keeps a player's copy of a match's shared state, and asks for the whole state whenever that may be wrong. */
export class Replica<S> {
  readonly timeline = new Timeline<S>();
  copy?: Copy;
  /** The server expects reports. */
  paced = false;
  private readonly pieces = new Pieces();
  private trustUntil = -Infinity;
  /** The copy has been out of date at some time since its latest frame. */
  private stale = false;
  private busyUntil = -Infinity;
  private askAt = -Infinity;

  /** `send` reports whether it could send the data. */
  constructor(private readonly send: (data: Uint8Array) => boolean) {}

  get state(): S {
    return (this.copy?.state ?? EMPTY) as S;
  }

  /** Reports whether the frame has repaired the copy. It throws if the frame is malformed. */
  receive(data: Uint8Array, now: number): boolean {
    this.stale ||= !this.isCurrent(now);
    this.trustUntil = -Infinity;
    const before = this.copy;
    const frame = this.pieces.add(data);
    const copy = typeof frame === "string" ? undefined : applyFrame(before, frame);
    // A whole frame is not always a repair: a match's last tick also sends one.
    const repaired = !!before && !!copy?.whole && (this.stale || copy.epoch !== before.epoch);
    if (copy) {
      this.copy = copy;
      this.stale = false;
      this.timeline.add(copy, before, now, now < this.busyUntil);
    }
    if (copy || frame === "more") this.trustUntil = now + SILENCE_MAX;
    this.check(now);
    return repaired;
  }

  /** Asks at once, because the session or the host has changed. */
  renew(now: number): void {
    this.trustUntil = this.askAt = -Infinity;
    this.check(now);
  }

  /** True while frames or pieces arrive as they should. */
  isCurrent(now: number): boolean {
    return now <= this.trustUntil;
  }

  /** Sends the request or the report that is due. */
  check(now: number): void {
    if (this.isCurrent(now)) {
      if (this.paced && this.pieces.isReportDue && this.pieces.report(this.send)) this.busyUntil = now + BUSY_FOR;
    } else if (now >= this.askAt && this.ask()) {
      this.askAt = now + ASK_EVERY;
    }
  }

  /** Asks for frames. After a mere silence, the copy is still good, so a report is enough. */
  private ask(): boolean {
    if (!this.paced) return this.send(new Uint8Array());
    const intact = this.trustUntil !== -Infinity;
    return intact ? this.pieces.report(this.send) : this.send(ASK_WHOLE);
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
