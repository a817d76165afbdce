// Finds a node that answers. Attempts race only until a node answers a ping. The winner alone gets the credential, so a
// race has no effect on the server. See "Choosing a node" in docs/protocol.md.

import { invalid, ThrongError, toError, transient, unavailable } from "./errors.ts";
import { HELLO_EXPECTED } from "./frames.ts";
import type { Link, Purpose } from "./link.ts";
import { Alarm, now } from "./time.ts";

/** How long an attempt may be silent before the next one starts beside it. In a match, it is half of that. */
const STAGGER = 1000;
/** Limits the attempts at a single address, which may be a load balancer. */
const SINGLE_ATTEMPTS_MAX = 3;
const HINT = " (is the server running, is this its client port, and is wss:// used if and only if it has TLS?)";

interface Attempt {
  readonly address: URL;
  link: Link;
  began: number;
}

/** Returns an address as an HTTP URL, because React Native's URL class cannot take a WebSocket's apart. */
function parseAddress(text: string): URL {
  try {
    const absolute = text.includes("://") ? text.replace(/^ws/i, "http") : `http://${text}`;
    const url = text.startsWith("/") ? new URL(text, globalThis.location.href) : new URL(absolute);
    if (/^https?:$/.test(url.protocol) && !url.hash) return url;
  } catch {
    // reported below
  }
  throw invalid(`${JSON.stringify(text)} is not a server's address, such as "ws://127.0.0.1:7400"`);
}

export const toWebSocket = (http: string): string => http.replace(/^http/, "ws");

/** Reports whether every other node would give the same error. */
export const isFinal = (error: ThrongError): boolean => !transient(error) || error.reason === "game.closed";

/** Keeps a cluster's addresses in the order of dialling. In one round, each of them may fail once. */
export class Dialer {
  readonly addresses: URL[] = [];

  private readonly failures = new Map<URL, ThrongError>(); // in this round
  private readonly alarm = new Alarm();
  private attempts: Attempt[] = [];
  private current?: URL; // of the node in use, if that is in the list
  private refused = false; // the latest failure came from a server
  private stagger = STAGGER;
  private openingTime = 1500; // of the latest winner

  constructor(
    list: string | readonly string[],
    private readonly closed: AbortSignal,
    private readonly open: (url: string, purpose: Purpose) => Link,
  ) {
    // Every copy of a game has the same list, so it is shuffled.
    for (const text of typeof list === "string" ? list.split(",") : list) {
      this.addresses.splice(Math.random() * (this.addresses.length + 1), 0, parseAddress(text.trim()));
    }
    if (this.addresses.length === 0) throw invalid("the list of addresses is empty");
    closed.addEventListener("abort", () => this.alarm.ring());
  }

  /** Returns a link that awaits its hello. Throws once all addresses have failed in this round. */
  async next(playing: boolean): Promise<Link> {
    const queue = this.addresses.filter((address) => !this.failures.has(address));
    while (this.single && queue[0] && queue.length < SINGLE_ATTEMPTS_MAX) queue.push(queue[0]);
    this.stagger = playing ? STAGGER / 2 : STAGGER;
    try {
      for (let due = 0; !this.closed.aborted;) {
        const winner = this.attempts.find(({ link }) => link.stage === "opened" && !link.reason);
        if (winner) return this.choose(winner);
        if (this.dropFailed()) due = 0;
        if (this.failures.size === this.addresses.length) throw this.failure();
        if (queue.length === 0 || now() < due) await this.alarm.wait(queue.length > 0 ? due - now() : STAGGER);
        else if (this.start(queue.shift()!)) due = now() + this.stagger;
      }
      throw this.closed.reason;
    } finally {
      for (const { link } of this.attempts.splice(0)) link.end(unavailable("another attempt has won"));
    }
  }

  /** Notes that the node of the latest link has not let the client in. */
  reject(link: Link, error: ThrongError): void {
    this.fail(this.current!, error, link);
  }

  /** Ends a round. The node that was in use has failed, so the next round tries it last. */
  endRound(): void {
    if (this.current) this.putLast(this.current);
    this.current = undefined;
    this.failures.clear();
  }

  /** Notes that the session has moved to a node's public URL, which may not be in the list. */
  moved(url: string): void {
    const { host, pathname } = new URL(url.replace(/^ws/i, "http"));
    const onHost = this.addresses.filter((address) => address.host === host);
    this.current = onHost.find((a) => a.pathname === pathname) ?? onHost.find((a) => a.pathname === "/");
    if (this.current) this.addresses.unshift(...this.addresses.splice(this.addresses.indexOf(this.current), 1));
  }

  /** Notes an HTTP call without an answer. After a move, nothing else would notice that its node has failed. */
  unanswered(address: URL): void {
    if (address !== this.current) this.putLast(address);
  }

  /** Enforces the attempts' time limits. */
  tick(): void {
    for (const { link } of this.attempts) link.tick("idle");
    // A browser opens one WebSocket to a host at a time, so there a silent attempt must make way for the next.
    const [first, second] = this.attempts.filter(({ link }) => link.stage === "opening" && !link.reason);
    if (!globalThis.location || !first || first.address.hostname !== second?.address.hostname) return;
    if (now() - first.began < Math.max(this.stagger, 2 * this.openingTime)) return;
    first.link.end(unavailable("the server does not answer"));
    second.began = now();
  }

  private get single(): boolean {
    return this.addresses.length === 1;
  }

  private start(address: URL): boolean {
    try {
      this.attempts.push({ address, link: this.watch(address, "probe"), began: now() });
      return true;
    } catch (error) {
      this.fail(address, toError(error)); // the browser forbids the address
      return false;
    }
  }

  private watch(address: URL, purpose: Purpose): Link {
    const link = this.open(toWebSocket(address.href), purpose);
    link.changed = () => this.alarm.ring();
    return link;
  }

  /** Removes the attempts that have ended, and reports whether the next address is therefore due. */
  private dropFailed(): boolean {
    const before = this.failures.size;
    for (const attempt of this.attempts.filter(({ link }) => link.reason)) {
      const { address, link } = attempt;
      const error = link.reason!;
      if (error.goodbye === HELLO_EXPECTED && link.purpose === "probe") {
        attempt.link = this.watch(address, "hello"); // a node of 0.7.0 refuses the ping, so it is running too
        continue;
      }
      if (isFinal(error)) throw error;
      this.attempts = this.attempts.filter((other) => other !== attempt);
      if (!this.single || this.attempts.length === 0) this.fail(address, error, link);
    }
    return this.failures.size > before;
  }

  private choose(winner: Attempt): Link {
    this.attempts = this.attempts.filter((other) => other !== winner);
    for (const overtaken of this.addresses.slice(0, this.addresses.indexOf(winner.address))) this.putLast(overtaken);
    this.current = winner.address;
    this.openingTime = now() - winner.began;
    winner.link.changed = undefined;
    return winner.link;
  }

  private fail(address: URL, error: ThrongError, link?: Link): void {
    this.failures.set(address, error);
    this.refused = link?.stage === "rejected";
    this.putLast(address);
  }

  private failure(): ThrongError {
    const all = [...this.failures].map(([address, error]) => `${address.host}: ${error.message}`);
    const last = [...this.failures.values()].pop()!;
    const message = `cannot connect to ${all.join("; ")}${this.refused ? "" : HINT}`;
    return new ThrongError(last.code, message, { ...last, outcomeUnknown: false });
  }

  private putLast(address: URL): void {
    this.addresses.push(...this.addresses.splice(this.addresses.indexOf(address), 1));
  }
}
