import { invalid, ThrongError, toError, unavailable } from "./errors.ts";
import { ERROR, frame, HEADER_BYTES, NO_REPLY, readError, type Welcome } from "./frames.ts";
import { BACKLOG_BYTES_MAX, type Link } from "./link.ts";
import type { CallOptions, Mode, Operation } from "./operation.ts";
import { Reader } from "./reader.ts";
import { now, onAbort } from "./time.ts";
import { Writer } from "./writer.ts";

/** Limits on the game's unanswered requests, which pile up while the client is offline. */
const CALLS_MAX = 4096;
const CALLS_BYTES_MAX = 16 << 20;
/** The widest range of write numbers that the server accepts. */
const WINDOW_MAX = 64;
/** The most bytes that a request id adds to a body. */
const ID_BYTES = 20;

interface Call {
  name: string;
  kind: number;
  mode: Mode;
  body: Uint8Array;
  lane: string | undefined;
  /** The SDK's own request. It is not limited, and waits neither for its lane nor for streams. */
  internal: boolean;
  deadline: number;
  /** Has a place in its window, which it keeps while it waits for a retry. */
  admitted: boolean;
  seq: number;
  /** The frame id while a reply is awaited, or 0. */
  id: number;
  retries: number;
  notBefore: number;
  /** An earlier attempt may have taken effect. */
  maybeDone: boolean;
  lastError?: ThrongError;
  /** Unset once the caller has its result. */
  settle?: (result: Reader | ThrongError) => void;
}

/** Queues requests, sends them within the server's limits, and retries them until they are answered or time out. */
export class Requests {
  /** Returns true while the game's requests must wait, because streams are being entered again. */
  held = (): boolean => false;

  private readonly calls = new Set<Call>(); // in the order of the calls
  private readonly writes = new Set<Call>(); // the admitted numbered writes, by seq
  private readonly sent = new Map<number, Call>();
  private others = 0; // admitted calls that are not numbered
  private bytes = 0;
  private lastSeq = 0;
  private lastId = 0;
  private throttledUntil = 0;
  private link?: Link;
  private paused?: { posts: Uint8Array<ArrayBuffer>[]; bytes: number }; // during a move
  private limits = { requestsMax: 1, frameBytesMax: 0, trace: "" };
  private closed?: ThrongError;

  constructor(
    readonly timeout: number,
    private readonly report: (error: ThrongError) => void,
  ) {}

  get frameBytesMax(): number {
    return this.limits.frameBytesMax;
  }

  get inFlight(): number {
    return this.sent.size;
  }

  /** True if one of the game's writes is unanswered. */
  get writing(): boolean {
    return [...this.calls].some((call) => call.mode !== "read" && call.settle);
  }

  send<Q, R>(op: Operation<Q, R>, request: Q, options: CallOptions = {}, lane?: string, internal = false): Promise<R> {
    return new Promise((resolve, reject) => {
      if (this.closed) throw this.closed;
      const w = new Writer();
      op.write(w, request);
      const body = w.result;
      this.checkSize(op.name, HEADER_BYTES + ID_BYTES + body.length);
      if (!internal && (this.calls.size >= CALLS_MAX || this.bytes + body.length > CALLS_BYTES_MAX)) {
        throw new ThrongError("RESOURCE_EXHAUSTED", "too many requests are waiting for the server", {
          retryAfter: 1000,
        });
      }
      const mode = op.mode === "once" && options.idempotent ? "repeatable" : op.mode;
      const deadline = now() + this.timeout;
      const progress = { admitted: false, seq: 0, id: 0, retries: 0, notBefore: 0, maybeDone: false };
      const call: Call = { name: op.name, kind: op.kind, mode, body, lane, internal, deadline, ...progress };
      let unsubscribe = (): void => {};
      call.settle = (result) => {
        unsubscribe();
        try {
          if (result instanceof Reader) resolve(op.read(result));
          else reject(result);
        } catch (cause) {
          reject(new ThrongError("INTERNAL", toError(cause).message, { outcomeUnknown: mode !== "read" }));
        }
      };
      this.calls.add(call);
      this.bytes += body.length;
      unsubscribe = onAbort(options.signal, (error) => {
        this.giveUp(call, error);
        this.flush();
      });
      this.flush();
    });
  }

  /** Sends a request that gets no reply. Returns false if it was dropped instead. */
  post<Q>(op: Operation<Q, unknown>, request: Q): boolean {
    const bytes = frame(op.kind, NO_REPLY, 0, (w) => op.write(w, request));
    this.checkSize(op.name, bytes.length);
    if (this.throttledUntil && now() < this.throttledUntil) return false;
    this.throttledUntil = 0;
    if (this.paused) {
      if (this.paused.bytes > BACKLOG_BYTES_MAX) return false;
      this.paused.posts.push(bytes);
      this.paused.bytes += bytes.length;
      return true;
    }
    if (!this.link?.open || this.link.congested) return false;
    this.link.send(bytes);
    return true;
  }

  /** Queues everything until resume, even the requests that get no reply. */
  pause(): void {
    this.paused = { posts: [], bytes: 0 };
  }

  /** Sends the queue. Match data goes first, so that a request to leave does not overtake it. */
  resume(): void {
    const posts = this.paused?.posts ?? [];
    this.paused = undefined;
    for (const bytes of posts) this.link?.send(bytes);
    this.flush();
  }

