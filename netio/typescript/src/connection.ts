import { Dialer, isFinal } from "./dialer.ts";
import { invalid, ThrongError, toError, transient, unavailable } from "./errors.ts";
import * as frames from "./frames.ts";
import { Link, type Activity, type Purpose } from "./link.ts";
import { Login, type Identity, type LoginOptions, type Tokens } from "./login.ts";
import { mayFollow, Move } from "./move.ts";
import type { Reader } from "./reader.ts";
import { Requests } from "./requests.ts";
import type { Saver, SessionStore } from "./saved.ts";
import { Alarm, jitter, now } from "./time.ts";
import { randomBytes } from "./values.ts";

/** A login, with the client's settings. */
export type Options = (Identity | Tokens) &
  LoginOptions & {
    /** Aborts the first connection. It has no effect once connect has resolved. */
    signal?: AbortSignal;
    /** The milliseconds for which a request or a match's call is retried, up to 300,000. The default is 60,000. */
    timeout?: number;
    /** The milliseconds of silence before a ping, and the time limit for its reply or a login. The default is 10,000. */
    patience?: number;
    /**
     * Where to keep the session, so that a reloaded or restarted game continues it. The default, true, is the browser
     * tab's sessionStorage. With false, each run opens a new session.
     */
    resume?: SessionStore | boolean;
  };

/** While a client is "reconnecting", requests wait. "closed" is final. */
export type State = "connected" | "reconnecting" | "closed";

/** Receives the events of a connection. */
export interface ConnectionHandler {
  readonly saver: Saver;
  readonly activity: Activity;
  /** The earlier run was in an authoritative match, and the game has not begun to join one. */
  readonly rejoins: boolean;
  tick(): void;
  refused(message: string): void;
  connected(welcome: frames.Welcome): void;
  /** The session has moved to another node, without losing a push. */
  moved(): void;
  changed(state: State, reason?: ThrongError): void;
  push(kind: number, body: Reader): void;
  tokens(tokens: Tokens): void;
  error(error: ThrongError): void;
}

const BACKOFF_MIN = 100;
const BACKOFF_MAX = 5000;
/** A connection that lasts this long resets the backoff. */
const STABLE_AFTER = 2000;
/** The server keeps the result of a write for twice this long. */
const TIMEOUT_MAX = 300_000;
const WAKE_PATIENCE = 3000;
const LATE_HELLOS_MAX = 8;
/** After a login that took longer, the client dials again, because a node waits only briefly for hello. */
const LOGIN_TIME_MAX = 3000;

/** Keeps a session connected to one of a cluster's nodes. */
export class Connection {
  readonly requests: Requests;
  readonly login: Login;
  readonly dialer: Dialer;
  state: State = "reconnecting";
  /** The latest welcome. */
  welcome?: frames.Welcome;
  roundTrip = 0;

  private readonly nonce = randomBytes(16);
  private readonly patience: number;
  private readonly closed = new AbortController();
  private readonly backoff = new Alarm();
  private link?: Link;
  private move?: Move; // the latest attempt
  private resume?: Uint8Array;
  private lateHellos = 0;
  private lateResume?: Uint8Array;
  private welcomedAt = 0;

  constructor(
    addresses: string | readonly string[],
    options: Options,
    private readonly handler: ConnectionHandler,
  ) {
    const { timeout = 60_000, patience = 10_000 } = options;
    if (!(timeout > 0 && timeout <= TIMEOUT_MAX)) throw invalid(`timeout must be 1 to ${TIMEOUT_MAX} milliseconds`);
    if (!(patience > 0)) throw invalid("patience must be a positive number of milliseconds");
    this.dialer = new Dialer(addresses, this.closed.signal, (url, purpose) => this.openLink(url, purpose));
    this.patience = patience;
    this.requests = new Requests(timeout, (error) => handler.error(error));
    this.login = new Login(options, patience, this.closed.signal, {
      renewed: (tokens) => handler.tokens(tokens),
      unanswered: (address) => this.dialer.unanswered(address),
    });
  }

