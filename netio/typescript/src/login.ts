import { invalid, ThrongError, unavailable } from "./errors.ts";
import { CODES } from "./protocol.gen.ts";
import { Alarm, now, onAbort } from "./time.ts";
import { toJson } from "./values.ts";

/** The proof of identity that GameKit's fetchItems returns. */
export interface GameCenterProof {
  playerId: string;
  bundleId: string;
  timestampSeconds: number | string;
  salt: string;
  signature: string;
  publicKeyUrl: string;
}

/** A way to identify a player. */
export type Identity =
  /** A secret id of 10 to 128 bytes, which the device generates and stores. */
  | { device: string }
  /** A secret id of 6 to 128 bytes that the game chooses. */
  | { custom: string }
  /** A token from your account service. A function is called again when the server rejects its token. */
  | { jwt: string | (() => Promise<string>) }
  | { email: string; password: string }
  | { apple: string }
  | { google: string }
  | { facebook: string }
  | { facebookInstant: string }
  | { steam: string }
  | { gameCenter: GameCenterProof }
  /** An OpenID Connect ID token. */
  | { oidc: string }
  /** One of the game's own providers, which server code has registered. It receives the payload. */
  | { provider: string; payload?: Record<string, unknown> };

/** The tokens of a login over HTTP. Store them to connect later without the player's password. */
export interface Tokens {
  token: string;
  refreshToken?: string;
}

/** With any of these options, device, custom and JWT logins use the HTTP API too, as all other logins do. */
export interface LoginOptions {
  /** The server's api_key. The default, "defaultkey", works only with a server on a loopback address. */
  apiKey?: string;
  /** The username of a new account. */
  username?: string;
  /** Whether to create an account that does not exist. The default is true. */
  create?: boolean;
  /** Session variables, which server code can read. */
  vars?: Record<string, string>;
  /** The version of the game's build, such as "1.4.2". An operator can refuse older builds. */
  gameVersion?: string;
}

/** Returns the HTTP API's name for an identity's provider, which is empty for the game's own, and its credential. */
export async function credentialOf(i: Identity): Promise<[provider: string, body: Record<string, unknown>]> {
  if ("device" in i) return ["device", { id: i.device }];
  if ("custom" in i) return ["custom", { id: i.custom }];
  if ("oidc" in i) return ["custom", { id: i.oidc }];
  if ("jwt" in i) return ["custom", { id: typeof i.jwt === "function" ? await i.jwt() : i.jwt }];
  if ("email" in i) return ["email", { email: i.email, password: i.password }];
  if ("apple" in i) return ["apple", { token: i.apple }];
  if ("google" in i) return ["google", { token: i.google }];
  if ("facebook" in i) return ["facebook", { token: i.facebook }];
  if ("steam" in i) return ["steam", { token: i.steam }];
  if ("facebookInstant" in i) return ["facebookinstantgame", { signedPlayerInfo: i.facebookInstant }];
  if ("gameCenter" in i) return ["gamecenter", { ...i.gameCenter }];
  if ("provider" in i) return ["", { provider: i.provider, payload: i.payload }];
  throw invalid('the options have no login: add one, such as { device: "…" }');
}

/** Returns the HTTP API's path for an action with a provider that credentialOf has named. */
export function pathOf(action: string, provider: string): string {
  return provider ? `${action}/${provider}` : action;
}