  private checkSize(name: string, bytes: number): void {
    const most = this.frameBytesMax;
    if (bytes > most) throw invalid(`${name} has ${bytes} bytes, but the server's frame_bytes_max is ${most}`);
  }

  attach(link: Link, welcome: Welcome): void {
    this.link = link;
    this.limits = welcome;
  }

  /** Prepares the unanswered requests for the next connection. */
  detach(): void {
    this.link = undefined;
    this.sent.clear();
    this.others = 0;
    for (const call of this.calls) {
      call.maybeDone ||= call.id !== 0;
      call.admitted &&= call.mode === "numbered";
      call.id = call.notBefore = 0;
      if (!call.settle || (call.mode === "once" && call.maybeDone)) {
        this.giveUp(call, unavailable("the connection was lost before the reply"));
      }
    }
  }

  close(reason: ThrongError): void {
    this.closed ??= reason;
    for (const call of this.calls) this.giveUp(call, reason);
    this.detach();
  }

  /** Fails the calls that have timed out, and sends the calls that the windows have room for. */
  flush(): void {
    const time = now();
    const held = this.held();
    const lanes = new Set<string>();
    for (const call of this.calls) {
      // This precedes sending, because after a long sleep the server may have forgotten a request id.
      if (time > call.deadline) {
        const why = this.link ? "no reply in" : "the client is offline, and has waited for";
        this.giveUp(call, new ThrongError("DEADLINE_EXCEEDED", `${why} ${this.timeout} ms`));
      }
      if (!call.settle && !call.id) continue;
      const behind = call.lane !== undefined && lanes.size === lanes.add(call.lane).size;
      if (call.id || time < call.notBefore || (!call.internal && (held || behind))) continue;
      if (this.link?.open && !this.paused && this.admit(call)) this.transmit(call, this.link);
    }
  }

  private get low(): number {
    return this.writes.values().next().value?.seq ?? this.lastSeq + 1;
  }

  private admit(call: Call): boolean {
    if (call.admitted) return true;
    if (call.mode === "numbered") {
      if (this.lastSeq + 1 >= this.low + Math.min(this.limits.requestsMax, WINDOW_MAX)) return false;
      call.seq = ++this.lastSeq;
      this.writes.add(call);
    } else {
      if (this.others >= this.limits.requestsMax) return false;
      this.others++;
    }
    return (call.admitted = true);
  }

  private transmit(call: Call, link: Link): void {
    call.id = this.lastId = (this.lastId % 0xffffffff) + 1;
    this.sent.set(call.id, call);
    const body = (w: Writer): Writer => {
      if (call.mode !== "numbered" && call.mode !== "unnumbered") return w.raw(call.body);
      const r = new Reader(call.body);
      w.array(r.array() + 2).number(call.seq);
      return w.number(call.seq && this.low).raw(call.body.subarray(r.at));
    };
    link.send(frame(call.kind, 0, call.id, body));
  }

  /** Handles a reply. It throws if an error is malformed, which ends the connection. */
  answer(kind: number, flags: number, id: number, body: Reader): void {
    const error = flags & ERROR ? readError(body, `${this.limits.trace}-${id}`) : undefined;
    const call = this.sent.get(id);
    if (call?.kind !== kind) {
      if (!error) return;
      if (error.code === "RESOURCE_EXHAUSTED") this.throttledUntil = now() + error.retryAfter;
      return this.report(error);
    }
    this.sent.delete(id);
    call.id = 0;
    if (!error) this.finish(call, body);
    else if (this.mayRetry(call, error)) {
      const delay = Math.max(error.retryAfter, Math.min(20 * 2 ** call.retries++, 2000)) * (1 + Math.random() / 2);
      call.maybeDone ||= error.outcomeUnknown;
      call.lastError = error;
      call.notBefore = now() + delay;
      setTimeout(() => this.flush(), Math.min(delay + 2, 1000)); // the connection's tick covers longer delays
    } else {
      // A hook can reject the retry of a write that was applied, so an error does not cover earlier attempts.
      const outcomeUnknown = call.mode !== "read" && (error.outcomeUnknown || call.maybeDone);
      this.finish(call, new ThrongError(error.code, error.message, { ...error, outcomeUnknown }));
    }
    this.flush();
  }

  private mayRetry(call: Call, error: ThrongError): boolean {
    if (!call.settle || error.fromScript || now() + error.retryAfter > call.deadline) return false;
    if (error.outcomeUnknown && call.mode === "once") return false;
    // A late hello may have taken the session. This error can overtake the goodbye, after which the client resumes.
    if (error.reason === "session.not_bound" && call.mode === "unnumbered") return call.retries < 6;
    return error.retryAfter > 0 || (error.outcomeUnknown && call.mode === "numbered" && error.code !== "ABORTED");
  }

  private giveUp(call: Call, why: ThrongError): void {
    const last = call.lastError ? `; the last reply was ${call.lastError.code}: ${call.lastError.message}` : "";
    const outcomeUnknown = call.mode !== "read" && (call.maybeDone || call.id !== 0);
    const details = { ...why, cause: why.cause, outcomeUnknown };
    this.finish(call, new ThrongError(why.code, `${call.name}: ${why.message}${last}`, details));
  }

  private finish(call: Call, result: Reader | ThrongError): void {
    call.settle?.(result);
    call.settle = undefined;
    // A call in flight keeps its place until it is answered, because the server counts it.
    if (call.id || !this.calls.delete(call)) return;
    this.bytes -= call.body.length;
    if (call.admitted && !this.writes.delete(call)) this.others--;
  }
}
