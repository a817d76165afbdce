import type { Options, State } from "./connection.ts";
import { toWebSocket } from "./dialer.ts";
import { invalid, ThrongError } from "./errors.ts";
import { credentialOf, pathOf, type Identity, type Tokens } from "./login.ts";
import { Match, matchType, namedMatchId, type MatchOf, type MatchOptions, type PlayOptions } from "./match.ts";
import type { AnyEvents, AnyMessages, MessageTypes, WatchTarget } from "./match.ts";
import type { Ticket } from "./matchmaker.ts";
import type { CallOptions } from "./operation.ts";
import { Party, type PartySettings } from "./party.ts";
import { play, watch } from "./play.ts";
import { readMe, updateProfile, withProfiles, type Me, type ProfileChanges, type WithProfile } from "./profiles.ts";
import { Operations } from "./protocol.gen.ts";
import type { FriendEntry, FriendState, GroupStanding, MatchmakerMatched, StorageWritten } from "./protocol.gen.ts";
import { Purchases } from "./purchases.ts";
import { Room, type RoomOptions } from "./room.ts";
import { Session, type ClientEvents, type Maintenance } from "./session.ts";
import type { Status } from "./statuses.ts";
import { JOIN_OPTIONS, Stream, type JoinOptions } from "./stream.ts";
import { Alarm, now, onAbort } from "./time.ts";
import { TurnMatch } from "./turns.ts";
import { checkNames, newId, parseId, toJson } from "./values.ts";

const OPTIONS =
  "device custom jwt email password apple google facebook facebookInstant steam gameCenter oidc token refreshToken " +
  "provider payload apiKey username create vars signal timeout patience resume gameVersion";

/** How long close waits for unanswered writes and for the end of the session. */
const CLOSE_WITHIN = 5000;

/**
 * Logs a player in. It tries a cluster's addresses, such as "ws://127.0.0.1:7400", in random order, and rejects if
 * none works. From then on, the client reconnects by itself until it is closed.
 */
export async function connect(addresses: string | readonly string[], options: Options): Promise<Client> {
  if (!addresses || !options) throw invalid('connect needs an address and a login, such as { device: "…" }');
  checkNames(options, OPTIONS);
  const session = new Session(addresses, options);
  await new Promise<void>((resolve, reject) => {
    const stop = session.events.on("state", (state, reason) => {
      stop();
      queueMicrotask(() => unsubscribe());
      if (state === "connected") resolve();
      else reject(reason!);
    });
    const unsubscribe = onAbort(options.signal, (error) => session.connection.close(error, error));
    void session.connection.run();
  });
  return new Client(session);
}

/** The default export of a file for throng-bots. The bots count from 0, and the signal fires when the run ends. */
export type Bot = (client: Client, n: number, signal: AbortSignal) => Promise<unknown>;

/** A player's session. Properties such as `board` and `storage` have a method for each of the server's operations. */
export class Client extends Operations {
  readonly purchases = new Purchases((path, body, signal) => this.http(path, body, signal));
  private ownStatus?: Promise<Stream>;
  private closed?: Promise<void>;

  /** @internal */
  constructor(
    /** @internal */
    readonly core: Session,
  ) {
    super((op, request, options, lane) => core.connection.requests.send(op, request, options, lane));
  }

  get userId(): string {
    return this.core.connection.welcome!.userId;
  }

  /** The id of the session. It changes when a session is lost. */
  get sessionId(): string {
    return this.core.connection.welcome!.sessionId;
  }

  get state(): State {
    return this.core.connection.state;
  }

  /** The announced or current maintenance, if any. */
  get maintenance(): Maintenance | undefined {
    return this.core.maintenance;
  }

  /** The address of the current node. */
  get address(): string {
    return toWebSocket(this.core.connection.address.origin);
  }

  /** The latest tokens, if the login used the HTTP API. They can be passed to connect instead of a login. */
  get tokens(): Tokens | undefined {
    return this.core.connection.login.tokens;
  }

  /** True if a login over the HTTP API created the account. */
  get created(): boolean {
    return this.core.connection.login.created;
  }

  /**
   * The real-time matches and the parties that the player was in before a reload. Join them again within 15 seconds, or
   * 70 for an authoritative match. Otherwise the client leaves them.
   */
  get restored(): { matches: string[]; parties: string[] } {
    const streams = [...this.core.departures.unclaimed.keys()];
    const ids = (kind: string): string[] => streams.filter((s) => s.startsWith(kind)).map((s) => s.slice(kind.length));
    return { matches: ids("match:").filter((id) => matchType(id) !== "turn-based"), parties: ids("party:") };
  }

  /** Adds a listener, and returns a function that removes it. */
  on<K extends keyof ClientEvents>(name: K, listener: (...args: ClientEvents[K]) => void): () => void {
    return this.core.events.on(name, listener);
  }

