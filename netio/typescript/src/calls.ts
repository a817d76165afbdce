// Sends the calls of one match until they are answered. The protocol's page specifies them.

import { invalid, ThrongError } from "./errors.ts";
import { DEPTH_MAX } from "./named.ts";
import type { MatchDataEvent } from "./protocol.gen.ts";
import { Reader } from "./reader.ts";
import { now, onAbort } from "./time.ts";
import { randomBytes, toHex } from "./values.ts";
import { Writer } from "./writer.ts";

export const OP_CALL = -6;
/** The match has resumed from a checkpoint. */
export const OP_RESUMED = -1;

/** The most calls that may wait, and the widest range of numbers that the match accepts. */
const CALLS_MAX = 32;
/** Every server accepts this much. Its refusal of more would not name the call, which would then block later ones. */
const MESSAGE_BYTES_MAX = 16_000;
/** The most bytes that a call's frame adds to its message. */
const EXTRA_BYTES = 128;
const OVERDUE_MIN = 1000;
const OVERDUE_MAX = 5000;

type Outcome = { value: unknown } | ThrongError;

interface Call {
  name: string;
  /** The encoded array of the name and the data. */
  message: Uint8Array;
  deadline: number;
  /** It is 0 until the call is first sent, so that a call which fails earlier leaves no gap. */
  number: number;
  sends: number;
  /** Unset while the call has to be sent. */
  overdueAt?: number;
  answer?: Outcome;
  settle(outcome: Outcome): void;
}

/** The limits of the client's requests. */
interface Limits {
  readonly timeout: number;
  readonly frameBytesMax: number;
}

/** Numbers a match's calls, and repeats them until they are answered or time out. */
export class Calls {
  /** The match answers calls. */
  offered = false;

  private readonly caller = toHex(randomBytes(12));
  private waiting: Call[] = []; // in the order of the calls
  private lastNumber = 0;
  private shares = false;
  /** The shared state may be missing the effect of a call, so answers wait for the next frame. */
  private behind = false;

  /** `send` reports whether it could send the data. */
  constructor(
    private readonly limits: Limits,
    private readonly send: (data: Uint8Array) => boolean,
  ) {}

  joined(reply: { calls: boolean; shares: boolean }): void {
    this.offered = reply.calls;
    this.shares = reply.shares;
  }

  add(name: string, message: Uint8Array, signal?: AbortSignal): Promise<unknown> {
    if (!this.offered) {
      const why = "this match does not answer calls: it needs a handler from defineMatch";
      throw new ThrongError("FAILED_PRECONDITION", why);
    }
    if (this.waiting.length >= CALLS_MAX) {
      throw new ThrongError("RESOURCE_EXHAUSTED", `${CALLS_MAX} calls are waiting for the match`, { retryAfter: 1000 });
    }
    return new Promise((resolve, reject) => {
      let unsubscribe = (): void => {};
      const settle = (outcome: Outcome): void => {
        unsubscribe();
        if (outcome instanceof ThrongError) reject(outcome);
        else resolve(outcome.value);
      };
      const call: Call = { name, message, deadline: now() + this.limits.timeout, number: 0, sends: 0, settle };
      this.waiting.push(call);
      unsubscribe = onAbort(signal, (error) => this.giveUp(call, error));
      this.flush();
    });
  }

  /** Fails the calls that cannot go on, and sends those that are due, in order. */
  flush(): void {
    const time = now();
    // This precedes sending, because after a long sleep the match may have forgotten the caller.
    for (const call of this.waiting) {
      const problem = this.check(call, time);
      if (problem) this.giveUp(call, problem);
    }
    if (this.waiting.some((call) => !call.answer && time > (call.overdueAt ?? Infinity))) this.markLost();
    for (const call of this.waiting) {
      if (call.answer || call.overdueAt !== undefined) continue;
      if (!this.transmit(call, time)) return;
    }
  }

  /** Sends all unanswered calls again, because they or their answers may have been lost. */
  resend(): void {
    this.markLost();
    this.flush();
  }

  private markLost(): void {
    this.behind = this.shares; // frames may have been lost too
    for (const call of this.waiting) call.overdueAt = undefined;
  }

  private check(call: Call, time: number): ThrongError | undefined {
    const most = Math.min(MESSAGE_BYTES_MAX, this.limits.frameBytesMax - EXTRA_BYTES);
    if (call.message.length > most) return invalid(`it has ${call.message.length} bytes, but the limit is ${most}`);
    if (time > call.deadline) return new ThrongError("DEADLINE_EXCEEDED", `no answer in ${this.limits.timeout} ms`);
    return undefined;
  }

  private transmit(call: Call, time: number): boolean {
    const number = call.number || this.lastNumber + 1;
    const oldest = this.waiting[0]!.number || number;
    if (number >= oldest + CALLS_MAX) return false;
    const w = new Writer().array(5).string(this.caller).number(number).number(oldest);
    if (!this.send(w.raw(call.message.subarray(1)).result)) return false;
    call.number = number;
    this.lastNumber = Math.max(this.lastNumber, number);
    call.overdueAt = time + Math.min(OVERDUE_MIN * 2 ** call.sends, OVERDUE_MAX);
    call.sends++;
    return true;
  }

  /** Handles match data, if it is an answer. In a match without calls, a game may use the op code for its own data. */
  take({ opCode, sender, data }: MatchDataEvent): boolean {
    if (!this.offered || opCode !== OP_CALL || sender) return false;
    const [caller, number, value, error, unknown] = decode(data);
    const call = this.waiting.find((call) => call.sends > 0 && call.number === number);
    if (!call || caller !== this.caller) return true;
    if (typeof error !== "string") call.answer ??= { value: value ?? undefined };
    else if (unknown) call.answer ??= new ThrongError("UNKNOWN", error, { outcomeUnknown: true });
    else call.answer ??= invalid(error);
    this.release();
    return true;
  }

  /** Notes a frame of shared state, and whether it has brought the copy up to date. */
  noteFrame(applied: boolean): void {
    this.behind = !applied;
    this.release();
  }

  private release(): void {
    if (this.behind) return;
    for (const call of this.waiting) if (call.answer) this.finish(call, call.answer);
  }

  end(reason: ThrongError): void {
    for (const call of this.waiting) this.giveUp(call, reason);
  }

  /** Fails a call, unless its answer has arrived. */
  private giveUp(call: Call, why: ThrongError): void {
    const message = `the call ${JSON.stringify(call.name)} has failed: ${why.message}`;
    const details = { ...why, cause: why.cause, outcomeUnknown: call.sends > 0 };
    this.finish(call, call.answer ?? new ThrongError(why.code, message, details));
  }

  private finish(call: Call, outcome: Outcome): void {
    this.waiting = this.waiting.filter((other) => other !== call);
    call.settle(outcome);
  }
}

/** Returns the fields of an answer, or none if it is malformed. Its call is then repeated, and times out. */
function decode(data: Uint8Array): unknown[] {
  try {
    const fields: unknown = new Reader(data).any(DEPTH_MAX + 1);
    return Array.isArray(fields) ? fields : [];
  } catch {
    return [];
  }
}
