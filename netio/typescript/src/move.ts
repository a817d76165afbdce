// Follows the server's offer to move the session to the node of its match. The nodes divide the pushes between the two
// links, so the client only has to use one link at a time. See "Moving" in docs/protocol.md.

import { unavailable } from "./errors.ts";
import { MOVED, type Welcome } from "./frames.ts";
import type { Link } from "./link.ts";
import type { Requests } from "./requests.ts";
import { now } from "./time.ts";

/** How long the game's sends may wait for the replies to earlier ones. */
const DRAIN_MAX = 1000;

/** Receives the outcome of a move. */
export interface MoveHandler {
  readonly requests: Requests;
  /** The session continues on the link, whose frames follow. */
  moved(link: Link, welcome: Welcome): void;
  /** The move was given up, but its hello may have taken the session, or may still do so. */
  mayHaveMoved(): void;
}

/** Reports whether a link to the first URL may be replaced by one to the second. */
export function mayFollow(current: string, offered: string): boolean {
  return /^wss:\/\//i.test(offered) || (/^ws:\/\//i.test(offered) && /^ws:\/\//i.test(current));
}

/** One attempt to move. Until it succeeds, the old link stays the connection's link. */
export class Move {
  /** Resolves when the move has succeeded or failed. */
  readonly over: Promise<void>;

  private step: "dialing" | "draining" | "greeting" | "awaiting goodbye" | "over" = "dialing";
  private deadline: number;
  private finish!: () => void;

  constructor(
    private readonly old: Link,
    private readonly next: Link,
    private readonly hello: Uint8Array<ArrayBuffer>,
    private readonly handler: MoveHandler,
    private readonly patience: number,
  ) {
    this.deadline = now() + patience;
    this.over = new Promise((resolve) => (this.finish = resolve));
    old.changed = next.changed = () => this.advance();
  }

  get isOver(): boolean {
    return this.step === "over";
  }

  /** Enforces the time limit of the current step. */
  tick(): void {
    if (now() > this.deadline) this.abandon();
  }

  /** Gives up. The queue goes to the old link, or is dropped if that has ended. */
  abandon(): void {
    if (this.isOver) return;
    const { reason, stage } = this.next;
    const refused = stage === "rejected" && !reason?.outcomeUnknown && !reason?.goodbye;
    if (this.hasSentHello && !refused) this.handler.mayHaveMoved();
    const welcomed = this.step === "awaiting goodbye";
    this.conclude();
    const why = unavailable("the connection was lost during a move to another node");
    this.next.end(why);
    if (welcomed) this.old.end(why); // it no longer has the session
    this.handler.requests.resume();
  }

  private get hasSentHello(): boolean {
    return this.step === "greeting" || this.step === "awaiting goodbye";
  }

  private advance(): void {
    const { old, next } = this;
    const { requests } = this.handler;
    const handedOver = this.hasSentHello && old.goodbye?.goodbye === MOVED;
    if (next.reason || !(old.open || handedOver)) return this.abandon();

    if (this.step === "dialing" && next.stage === "opened") {
      this.begin("draining", DRAIN_MAX);
      requests.pause();
      old.drain();
    }
    if (this.step === "draining" && old.drained && requests.inFlight === 0) {
      this.begin("greeting", this.patience);
      next.greet(this.hello);
    }
    if (this.step === "greeting" && next.welcome) this.begin("awaiting goodbye", this.patience);
    if (this.step === "awaiting goodbye" && old.reason) {
      this.conclude();
      next.inherit(old);
      this.handler.moved(next, next.welcome!);
      next.release();
    }
  }

  private begin(step: Move["step"], limit: number): void {
    this.step = step;
    this.deadline = now() + limit;
  }

  private conclude(): void {
    this.step = "over";
    this.old.changed = this.next.changed = undefined;
    this.finish();
  }
}
