import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

/** Options that every request accepts. */
export interface CallOptions {
  /** Stops waiting for the reply. A write that was already sent may still take effect. */
  signal?: AbortSignal;
  /** Lets the SDK resend a request that has no request id, such as a function call, if its reply is lost. */
  idempotent?: boolean;
}

/**
 * Decides how a request is sent, and whether it is resent when its reply is lost.
 *
 * - read: has no effect.
 * - numbered: a write with a request id, which the server applies once.
 * - unnumbered: an idempotent write, whose request id is zero.
 * - repeatable: has an effect that is safe to repeat.
 * - once: has an effect that a retry would repeat, so it is not resent.
 */
export type Mode = "read" | "numbered" | "unnumbered" | "repeatable" | "once";

/** Describes one kind of request. */
export interface Operation<Q, R> {
  name: string;
  kind: number;
  mode: Mode;
  write: (w: Writer, request: Q) => unknown;
  read: (r: Reader) => R;
}

/** Sends a request. Requests in the same lane are applied in the order of the calls. */
export type Send = <Q, R>(op: Operation<Q, R>, request: Q, options?: CallOptions, lane?: string) => Promise<R>;