  /**
   * Calls a function of the game's server code, with JSON in both directions. If the reply is lost, the function is not
   * called again unless `idempotent` is set, and the error has `outcomeUnknown`.
   */
  async call<T = unknown>(name: string, input?: unknown, options?: CallOptions): Promise<T> {
    const { payload } = await this.function.call({ name, payload: toJson(input) }, options);
    try {
      return (payload === "" ? undefined : JSON.parse(payload)) as T;
    } catch (cause) {
      const message = `the result of ${name} is not JSON: use client.function.call for plain text`;
      throw new ThrongError("INTERNAL", message, { cause, outcomeUnknown: true });
    }
  }

  /** Stores one of the player's objects, and returns its new version. */
  async save(
    collection: string,
    key: string,
    value: object,
    options: Pick<StorageWritten, "version" | "read" | "write"> & CallOptions = {},
  ): Promise<string> {
    const { version, read, write } = options;
    const { acks } = await this.storage.write({ objects: [{ collection, key, value, version, read, write }] }, options);
    return acks[0]!.version;
  }

  /** Returns the value of a stored object, or undefined. The owner is this player by default. */
  async load<T = unknown>(
    collection: string,
    key: string,
    options: { owner?: string } & CallOptions = {},
  ): Promise<T | undefined> {
    const { objects } = await this.storage.read(
      { objects: [{ collection, key, owner: options.owner ?? this.userId }] },
      options,
    );
    return objects[0] && (JSON.parse(objects[0].value) as T);
  }

  /** Returns the player's profile, wallet and ways to log in. */
  me(options?: CallOptions): Promise<Me> {
    return readMe(this, this.userId, options);
  }

  /** Changes the username, then the display name, then the rest of the profile. It stops at the first error. */
  updateProfile(changes: ProfileChanges, options?: CallOptions): Promise<void> {
    return updateProfile(this, changes, options);
  }

  /** Returns all of the player's friends, invitations and blocks, or those in one state, with their profiles. */
  friends(state?: FriendState, options?: CallOptions): Promise<WithProfile<FriendEntry>[]> {
    const read = (page: object) => this.friend.list({ ...page, state }, options);
    return withProfiles(this, (page) => read(page).then(({ entries, next }) => [entries, next]), options);
  }

  /** Returns all of a group's members and join requests, with their profiles. */
  groupMembers(group: string, options?: CallOptions): Promise<WithProfile<GroupStanding>[]> {
    const read = (page: object) => this.group.members({ ...page, group }, options);
    return withProfiles(this, (page) => read(page).then(({ members, next }) => [members, next]), options);
  }

  /** Joins a chat room. Anyone who knows its name can. */
  async joinRoom(name: string, options?: RoomOptions): Promise<Room> {
    if (typeof name !== "string" || !name) throw invalid("a room needs a name");
    return new Room(this.core, `room:${name}`, { ...options }).open();
  }

  /** Joins the chat with one other player. */
  async joinDirect(user: string, options?: RoomOptions): Promise<Room> {
    return new Room(this.core, `direct:${[this.userId, parseId(user)].sort().join(":")}`, { ...options }).open();
  }

  /** Joins the chat of one of the player's groups. */
  async joinGroupChat(group: string, options?: RoomOptions): Promise<Room> {
    return new Room(this.core, `group:${parseId(group)}`, { ...options }).open();
  }

  /** Joins a custom stream, which has members but no chat. */
  joinStream(name: string, options?: JoinOptions): Promise<Stream> {
    return new Stream(this.core, `custom:${name}`, { ...options }).open();
  }

  /**
   * Joins an open match of one of the game's handlers, or creates one. A player who has a seat gets that match again, so
   * a reloaded page makes the same call. H is `typeof` the result of defineMatch.
   */
  play<H = object>(name: string, options?: PlayOptions): Promise<MatchOf<H>> {
    return play(this.core, name, options) as Promise<MatchOf<H>>;
  }

  /**
   * Watches an authoritative match whose definition has `maxSpectators`. A spectator gets the result of `share` and the
   * messages for everyone, and the players do not see it. H is as for play.
   */
  watch<H = object>(target: WatchTarget, options?: Pick<CallOptions, "signal">): Promise<MatchOf<H>> {
    return watch(this.core, target, options) as Promise<MatchOf<H>>;
  }

  /** Creates a relayed match, in which the server only forwards data. Players who give the same name share a match. */
  async createMatch(options?: MatchOptions & { name?: string }): Promise<Match> {
    checkNames(options ?? {}, `name ${JOIN_OPTIONS}`);
    const { name, ...rest } = options ?? {};
    return this.joinMatch(name ? await namedMatchId(name) : newId(), rest);
  }

