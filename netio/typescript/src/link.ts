import { ThrongError, toError, unavailable } from "./errors.ts";
import * as frames from "./frames.ts";
import { Reader } from "./reader.ts";
import { now } from "./time.ts";

/** The unsent bytes above which match data is dropped, because it would arrive too late to be of use. */
export const BACKLOG_BYTES_MAX = 256 << 10;
/** The most bytes that a move's new link keeps while the old one ends. */
const KEPT_BYTES_MAX = 2 * frames.FRAME_BYTES_MAX;

/** The frame id of the ping that follows a pause. */
const WAKE_PING = 0xffffffff;
const TIMED_PING = WAKE_PING - 1;
const DRAIN_PING = WAKE_PING - 2;
const MEASURE_EVERY = 2000;

/** Other players depend on a player who is "playing" a real-time match, or "waiting" in a party or a search. */
export type Activity = "idle" | "waiting" | "playing";

/**
 * What a link does first. A "probe" counts as opened only once the node has answered a ping. A link for a "move" calls
 * its handler only after release.
 */
export type Purpose = "probe" | "hello" | "move";

/** Receives a link's frames. It is called synchronously, so no frame overtakes the welcome. */
export interface LinkHandler {
  roundTrip: number;
  welcomed(link: Link, welcome: frames.Welcome): void;
  frame(kind: number, flags: number, id: number, body: Reader): void;
}

/** One WebSocket, from its hello to its end. */
export class Link {
  /** Resolves with the reason when the link has ended. */
  readonly ended: Promise<ThrongError>;
  /** Set when the link has ended. */
  reason?: ThrongError;
  welcome?: frames.Welcome;
  /** Called after the socket has opened, after each message, and at the end. */
  changed?: () => void;
  /** How far the handshake got. */
  stage: "opening" | "probing" | "opened" | "sent hello" | "rejected" | "welcomed" = "opening";
  /** Set when the server has said goodbye. It still answers requests, but reads no more. */
  goodbye?: ThrongError;
  /** True from a long pause in a match until the server has answered a ping. */
  stale = false;

  private activity: Activity = "idle";
  private pinged = false; // the server pings an idle connection, so a running page is never idle for long
  private ranAt = now();
  private measureAt = 0;
  private timedAt?: number; // when the unanswered TIMED_PING was sent
  private finish?: (reason: ThrongError) => void;
  private received = now(); // when data last arrived
  private heard = false; // data has arrived since the last tick
  private deadline: number; // when to give up unless data arrives, or Infinity
  private ticks = 0; // since the deadline was set
  private drains = 0; // unanswered DRAIN_PINGs
  private kept?: Uint8Array[]; // the messages after a move's welcome, until release
  private keptBytes = 0;

  constructor(
    readonly url: string,
    private readonly socket: WebSocket,
    readonly purpose: Purpose,
    private readonly handler: LinkHandler,
    private readonly patience: number,
  ) {
    this.deadline = now() + patience;
    this.ended = new Promise((resolve) => (this.finish = resolve));
    socket.binaryType = "arraybuffer";
    if (purpose === "move") this.kept = [];
    socket.onopen = () => {
      if (purpose === "probe") this.probe();
      else this.opened();
      this.changed?.();
    };
    socket.onmessage = (event) => {
      if (typeof event.data === "string")
        this.end(new ThrongError("INTERNAL", "the server sent text instead of frames"));
      else this.receive(new Uint8Array(event.data as ArrayBuffer));
      this.changed?.();
    };
    socket.onerror = (event) => this.end(unavailable((event as ErrorEvent).message || "the connection failed"));
    socket.onclose = () => this.end(unavailable("the connection was closed"));
  }

  /** True while requests can be sent. */
  get open(): boolean {
    return this.stage === "welcomed" && !!this.finish && !this.goodbye;
  }

  get congested(): boolean {
    return this.socket.bufferedAmount > BACKLOG_BYTES_MAX;
  }

  private probe(): void {
    this.stage = "probing";
    this.socket.send(frames.frame(frames.PING, 0, 0, (w) => w.array(0)));
  }

  private opened(): void {
    this.stage = "opened";
    this.deadline = Infinity;
  }

  greet(hello: Uint8Array<ArrayBuffer>): void {
    this.stage = "sent hello";
    this.deadline = now() + this.patience;
    this.ticks = 0;
    this.socket.send(hello);
  }

  send(frame: Uint8Array<ArrayBuffer>): void {
    if (this.open) this.socket.send(frame);
  }

  /** Sends a ping, whose reply shows that the server has read all earlier frames. */
  drain(): void {
    this.drains++;
    this.sendPing(DRAIN_PING);
  }

  get drained(): boolean {
    return this.drains === 0;
  }

  /** Continues the state of the link from which the session has moved. */
  inherit(old: Link): void {
    this.activity = old.activity;
    this.stale = old.stale;
    this.pinged = old.pinged;
    this.ranAt = now();
  }

  /** Handles the frames that have followed a move's welcome. */
  release(): void {
    const kept = this.kept ?? [];
    this.kept = undefined;
    for (const bytes of kept) this.receive(bytes);
  }

  /** The silence before a ping, and the ping's time limit. In a match, other players are waiting. */
  private get silenceMax(): number {
    return this.activity === "playing" ? Math.max(this.patience / 5, Math.min(this.patience, 2000)) : this.patience;
  }

