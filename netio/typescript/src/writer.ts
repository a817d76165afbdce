import { invalid } from "./errors.ts";
import { encoder, findId, findSession, STREAM_KINDS, toJson, type Int64, type Json, type StreamId } from "./values.ts";

/** Encodes msgpack values. It checks their types, because JavaScript callers can pass anything. */
export class Writer {
  private output = new Uint8Array(64);
  private length = 0;
  private name = "";

  /** Returns the bytes written so far, without copying them. */
  get result(): Uint8Array<ArrayBuffer> {
    return this.output.subarray(0, this.length);
  }

  /** Names the next value in error messages. */
  field(name: string): this {
    this.name = name;
    return this;
  }

  private fail(wanted: string, value: unknown): never {
    const shown = typeof value === "string" ? JSON.stringify(value.slice(0, 80)) : String(value).slice(0, 80);
    throw invalid(`${this.name} must be ${wanted}, not ${shown}`);
  }

  /** Makes room for bytes, and returns the position of the first. */
  private grow(count: number): number {
    if (this.length + count > this.output.length) {
      const larger = new Uint8Array(2 * this.length + count);
      larger.set(this.output);
      this.output = larger;
    }
    return (this.length += count) - count;
  }

  /** Writes a big-endian number of up to four bytes. */
  uint(size: number, value: number): this {
    const at = this.grow(size);
    for (let i = size - 1; i >= 0; i--, value >>= 8) this.output[at + i] = value;
    return this;
  }

  raw(bytes: Uint8Array): this {
    const at = this.grow(bytes.length);
    this.output.set(bytes, at);
    return this;
  }

  /** Writes the shortest of three headers, whose lengths have one, two and four bytes. */
  private header(tag: number, n: number): this {
    const wide = n < 0x100 ? 0 : n < 0x10000 ? 1 : 2;
    return this.uint(1, tag + wide).uint(1 << wide, n);
  }

  nil(): this {
    return this.uint(1, 0xc0);
  }

  bool(value: boolean): this {
    return typeof value === "boolean" ? this.uint(1, value ? 0xc3 : 0xc2) : this.fail("a boolean", value);
  }

  number(value: Int64): this {
    const exact = typeof value === "bigint" ? BigInt.asIntN(64, value) === value : Number.isSafeInteger(value);
    if (!exact) this.fail("a safe integer or a 64-bit bigint", value);
    const n = Number(value);
    if (n >= -32 && n < 0x80) return this.uint(1, n);
    if (n >= 0 && n < 2 ** 32) return this.header(0xcc, n);
    if (n < 0 && n >= -(2 ** 31)) {
      const wide = n >= -0x80 ? 0 : n >= -0x8000 ? 1 : 2;
      return this.uint(1, 0xd0 + wide).uint(1 << wide, n);
    }
    this.uint(1, n < 0 ? 0xd3 : 0xcf);
    return this.uint(4, Number(BigInt(value) >> 32n)).uint(4, Number(BigInt.asUintN(32, BigInt(value))));
  }

  float(value: number): this {
    const at = this.uint(1, 0xcb).grow(8);
    new DataView(this.output.buffer).setFloat64(at, value);
    return this;
  }

  word(words: readonly string[], value: string): this {
    const index = words.indexOf(value);
    return index >= 0 ? this.number(index) : this.fail(`one of ${words.join(", ")}`, value);
  }

  string(value: string): this {
    const bytes = typeof value === "string" ? encoder.encode(value) : this.fail("a string", value);
    return (bytes.length < 32 ? this.uint(1, 0xa0 | bytes.length) : this.header(0xd9, bytes.length)).raw(bytes);
  }

  json(value: Json): this {
    return this.string(typeof value === "object" && value !== null ? toJson(value) : value);
  }

  bytes(value: Uint8Array): this {
    return value instanceof Uint8Array ? this.header(0xc4, value.length).raw(value) : this.fail("a Uint8Array", value);
  }

  private hex(digits: string): this {
    this.header(0xc4, digits.length / 2);
    for (let i = 0; i < digits.length; i += 4) this.uint(2, parseInt(digits.slice(i, i + 4), 16));
    return this;
  }

  private digits(id: unknown): string {
    return findId(id)?.replaceAll("-", "") ?? this.fail("a UUID", id);
  }

  id(value: string): this {
    return this.hex(this.digits(value));
  }

  session(value: string): this {
    const id = findSession(value);
    return id ? this.hex(id) : this.fail("a session id", value);
  }

  array(n: number): this {
    return n < 16
      ? this.uint(1, 0x90 | n)
      : n < 0x10000
        ? this.uint(1, 0xdc).uint(2, n)
        : this.uint(1, 0xdd).uint(4, n);
  }

  list<T>(values: readonly T[], element: (value: T) => unknown): this {
    const name = this.name;
    this.array(Array.isArray(values) ? values.length : this.fail("an array", values));
    values.forEach((value, i) => element(this.field(`${name}[${i}]`) && value));
    return this;
  }

  stream(value: StreamId): this {
    const [, kind = "", name = ""] = /^(\w+):(.*)$/s.exec(value) ?? [];
    const number = STREAM_KINDS.indexOf(kind);
    this.array(2).number(number >= 0 ? number : this.fail('a stream such as "room:lobby"', value));
    if (kind === "room" || kind === "custom") return this.string(name);
    return this.hex(name.split(":").reduce((digits, id) => digits + this.digits(id), ""));
  }

  party(id: string): this {
    return this.stream(`party:${id}`);
  }

  status(value: { status?: string; hidden?: boolean }): this {
    return value.hidden ? this.bool(true) : this.string(value.status ?? "");
  }

  /** Writes a msgpack map. */
  map(values: Record<string, string>): this {
    return this.mapHeader(Object.keys(values).length).entries(values);
  }

  mapHeader(n: number): this {
    return n < 16 ? this.uint(1, 0x80 | n) : this.uint(1, 0xdf).uint(4, n);
  }

  /** Writes an array of names and values in turn. */
  pairs(values: Record<string, string>): this {
    return this.array(2 * Object.keys(values).length).entries(values);
  }

  private entries(values: Record<string, string>): this {
    for (const name of Object.keys(values).sort()) this.string(name).string(values[name]!);
    return this;
  }
}