  /** Joins a relayed or authoritative match. A relayed match begins with its first player, so any new id works. */
  async joinMatch<S = object, M extends MessageTypes = AnyMessages, E = AnyEvents, A = AnyEvents>(
    id: string,
    options?: MatchOptions,
  ): Promise<Match<S, M, E, A>> {
    if (matchType(parseId(id)) === "turn-based") throw invalid("this match is turn-based: use joinTurnMatch");
    return new Match<S, M, E, A>(this.core, `match:${parseId(id)}`, { ...options }).open();
  }

  /** Watches one of the player's turn-based matches. */
  async joinTurnMatch(id: string, options?: JoinOptions): Promise<TurnMatch> {
    return new TurnMatch(this.core, `match:${parseId(id)}`, { ...options }).open();
  }

  /** Waits until the matchmaker finds other players. Aborting the signal removes the ticket. */
  matchmake(ticket: Ticket = {}, options?: CallOptions): Promise<MatchmakerMatched> {
    return this.core.matchmaker.find(ticket, options);
  }

  /** Waits for the matchmaker, and joins the match. */
  async findMatch<S = object, M extends MessageTypes = AnyMessages, E = AnyEvents, A = AnyEvents>(
    ticket?: Ticket,
    options?: MatchOptions,
  ): Promise<Match<S, M, E, A>> {
    return this.joinMatch((await this.matchmake(ticket, options)).match, options);
  }

  /** Creates a party that this player leads. By default, it has up to four members and the leader must accept them. */
  createParty(settings: Partial<PartySettings> = {}, options?: Pick<CallOptions, "signal">): Promise<Party> {
    return new Party(this.core, newId(), { ...options }, settings).open();
  }

  /** Joins a party. If it is not open, this waits for the leader's answer. */
  async joinParty(id: string, options?: Pick<CallOptions, "signal">): Promise<Party> {
    return new Party(this.core, parseId(id), { ...options }).open();
  }

  /** Sets the status that followers see. With null, which is the initial status, the player appears offline. */
  async setStatus(status: string | null): Promise<void> {
    const apply = async (stream?: Stream): Promise<Stream | undefined> => {
      if (status === null) return void (await stream?.leave());
      if (!stream || stream.closed) return new Stream(this.core, `status:${this.userId}`, { status }).open();
      await stream.setStatus(status);
      return stream;
    };
    const before = this.ownStatus ?? Promise.resolve(undefined);
    const after = before.then(apply);
    this.ownStatus = after.catch(() => before) as Promise<Stream>;
    await after;
  }

  /** Returns the statuses of up to 1,000 other users, and reports their changes as "status" events. */
  follow(users: readonly string[]): Promise<Status[]> {
    return this.core.statuses.follow(users);
  }

  unfollow(users: readonly string[]): Promise<void> {
    return this.core.statuses.unfollow(users);
  }

  /** Adds another way to log in to this account. It uses the HTTP API, so it needs the apiKey option. */
  async link(identity: Identity, options?: CallOptions): Promise<void> {
    const [provider, account] = await credentialOf(identity);
    await this.http(pathOf("account/link", provider), provider === "steam" ? { account } : account, options?.signal);
  }

  /** Removes a way to log in. It uses the HTTP API, so it needs the apiKey option. */
  async unlink(identity: Identity, options?: CallOptions): Promise<void> {
    const [provider, account] = await credentialOf(identity);
    await this.http(pathOf("account/unlink", provider), account, options?.signal);
  }

  /** Adds the player's friends on Facebook or Steam. It uses the HTTP API, so it needs the apiKey option. */
  async importFriends(from: { facebook: string } | { steam: string }, options?: CallOptions): Promise<void> {
    const [provider, account] = await credentialOf(from);
    await this.http(`friend/${provider}`, account, options?.signal);
  }

  private http(path: string, body: object, signal?: AbortSignal): Promise<Record<string, unknown>> {
    return this.core.connection.login.call(this.core.connection.address, path, body, signal);
  }

  /** Checks the connection now. Browsers need not call it, but other apps should when they return to the foreground. */
  wake(): void {
    this.core.connection.wake();
  }

  /** Waits briefly for unanswered writes, and ends the session. */
  close(): Promise<void> {
    return (this.closed ??= this.end());
  }

  private async end(): Promise<void> {
    const { connection, internal } = this.core;
    const closed = new ThrongError("CANCELLED", "the client was closed");
    const deadline = now() + CLOSE_WITHIN;
    this.core.closing = true;
    while (connection.requests.writing && now() < deadline) await new Alarm().wait(20);
    if (connection.state === "connected") {
      const timer = setTimeout(() => connection.close(closed), Math.max(deadline - now(), 1000));
      await internal.session.end().catch(() => {}); // the session then expires by itself
      clearTimeout(timer);
    }
    connection.close(closed);
  }
}
