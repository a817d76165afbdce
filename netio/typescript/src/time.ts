import { aborted } from "./errors.ts";

let elapsed = 0;
let lastWall = Date.now();
let lastSteady = performance.now();

/**
 * Returns milliseconds on a clock that never goes back and keeps running while the device sleeps. The wall clock lacks
 * the first property, and performance.now() the second.
 */
export function now(): number {
  const wall = Date.now();
  const steady = performance.now();
  const passed = steady - lastSteady;
  elapsed += wall - lastWall > passed + 1000 ? wall - lastWall : passed;
  lastWall = wall;
  lastSteady = steady;
  return elapsed;
}

/** Returns between half and one and a half times the delay, so that many clients do not act at once. */
export const jitter = (ms: number): number => ms * (0.5 + Math.random());

/** Calls the function when the signal is aborted. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal | undefined, act: (error: ReturnType<typeof aborted>) => void): () => void {
  if (!signal) return () => {};
  const listener = (): void => act(aborted(signal));
  if (signal.aborted) listener();
  else signal.addEventListener("abort", listener);
  return () => signal.removeEventListener("abort", listener);
}

/** A pause that can be cut short. A ring with no pause in progress ends the next one. */
export class Alarm {
  private rung = false;
  private wake?: () => void;

  ring(): void {
    this.rung = true;
    this.wake?.();
  }

  /** Waits for a ring or the timeout, and reports whether it rang. */
  async wait(ms: number): Promise<boolean> {
    if (!this.rung) {
      let timer: ReturnType<typeof setTimeout> | undefined;
      await new Promise<void>((resolve) => (timer = setTimeout((this.wake = resolve), ms)));
      clearTimeout(timer);
    }
    const rung = this.rung;
    this.rung = false;
    return rung;
  }
}
