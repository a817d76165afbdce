import type { Code, Reason } from "./protocol.gen.ts";

/** The optional properties of a ThrongError. */
export type ErrorDetails = Partial<
  Pick<ThrongError, "reason" | "retryAfter" | "outcomeUnknown" | "fromScript" | "goodbye" | "trace" | "result">
> & { cause?: unknown };

/** Every promise of this SDK rejects with a ThrongError. */
export class ThrongError extends Error {
  override readonly name = "ThrongError";
  /** The category of the error, such as "NOT_FOUND". */
  readonly code: Code;
  /** A stable name for the cause, such as "party.full". Compare it instead of the message. */
  readonly reason: Reason | undefined;
  /** The milliseconds to wait before a retry, or 0 if retrying will not help. */
  readonly retryAfter: number;
  /** True if the request may have taken effect. If false, it had no effect, unless a script failed halfway. */
  readonly outcomeUnknown: boolean;
  /** True if the game's server code raised the error. */
  readonly fromScript: boolean;
  /** The number of the reason for which the server closed the connection, or 0. */
  readonly goodbye: number;
  /** Identifies the request in the server's log. Empty if the server did not answer. */
  readonly trace: string;
  /** The text that the handler of an ended match has set with matchResult. */
  readonly result?: string;

  constructor(code: Code, message: string, details: ErrorDetails = {}) {
    super(message, "cause" in details ? { cause: details.cause } : undefined);
    this.code = code;
    this.reason = details.reason;
    this.retryAfter = details.retryAfter ?? 0;
    this.outcomeUnknown = details.outcomeUnknown ?? false;
    this.fromScript = details.fromScript ?? false;
    this.goodbye = details.goodbye ?? 0;
    this.trace = details.trace ?? "";
    this.result = details.result;
  }
}

export const invalid = (message: string): ThrongError => new ThrongError("INVALID_ARGUMENT", message);

export const unavailable = (message: string, details?: ErrorDetails): ThrongError =>
  new ThrongError("UNAVAILABLE", message, { retryAfter: 100, ...details });

/** Returns the error for an aborted signal. AbortSignal.timeout gives DEADLINE_EXCEEDED. */
export function aborted(signal: AbortSignal): ThrongError {
  const cause: unknown = signal.reason;
  if (cause instanceof ThrongError) return cause;
  return (cause as Error | undefined)?.name === "TimeoutError"
    ? new ThrongError("DEADLINE_EXCEEDED", "the signal timed out", { cause })
    : new ThrongError("CANCELLED", "the signal was aborted", { cause });
}

export const toError = (cause: unknown): ThrongError =>
  cause instanceof ThrongError ? cause : new ThrongError("INTERNAL", String(cause), { cause });

/** Reports whether trying again later, or on another node, may succeed. */
export function transient(error: ThrongError): boolean {
  if (error.goodbye) return error.goodbye < 2000;
  return error.retryAfter > 0 || ["UNAVAILABLE", "DEADLINE_EXCEEDED", "ABORTED", "INTERNAL"].includes(error.code);
}