/** Returns a JWT's claims, or none. The server will report what is wrong with a token. */
export function claimsOf(token: string): { iat?: number; exp?: number; uid?: string; sub?: string } {
  try {
    return { ...(JSON.parse(atob(token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/"))) as object) };
  } catch {
    return {};
  }
}

/** Returns a token's life in milliseconds, and the fraction of it that is over by the device's clock. */
function lifeOf(token = ""): { life: number; age: number } {
  const { iat, exp } = claimsOf(token);
  if (iat === undefined || exp === undefined) return { life: Infinity, age: 0 };
  return { life: 1000 * (exp - iat), age: (Date.now() / 1000 - iat) / (exp - iat) };
}

/** Receives the events of a login. */
export interface LoginHandler {
  renewed(tokens: Tokens): void;
  /** An HTTP call has ended without an answer. */
  unanswered(address: URL): void;
}

/** Supplies the credential for each hello, and keeps the HTTP API's tokens fresh. */
export class Login {
  tokens?: Tokens;
  /** True if the login created the account. */
  created = false;
  private direct?: [provider: string, credential: string];
  private renewAt = Infinity;

  constructor(
    readonly options: (Identity | Tokens) & LoginOptions,
    private readonly patience: number,
    private readonly closed: AbortSignal,
    private readonly handler: LoginHandler,
  ) {
    if (!("token" in options)) return;
    this.tokens = { token: options.token, refreshToken: options.refreshToken };
    this.renewAfter(0.5 - lifeOf(options.token).age);
  }

  async credential(address: URL): Promise<[provider: string, credential: string]> {
    if (!this.tokens && !this.direct) await this.logIn(address, this.options as Identity);
    return this.direct ?? ["login", this.tokens!.token];
  }

  /** Replaces a credential that the server has rejected, and reports whether that was possible. */
  async renew(address: URL): Promise<boolean> {
    const { options, tokens } = this;
    // A revoked refresh token is final. Logging in again would undo a logout, or end a newer login elsewhere.
    const expired = lifeOf(tokens?.refreshToken).age > 1 && !("token" in options);
    if (tokens?.refreshToken && !expired) {
      await this.authenticate(address, "session/refresh", { token: tokens.refreshToken });
    } else if (expired || (this.direct && "jwt" in options && typeof options.jwt === "function")) {
      await this.logIn(address, options);
    } else return false;
    return true;
  }

  /** Renews the tokens halfway through their life, so that a reconnect need not wait for that. */
  async keepAlive(address: URL): Promise<void> {
    if (!(now() >= this.renewAt)) return;
    this.renewAfter(0.2); // in case this attempt fails
    await this.renew(address);
  }

  /** Schedules the next renewal by elapsed time, because the device's clock may be wrong. */
  private renewAfter(fractionOfLife: number): void {
    this.renewAt = now() + fractionOfLife * lifeOf(this.tokens?.token).life;
  }

  private async logIn(address: URL, identity: Identity): Promise<void> {
    const { apiKey, username, create, vars } = this.options;
    const alarm = new Alarm();
    const fetched = credentialOf(identity).finally(() => alarm.ring());
    const late = alarm.wait(this.patience).then((rung) => {
      if (!rung) throw unavailable("the function that fetches the JWT has not returned");
      return fetched;
    });
    const [provider, body] = await Promise.race([fetched, late]);
    const direct = ["device", "custom", "jwt"].find((name) => name in identity);
    if (direct && (apiKey ?? username ?? create ?? vars) === undefined) {
      this.direct = [direct, body.id as string];
      return;
    }
    const query = new URLSearchParams({ create: String(create ?? true), username: username ?? "" }).toString();
    await this.authenticate(address, `${pathOf("authenticate", provider)}?${query}`, { ...body, vars });
  }

  private async authenticate(address: URL, path: string, body: object): Promise<void> {
    const key = `Basic ${btoa(`${this.options.apiKey ?? "defaultkey"}:`)}`;
    const reply = await this.post(address, `account/${path}`, key, body);
    if (typeof reply.token !== "string") throw new ThrongError("INTERNAL", "the server's reply has no token");
    this.created ||= reply.created === true;
    this.tokens = { token: reply.token, refreshToken: reply.refreshToken as string };
    this.renewAfter(0.5);
    this.handler.renewed(this.tokens);
  }

  /** Calls the HTTP API as the player. */
  async call(address: URL, path: string, body: object, signal?: AbortSignal): Promise<Record<string, unknown>> {
    if (!this.tokens) {
      throw new ThrongError("FAILED_PRECONDITION", "this call uses the HTTP API: connect with the apiKey option");
    }
    const attempt = (): Promise<Record<string, unknown>> =>
      this.post(address, path, `Bearer ${this.tokens!.token}`, body, signal, 60_000);
    return attempt().catch(async (error: ThrongError) => {
      if (error.code !== "UNAUTHENTICATED" || !(await this.renew(address))) throw error;
      return attempt();
    });
  }

  private async post(
    address: URL,
    path: string,
    authorization: string,
    body: object,
    signal?: AbortSignal,
    patience = this.patience,
  ): Promise<Record<string, unknown>> {
    const url = new URL(`${address.origin}${address.pathname.replace(/\/$/, "")}/v2/${path}`);
    if (this.options.gameVersion) url.searchParams.set("game_version", this.options.gameVersion);
    const stop = new AbortController();
    const timer = setTimeout(() => stop.abort(unavailable("the server does not answer")), patience);
    const subscriptions = [signal, this.closed].map((source) => onAbort(source, (error) => stop.abort(error)));
    const request = { method: "POST", headers: { authorization }, body: toJson(body), signal: stop.signal };
    let response: Response, text: string;
    try {
      response = await fetch(url.href, request);
      text = await response.text();
    } catch (cause) {
      this.handler.unanswered(address);
      const detail = String((cause as { cause?: Error }).cause ?? cause);
      const why = cause instanceof ThrongError ? cause : unavailable(`the HTTP request failed: ${detail}`);
      throw new ThrongError(why.code, why.message, { ...why, cause, outcomeUnknown: true });
    } finally {
      clearTimeout(timer);
      for (const unsubscribe of subscriptions) unsubscribe();
    }
    const reply = parseReply(text);
    if (response.ok && reply) return reply;
    const retryAfter = 1000 * Number(response.headers.get("retry-after")) || 0;
    const code = CODES[reply?.code as number] ?? (response.status === 401 ? "UNAUTHENTICATED" : "UNAVAILABLE");
    const message =
      typeof reply?.message === "string" ? reply.message : `HTTP ${response.status}: ${text.slice(0, 200)}`;
    // Nakama's term for the API key is Throng's term for the backend's secret, which must not go into a game.
    const clear = message.replace("Server key invalid", "the option apiKey does not match the server's api_key");
    throw new ThrongError(code, clear, {
      retryAfter,
      reason: reply?.reason as ThrongError["reason"],
      outcomeUnknown: response.status >= 500,
    });
  }
}

/** Parses a JSON object, and converts its names to camel case. */
function parseReply(text: string): Record<string, unknown> | undefined {
  const camel = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  try {
    return JSON.parse(text, (_, value: unknown) =>
      value && typeof value === "object" && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).map(([name, v]) => [camel(name), v]))
        : value,
    ) as Record<string, unknown>;
  } catch {
    return undefined;
  }
}