  get address(): URL {
    return this.dialer.addresses[0]!;
  }

  /** True while the frames that arrived during a long pause are being read. */
  get stale(): boolean {
    return !!this.link?.stale;
  }

  measure(): void {
    this.link?.measure();
  }

  /** Connects, and reconnects until the connection is closed. At first it tries each address only once. */
  async run(): Promise<void> {
    const stop = this.watch();
    for (let attempts = 0; !this.closed.signal.aborted; attempts++) {
      const error = await this.round().catch(toError);
      if (this.state !== "connected") attempts += this.dialer.addresses.length - 1;
      else if (now() - this.welcomedAt > STABLE_AFTER) attempts = 0;
      this.dialer.endRound();
      this.requests.detach();
      if (this.welcome && (transient(error) || this.replacedByLateHello(error))) await this.pause(error, attempts);
      else this.close(error, error);
    }
    stop();
  }

  /** Fails all requests with the error. The reason is unset if the game closed the client. */
  close(error: ThrongError, reason?: ThrongError): void {
    if (this.closed.signal.aborted) return;
    this.closed.abort(error);
    this.requests.close(error);
    this.move?.abandon();
    this.link?.end(error);
    this.backoff.ring();
    this.handler.changed((this.state = "closed"), reason);
  }

  /** Checks the connection now, or ends the wait for the next attempt. */
  readonly wake = (): void => {
    if (this.state === "connected") this.link?.ping(Math.min(WAKE_PATIENCE, this.patience));
    else this.backoff.ring();
  };

  /** Starts the timer and the browser's listeners, and returns a function that stops them. */
  private watch(): () => void {
    const timer = setInterval(() => this.tick(), Math.min(250, this.patience / 4));
    globalThis.addEventListener?.("online", this.wake);
    globalThis.document?.addEventListener("visibilitychange", this.wake);
    return () => {
      clearInterval(timer);
      globalThis.removeEventListener?.("online", this.wake);
      globalThis.document?.removeEventListener("visibilitychange", this.wake);
    };
  }

  private tick(): void {
    this.link?.tick(this.handler.activity);
    this.move?.tick();
    this.dialer.tick();
    this.handler.tick();
    this.requests.flush();
    if (this.state === "connected")
      this.login.keepAlive(this.address).catch((error) => this.handler.error(toError(error)));
  }

  private async pause(error: ThrongError, attempts: number): Promise<void> {
    if (this.state === "connected") this.handler.changed((this.state = "reconnecting"), error);
    const closed = error.reason === "game.closed";
    if (closed) this.handler.refused(error.message);
    const rounds = Math.floor(attempts / this.dialer.addresses.length);
    // A node's delay concerns only that node, so it applies once no untried address is left.
    const asked = closed || attempts + 1 >= this.dialer.addresses.length ? error.retryAfter : 0;
    await this.backoff.wait(asked + jitter(Math.min(BACKOFF_MIN * 2 ** rounds, BACKOFF_MAX)));
  }

  /** Runs one connection to the first node that lets the client in, and returns the reason for its end. */
  private async round(): Promise<ThrongError> {
    for (let renewed = false; ;) {
      const link = await this.dialer.next(this.handler.activity === "playing");
      this.link = link;
      try {
        const began = now();
        const credential = await this.login.credential(this.address);
        if (now() - began > LOGIN_TIME_MAX) continue;
        const error = await this.greet(link, ...credential);
        if (link.stage === "welcomed") return error;
        const rejected = error.code === "UNAUTHENTICATED" && link.stage === "rejected";
        if (!rejected || renewed || !(await this.login.renew(this.address))) throw error;
        renewed = true;
      } catch (cause) {
        const error = toError(cause);
        if (isFinal(error)) return error;
        this.dialer.reject(link, error);
      } finally {
        link.end(unavailable("the link was not used"));
      }
    }
  }

