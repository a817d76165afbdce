// The frame header, and the messages that concern the connection. docs/protocol.md specifies them.

import { ThrongError } from "./errors.ts";
import type { Operation } from "./operation.ts";
import { CODES, GOODBYE_CODES, type Reason } from "./protocol.gen.ts";
import type { Reader } from "./reader.ts";
import { toHex, type StreamId } from "./values.ts";
import { Writer } from "./writer.ts";

export const HELLO = 0x0001;
export const GOODBYE = 0x0002;
export const PING = 0x0003;
export const MISSED = 0x0004;
export const MOVE = 0x0006;

export const REPLY = 1;
export const ERROR = 2;
export const NO_REPLY = 4;

export const HEADER_BYTES = 12;
export const FRAME_BYTES_MAX = 16 << 20;
export const MOVED = 1009;
export const HELLO_EXPECTED = 2001;
export const SESSION_REPLACED = 2006;

const VERSION = 1;
const GOODBYE_REASONS: Record<number, Reason> = {
  1008: "game.closed",
  2007: "game.outdated",
  2005: "session.ended",
  [SESSION_REPLACED]: "session.replaced",
};

/** Returns a frame whose body the callback writes. */
export function frame(kind: number, flags: number, id: number, body: (w: Writer) => unknown): Uint8Array<ArrayBuffer> {
  const w = new Writer().uint(4, 0).uint(2, kind).uint(2, flags).uint(4, id);
  body(w);
  const bytes = w.result;
  for (let i = 3, length = bytes.length - 4; i >= 0; i--, length >>= 8) bytes[i] = length;
  return bytes;
}

export interface Hello {
  provider: string;
  credential: string;
  nonce: Uint8Array;
  resume?: Uint8Array;
  /** An automatic reconnect must not replace a newer login. */
  reconnects: boolean;
  gameVersion?: string;
  /** The hello accepts an offer to move. */
  moves?: boolean;
  /** The player stays away in the earlier run's matches, until the game joins one. */
  rejoins?: boolean;
}

export const helloFrame = (h: Hello): Uint8Array<ArrayBuffer> =>
  frame(HELLO, 0, 1, (w) => {
    w.array(13).number(VERSION).number(VERSION).string(h.provider).field("the login").string(h.credential);
    w.bytes(h.nonce).string("throng-typescript");
    (h.resume ? w.bytes(h.resume) : w.nil()).bool(true).bool(h.reconnects);
    w.field("gameVersion").string(h.gameVersion || "");
    w.bool(true); // the client can move
    w.bool(!!h.moves).bool(!!h.rejoins);
  });

export interface Welcome {
  userId: string;
  requestsMax: number;
  frameBytesMax: number;
  sessionId: string;
  resume: Uint8Array;
  resumed: boolean;
  streams: StreamId[];
  trace: string;
  setBackAt: number;
}

export function readWelcome(r: Reader): Welcome {
  const n = r.array(11);
  r.skip(1); // the version
  const head = { userId: r.id(), requestsMax: Math.max(r.number(), 1), frameBytesMax: r.number() };
  r.skip(1); // the server's name
  const session = { sessionId: r.session(), resume: r.bytes(), resumed: r.bool(), streams: r.list(() => r.stream()) };
  r.skip(1); // tokens, for a kind of login that this SDK does not use
  return { ...head, ...session, trace: toHex(r.bytes()), setBackAt: n > 11 ? r.number() : 0 };
}

export function readError(r: Reader, trace = ""): ThrongError {
  const n = r.array(4);
  return new ThrongError(CODES[r.number()] ?? "UNKNOWN", r.string(), {
    retryAfter: r.number(),
    outcomeUnknown: r.bool(),
    fromScript: n > 4 && r.bool(),
    reason: n > 5 ? (r.string() as Reason) : undefined,
    trace,
  });
}

export function readGoodbye(r: Reader): ThrongError {
  r.array(3);
  const goodbye = r.number();
  const code = GOODBYE_CODES[goodbye] ?? (goodbye < 2000 ? "UNAVAILABLE" : "FAILED_PRECONDITION");
  const reason = GOODBYE_REASONS[goodbye];
  return new ThrongError(code, r.string(), { goodbye, reason, retryAfter: r.number() });
}

const following = (name: string, kind: number): Operation<readonly string[], void> => ({
  name,
  kind,
  mode: "read",
  write: (w, users) =>
    w
      .array(1)
      .field("users")
      .list(users, (user) => w.id(user)),
  read: () => {},
});

export const FOLLOW = following("presence.follow", 0x0303);
export const UNFOLLOW = following("presence.unfollow", 0x0304);
