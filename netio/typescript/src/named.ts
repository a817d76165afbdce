// Encodes the named messages of authoritative matches, which the protocol's page specifies.

import { invalid, ThrongError } from "./errors.ts";
import { Reader } from "./reader.ts";
import { Writer } from "./writer.ts";

export const OP_NAMED = -4;
export const DEPTH_MAX = 30;

/** A named message, or the server's rejection of one. */
export interface Named {
  name: string;
  data: unknown;
  error?: string;
}

/** Encodes a message. Its data follows the rules of JSON.stringify, but a Map is an object and a Set an array. */
export function encodeNamed(name: string, data: unknown): Uint8Array {
  const w = new Writer().field("the message's name").array(2).string(name);
  write(w.field("the message's data"), data, DEPTH_MAX);
  return w.result;
}

function write(w: Writer, given: unknown, depth: number): void {
  const replaceable = given as { toJSON?: () => unknown } | null | undefined;
  const value = typeof replaceable?.toJSON === "function" ? replaceable.toJSON() : given;
  if (typeof value === "string") w.string(value);
  else if (typeof value === "boolean") w.bool(value);
  else if (typeof value === "bigint" || Number.isSafeInteger(value)) w.number(value as number | bigint);
  else if (Number.isFinite(value)) w.float(value as number);
  else if (typeof value === "object" && value !== null) writeMembers(w, value, depth);
  else w.nil();
}

function writeMembers(w: Writer, value: object, depth: number): void {
  if (depth === 0) throw invalid(`the message's data contains itself, or is nested more than ${DEPTH_MAX} levels deep`);
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) {
    throw invalid("a named message cannot hold binary data: use an array, or send it with an op code");
  }
  if (Array.isArray(value) || value instanceof Set) {
    const items = [...(value as Iterable<unknown>)];
    w.array(items.length);
    for (const item of items) write(w, item, depth - 1);
    return;
  }
  const all = value instanceof Map ? [...(value as Map<unknown, unknown>)] : Object.entries(value);
  const entries = all.filter(([, member]) => member !== undefined && typeof member !== "function");
  w.mapHeader(entries.length);
  for (const [key, member] of entries) write(w.string(String(key)), member, depth - 1);
}

/** Returns undefined if the data is not a named message, because a game may use the op code for its own data. */
export function decodeNamed(bytes: Uint8Array): Named | undefined {
  try {
    const fields: unknown = new Reader(bytes).any(DEPTH_MAX + 1);
    const [name, data, error] = fields as unknown[];
    if (!Array.isArray(fields) || typeof name !== "string") return undefined;
    return { name, data: data ?? undefined, error: typeof error === "string" ? error : undefined };
  } catch {
    return undefined;
  }
}

export const rejection = ({ name, error }: Named): ThrongError =>
  new ThrongError("INVALID_ARGUMENT", `the match has rejected the message ${JSON.stringify(name)}: ${error}`);
