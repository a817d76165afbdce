import { invalid } from "./errors.ts";

/** An exact 64-bit integer. The SDK returns a number if the value fits one, and a bigint otherwise. */
export type Int64 = number | bigint;

/** JSON text, or an object that the SDK converts to JSON. */
export type Json = string | object;

/** The kinds of stream, indexed by their numbers in the protocol. */
export const STREAM_KINDS = Object.assign([], {
  1: "status",
  2: "room",
  3: "direct",
  4: "group",
  5: "match",
  6: "party",
  16: "custom",
}) as (string | undefined)[];

/**
 * Names a set of sessions that receive the same pushes, such as "room:lobby" or "match:" and a match id. A direct chat
 * has both user ids, the lower first, with a colon between them.
 */
export type StreamId = `${"status" | "room" | "direct" | "group" | "match" | "party" | "custom"}:${string}`;

export const isParty = (stream: StreamId): boolean => stream.startsWith("party:");

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

export function toHex(bytes: Uint8Array, from = 0, to = bytes.length): string {
  let text = "";
  for (let i = from; i < to; i++) text += HEX[bytes[i]!]!;
  return text;
}

export function toUuid(b: Uint8Array, at = 0): string {
  const part = (from: number, to: number): string => toHex(b, at + from, at + to);
  return `${part(0, 4)}-${part(4, 6)}-${part(6, 8)}-${part(8, 10)}-${part(10, 16)}`;
}

export const randomBytes = (length: number): Uint8Array => crypto.getRandomValues(new Uint8Array(length));

/** Returns the first 16 bytes as a UUID with the given version. */
export function versionedId(bytes: Uint8Array, version: number): string {
  bytes[6] = (bytes[6]! & 0x0f) | (version << 4);
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return toUuid(bytes);
}

/** Returns a random UUID. Unlike crypto.randomUUID, it also works on pages that are not served over HTTPS. */
export const newId = (): string => versionedId(randomBytes(16), 4);

/** Returns a UUID in lower case, or undefined. It drops the ".node" that Nakama and server code add to some ids. */
export const findId = (text: unknown): string | undefined =>
  /^([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})(\.\w*)?$/i.exec(String(text))?.[1]?.toLowerCase();

/** Converts the id of a match or party from server code or Nakama's SDKs to the form that this SDK shows. */
export function parseId(text: string): string {
  const id = findId(text);
  if (!id) throw invalid(`${JSON.stringify(text)} is not a UUID`);
  return id;
}

export function findSession(value: unknown): string | undefined {
  const text = String(value).replace(/^0{8}-0{4}-0{4}-(\w{4})-/, "$1");
  return /^[\da-f]{16}$/.exec(/^\d{17,20}$/.test(text) ? BigInt(text).toString(16) : text)?.[0];
}

/** Converts a session id from server code, Nakama's SDKs or the admin API to the form of a member's `session`. */
export function parseSessionId(text: string): string {
  const id = findSession(text);
  if (!id) throw invalid(`${JSON.stringify(text)} is not a session id`);
  return id;
}

export const encoder = new TextEncoder();
export const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Rejects the values that JSON.stringify would turn into {}, which could overwrite a save. */
function checkJson(_: string, value: unknown): unknown {
  if (value instanceof Promise) throw new TypeError("it has a promise; is an await missing?");
  if (value instanceof Map || value instanceof Set) throw new TypeError("it has a Map or a Set");
  return value;
}

/** Rejects an object that has a misspelt property, which only TypeScript would notice. */
export function checkNames(value: unknown, known: string): void {
  if (typeof value !== "object" || !value || value instanceof Promise) {
    throw invalid(`expected an object with some of: ${known}`);
  }
  for (const name in value) {
    if (!` ${known} `.includes(` ${name} `)) throw invalid(`${name} is unknown; expected some of: ${known}`);
  }
}

/** Refuses an empty list or text that the protocol would take for an omitted one, such as no recipients for all. */
export function checkNotEmpty(value: { length: number } | null | undefined, name: string): void {
  if (value?.length === 0) throw invalid(`${name} must not be empty: give a value, or omit it`);
}

export function toJson(value: unknown): string {
  try {
    return JSON.stringify(value, checkJson) ?? "";
  } catch (cause) {
    throw invalid(`the value cannot be converted to JSON: ${String(cause)}`);
  }
}