  /** Sends the hello, and returns the reason for the connection's end. */
  private async greet(link: Link, provider: string, credential: string): Promise<ThrongError> {
    if (this.closed.signal.aborted) throw this.closed.signal.reason;
    if (link.reason) return link.reason;
    const resume = this.resume ?? this.handler.saver.load(credential);
    const hello = frames.helloFrame({
      provider,
      credential,
      nonce: this.nonce,
      resume,
      reconnects: !!this.welcome,
      rejoins: this.handler.rejoins,
      gameVersion: this.login.options.gameVersion,
    });
    link.greet(hello);
    const error = await this.endOf(link);
    if (link.stage === "sent hello" && resume) this.expectLateHello(resume);
    return error;
  }

  private openLink(url: string, purpose: Purpose): Link {
    return new Link(url, new WebSocket(url, "throng.v1"), purpose, this, this.patience);
  }

  /** Waits for the end of a link, and of the links to which the session moves from it. */
  private async endOf(link: Link): Promise<ThrongError> {
    const error = await link.ended;
    await this.move?.over;
    return this.link === link ? error : this.endOf(this.link!);
  }

  private follow(offer: Reader, old: Link): void {
    const busy = this.move?.isOver === false || this.requests.held();
    offer.array(1);
    const url = offer.string();
    if (busy || !old.open || !mayFollow(old.url, url)) return;
    const hello = frames.helloFrame({
      provider: "",
      credential: "",
      nonce: this.nonce,
      resume: this.resume,
      reconnects: true,
      gameVersion: this.login.options.gameVersion,
      moves: true,
    });
    try {
      this.move = new Move(old, this.openLink(url, "move"), hello, this, this.patience);
    } catch {
      // The URL is malformed, or the browser forbids it. The server counts the offers that are not followed.
    }
  }

  /** @internal */
  moved(link: Link, welcome: frames.Welcome): void {
    this.link = link;
    this.dialer.moved(link.url);
    this.requests.attach(link, welcome);
    link.ping(); // tells the new node how closely to watch this client
    this.requests.resume();
    this.handler.moved();
  }

  /** @internal */
  mayHaveMoved(): void {
    this.expectLateHello(this.resume!);
  }

  private expectLateHello(resume: Uint8Array): void {
    this.lateHellos = Math.min(this.lateHellos + 1, LATE_HELLOS_MAX);
    this.lateResume = resume;
  }

  /**
   * A slow node can process a hello after the client has given up on it, which takes the session from the live
   * connection. The client takes it back once for each such hello, so two clients cannot take it in turn forever.
   */
  private replacedByLateHello(error: ThrongError): boolean {
    if (error.goodbye !== frames.SESSION_REPLACED || this.lateHellos === 0) return false;
    this.lateHellos--;
    this.resume = this.lateResume;
    return true;
  }

  /** @internal */
  welcomed(link: Link, welcome: frames.Welcome): void {
    if (welcome.userId !== (this.welcome ?? welcome).userId) {
      return link.end(new ThrongError("PERMISSION_DENIED", "the new credential belongs to another player"));
    }
    this.welcome = welcome;
    this.welcomedAt = now();
    this.resume = welcome.resume;
    this.requests.attach(link, welcome);
    link.ping(); // confirms that the new resume token has arrived
    this.state = "connected";
    this.handler.connected(welcome);
    this.requests.flush();
  }

  /** @internal */
  frame(kind: number, flags: number, id: number, body: Reader): void {
    if (flags & frames.REPLY) this.requests.answer(kind, flags, id, body);
    else if (kind === frames.MOVE) this.follow(body, this.link!);
    else if (kind !== frames.GOODBYE) this.handler.push(kind, body);
    if (this.link?.goodbye && this.requests.inFlight === 0) this.link.end(this.link.goodbye);
  }
}
