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
const SNAPSHOTS_MAX = 80;
/** Drawing lags by two periods, and by up to this much more if frames arrive unevenly. */
const EXTRA_DELAY_MAX = 500;
/** The share by which drawing slows down or speeds up while that delay changes. */
const SLOWDOWN = 0.3;
const SPEEDUP = 0.05;

/** Keeps the latest states of a match, and the offset of the server's clock. All times are in milliseconds. */
export class Timeline<S> {
  private snapshots: { time: number; state: S }[] = [];
  private offsets: [number, number] = [-Infinity, -Infinity];
  private jitters: [number, number] = [0, 0]; // the longest delay of a frame beyond the shortest
  private windowEnds = 0;
  private period = 0;
  private extraDelay = 0;
  private drawnAt?: number;

  /** `skipping` means that the server may have left out ticks in which something moved. */
  add(copy: Copy, before: Copy | undefined, now: number, skipping: boolean): void {
    if (copy.epoch !== before?.epoch || copy.time < before.time) {
      this.snapshots = []; // another node runs the match, perhaps from an earlier tick
      this.offsets.fill(-Infinity);
    }
    if (now > this.windowEnds) {
      this.offsets = [-Infinity, this.offsets[0]];
      this.jitters = [0, this.jitters[0]];
      this.windowEnds = now + WINDOW;
    }
    this.offsets[0] = Math.max(this.offsets[0], copy.time - now);
    this.jitters[0] = Math.max(this.jitters[0], this.arriving(now) - copy.time);
    this.period = 1000 / copy.rate;
    if (this.drawnAt === undefined) this.snapshots.length = 0; // keeping states costs time in the garbage collector
    const last = this.snapshots.at(-1);
    const rested = last && copy.tick > before!.tick + 1 && !skipping;
    if (rested) this.snapshots.push({ ...last, time: copy.time - this.period });
    this.snapshots.push({ time: copy.time, state: copy.state as S });
    const needed = copy.time - 2 * this.period - EXTRA_DELAY_MAX;
    while (this.snapshots.length > SNAPSHOTS_MAX || (this.snapshots[1]?.time ?? needed) < needed)
      this.snapshots.shift();
  }

  /** Returns the server's time of a frame that would arrive now without any extra delay. */
  arriving(now: number): number {
    return now + Math.max(...this.offsets);
  }

  /** Returns the server's time to draw. It is far enough back that the next frame has usually arrived. */
  private moment(now: number): number {
    const wanted = Math.min(Math.max(Math.max(...this.jitters) - this.period, 0), EXTRA_DELAY_MAX);
    const elapsed = now - (this.drawnAt ?? now);
    this.drawnAt = now;
    if (wanted > this.extraDelay) this.extraDelay = Math.min(wanted, this.extraDelay + SLOWDOWN * elapsed);
    else this.extraDelay = Math.max(wanted, this.extraDelay - SPEEDUP * elapsed);
    return this.arriving(now) - 2 * this.period - this.extraDelay;
  }

  /** Returns the selected number as it was at the moment to draw, or as it first appeared since then. */
  blend(select: (state: S) => unknown, { angle, snap = Infinity }: SmoothOptions, now: number): number | undefined {
    const moment = this.moment(now);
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