  /** Sends a ping, and gives up if nothing arrives in time. It tells the server how closely to watch this client. */
  ping(patience = this.silenceMax): void {
    if (!this.open) return;
    const id = this.stale ? WAKE_PING : this.timedAt ? 0 : TIMED_PING;
    if (id === TIMED_PING) this.timedAt = now();
    this.measureAt = now() + MEASURE_EVERY;
    this.sendPing(id);
    if (this.deadline === Infinity) this.ticks = 0;
    this.deadline = Math.min(this.deadline, now() + patience);
  }

  private sendPing(id: number): void {
    const seconds = this.activity !== "idle" ? Math.min(Math.ceil(this.silenceMax / 1000), 60) : 0;
    this.send(frames.frame(frames.PING, 0, id, (w) => w.array(1).number(seconds)));
  }

  /** Keeps the round-trip time current. */
  measure(): void {
    if (now() > this.measureAt) this.ping(2 * this.silenceMax);
  }

  /** Detects a dead connection. Call it several times a second. */
  tick(activity: Activity): void {
    this.notePause();
    if (this.open && activity !== this.activity) {
      this.activity = activity;
      this.ping();
    }
    if (this.heard) this.received = now();
    this.heard = false;
    // After a sleep, a timer can fire before waiting data is read. So one late tick proves nothing.
    if (++this.ticks > 1 && now() > this.deadline) return this.end(unavailable("the server does not answer"));
    // An earlier ping with a longer limit must not delay the detection.
    if (now() - this.received >= this.silenceMax && this.deadline > now() + this.silenceMax) this.ping();
  }

  private notePause(): void {
    const idle = now() - this.ranAt;
    this.ranAt += idle;
    // After this long, the server has reported the player as away, so the handler knows that data was lost.
    if (this.activity !== "playing" || idle < 2 * (this.silenceMax + 1000)) return;
    // A browser slows the timers of a hidden page, which then looks paused if the server sends nothing.
    if (!this.pinged && globalThis.document?.hidden) return;
    this.stale = true;
    this.ping();
  }

  end(reason: ThrongError): void {
    const finish = this.finish;
    if (!finish) return;
    this.finish = undefined;
    this.socket.onmessage = this.socket.onopen = null;
    // A graceful close of a dead connection keeps Node.js alive. A replacement for WebSocket, such as ws, can skip it.
    const socket = this.socket as WebSocket & { terminate?: () => void };
    if (socket.terminate) socket.terminate();
    else socket.close();
    this.reason = this.goodbye ?? reason;
    finish(this.reason);
    this.changed?.();
  }

  private receive(bytes: Uint8Array): void {
    this.notePause();
    try {
      for (let at = 0; at < bytes.length && this.finish;) {
        if (this.kept && this.welcome) return this.keep(this.kept, bytes.subarray(at));
        const length = new Reader(bytes, at).uint(4);
        const end = at + 4 + length;
        if (end <= at + frames.HEADER_BYTES || length > frames.FRAME_BYTES_MAX || end > bytes.length) {
          throw new ThrongError("INTERNAL", `the server sent a frame with the wrong length ${length}`);
        }
        const r = new Reader(bytes, at + 4, end);
        this.dispatch(r.uint(2), r.uint(2), r.uint(4), r);
        at = end;
      }
    } catch (error) {
      this.end(toError(error));
    }
  }

  private keep(kept: Uint8Array[], bytes: Uint8Array): void {
    kept.push(bytes);
    this.keptBytes += bytes.length;
    if (this.keptBytes > KEPT_BYTES_MAX) this.end(unavailable("too much data has arrived during a move"));
  }

  private dispatch(kind: number, flags: number, id: number, body: Reader): void {
    if (kind === frames.GOODBYE) {
      this.goodbye = frames.readGoodbye(body);
      this.deadline = now() + this.patience;
      if (this.stage !== "welcomed") {
        this.stage = "rejected";
        return this.end(this.goodbye);
      }
    } else if (this.stage !== "welcomed") {
      if (this.stage === "probing" && kind === frames.PING && flags === frames.REPLY) return this.opened();
      if (this.stage !== "sent hello" || kind !== frames.HELLO) return;
      this.stage = "rejected";
      if (flags & frames.ERROR) return this.end(frames.readError(body));
      this.welcome = frames.readWelcome(body);
      this.stage = "welcomed";
      this.deadline = Infinity;
      this.heard = true;
      if (!this.kept) this.handler.welcomed(this, this.welcome);
      return;
    } else if (!this.goodbye) {
      this.deadline = Infinity;
      this.heard = true;
    }
    if (kind === frames.PING && !(flags & frames.REPLY)) {
      this.pinged = true;
      this.ping();
    } else if (kind === frames.PING && id === DRAIN_PING) {
      this.drains--;
    } else if (kind === frames.PING && id === TIMED_PING && this.timedAt) {
      if (!this.stale) this.handler.roundTrip = now() - this.timedAt;
      this.timedAt = undefined;
    } else if (kind === frames.PING && id === WAKE_PING && this.stale) {
      this.stale = false;
      this.handler.frame(frames.MISSED, 0, 0, body);
    } else this.handler.frame(kind, flags, id, body);
  }
}
