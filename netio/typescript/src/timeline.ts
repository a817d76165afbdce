import type { Copy } from "./patch.ts";

/** Options for Match.smooth. */
export interface SmoothOptions {
  /** The value is an angle, and turns the shorter way. Give the size of a full turn, or true for radians. */
  angle?: number | boolean;
  /** A change larger than this in one tick is a jump, which is not blended. */
  snap?: number;
}

/** The clock follows the least delayed frame of the last one to two of these periods. */
const WINDOW = 2000;
const SNAPSHOTS_MAX = 8;

/** Keeps the latest states of a match, and the offset of the server's clock. All times are in milliseconds. */
export class Timeline<S> {
  private snapshots: { time: number; state: S }[] = [];
  private offsets: [number, number] = [-Infinity, -Infinity];
  private windowEnds = 0;
  private period = 0;

  add(copy: Copy, before: Copy | undefined, now: number): void {
    if (copy.epoch !== before?.epoch || copy.time < before.time) {
      this.snapshots = []; // another node runs the match, perhaps from an earlier tick
      this.offsets.fill(-Infinity);
    }
    if (now > this.windowEnds) [this.offsets, this.windowEnds] = [[-Infinity, this.offsets[0]], now + WINDOW];
    this.offsets[0] = Math.max(this.offsets[0], copy.time - now);
    this.period = 1000 / copy.rate;
    const last = this.snapshots.at(-1);
    // Nothing moved during the ticks that had no frame.
    if (last && copy.tick > before!.tick + 1) this.snapshots.push({ ...last, time: copy.time - this.period });
    this.snapshots.push({ time: copy.time, state: copy.root.value as S });
    this.snapshots.splice(0, this.snapshots.length - SNAPSHOTS_MAX);
  }

  /** Returns the server's time of a frame that would arrive now without any extra delay. */
  arriving(now: number): number {
    return now + Math.max(...this.offsets);
  }

  /** Returns the selected number as it was two ticks ago, or as it first appeared since then. */
  blend(select: (state: S) => unknown, { angle, snap = Infinity }: SmoothOptions, now: number): number | undefined {
    const moment = this.arriving(now) - 2 * this.period;
    let from: number | undefined;
    let since = 0;
    for (const [i, { time, state }] of this.snapshots.entries()) {
      if ((this.snapshots[i + 1]?.time ?? Infinity) <= moment) continue;
      const to = numberIn(state, select);
      if (to === undefined || time <= moment) [from, since] = [to, time];
      else if (from === undefined) return to;
      else {
        const turn = angle === true ? 2 * Math.PI : angle;
        const change = to - from - (turn ? turn * Math.round((to - from) / turn) : 0);
        return Math.abs(change) > snap ? from : from + (change * (moment - since)) / (time - since);
      }
    }
    return from;
  }
}

function numberIn<S>(state: S, select: (state: S) => unknown): number | undefined {
  try {
    const value = select(state);
    return typeof value === "number" ? value : undefined;
  } catch {
    return undefined; // the entity did not exist yet
  }
}
