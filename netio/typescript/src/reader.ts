import { ThrongError } from "./errors.ts";
import { decoder, STREAM_KINDS, toHex, toUuid, type Int64, type StreamId } from "./values.ts";

/** What happened to the sender of a system message in a group's chat. */
export type Note = "joined" | "added" | "left" | "kicked" | "promoted" | "banned" | "demoted" | "unknown";

const NOTES: Note[] = ["joined", "added", "left", "kicked", "promoted", "banned", "demoted"];
const FIRST_NOTE = 3;

/** Decodes msgpack values. A method throws a ThrongError if the next value is truncated or has another type. */
export class Reader {
  constructor(
    private readonly input: Uint8Array,
    public at = 0,
    private readonly end = input.length,
  ) {}

  private fail(wanted: string): never {
    throw new ThrongError("INTERNAL", `the server sent a malformed frame: expected ${wanted}`);
  }

  /** Consumes bytes, and returns the position of the first. */
  private take(count: number): number {
    if (count > this.end - this.at) this.fail("more bytes");
    return (this.at += count) - count;
  }

  private peek(): number {
    return this.at < this.end ? this.input[this.at]! : this.fail("more bytes");
  }

  /** Reads a big-endian number of up to four bytes. */
  uint(size: number): number {
    let value = 0;
    for (let i = this.take(size); i < this.at; i++) value = value * 256 + this.input[i]!;
    return value;
  }

  /** Consumes the next value if it is nil. */
  nil(): boolean {
    return this.peek() === 0xc0 && this.take(1) >= 0;
  }

  bool(): boolean {
    const tag = this.uint(1);
    return tag === 0xc3 || (tag !== 0xc2 && this.fail("a boolean"));
  }

  int64(): Int64 {
    const tag = this.uint(1);
    if (tag < 0x80) return tag;
    if (tag >= 0xe0) return tag - 0x100;
    if (tag < 0xcc || tag > 0xd3) this.fail("an integer");
    const size = 1 << (tag & 3);
    const shift = 32 - 8 * Math.min(size, 4);
    const first = this.uint(Math.min(size, 4));
    const high = tag >= 0xd0 ? (first << shift) >> shift : first;
    if (size < 8) return high;
    const low = this.uint(4);
    const value = high * 2 ** 32 + low;
    return Number.isSafeInteger(value) ? value : (BigInt(high) << 32n) + BigInt(low);
  }

  number(): number {
    return Number(this.int64());
  }

  /** Reads an index into a list of words. A value from a newer server becomes "unknown". */
  word<T extends string>(words: readonly T[]): T | "unknown" {
    return words[this.number()] ?? "unknown";
  }

  string(): string {
    const tag = this.uint(1);
    const length =
      tag >> 5 === 5 ? tag & 31 : tag >= 0xd9 && tag <= 0xdb ? this.uint(1 << (tag - 0xd9)) : this.fail("a string");
    const from = this.take(length);
    let text = ""; // TextDecoder is slow to call, so short ASCII strings skip it
    for (let i = from; length <= 12 && i < this.at && this.input[i]! < 0x80; i++) {
      text += String.fromCharCode(this.input[i]!);
    }
    return text.length === length ? text : decoder.decode(this.input.subarray(from, this.at));
  }

  /** Consumes a binary value, and returns the position of its content. */
  private binary(wanted?: number): number {
    const tag = this.uint(1);
    const length = tag >= 0xc4 && tag <= 0xc6 ? this.uint(1 << (tag - 0xc4)) : this.fail("bytes");
    return length === (wanted ?? length) ? this.take(length) : this.fail(`${wanted} bytes`);
  }

  bytes(): Uint8Array {
    return this.input.slice(this.binary(), this.at);
  }

  id(): string {
    return toUuid(this.input, this.binary(16));
  }

  session(): string {
    return toHex(this.input, this.binary(8), this.at);
  }

  /** Reads the header of an array that must have at least this many elements, and returns its length. */
  array(least = 0): number {
    const tag = this.uint(1);
    const length =
      tag >> 4 === 9 ? tag & 15 : tag === 0xdc || tag === 0xdd ? this.uint(2 << (tag & 1)) : this.fail("an array");
    return length >= least && length <= this.end - this.at ? length : this.fail("another number of elements");
  }

  list<T>(element: () => T): T[] {
    const list: T[] = [];
    for (let n = this.array(); n > 0; n--) list.push(element());
    return list;
  }

  /** Reads a game's own value, as JSON.parse would return it. Bytes become base64 text. */
  any(depth: number): unknown {
    const tag = this.peek();
    if (depth < 0) this.fail("less nesting");
    if (this.nil()) return null;
    if (tag === 0xc2 || tag === 0xc3) return this.bool();
    if (tag === 0xca || tag === 0xcb) return this.float();
    if (tag >> 5 === 5 || (tag >= 0xd9 && tag <= 0xdb)) return this.string();
    if (tag >= 0xc4 && tag <= 0xc6) return btoa(Array.from(this.bytes(), (b) => String.fromCharCode(b)).join(""));
    if (tag >> 4 === 9 || tag === 0xdc || tag === 0xdd) return this.list(() => this.any(depth - 1));
    if (tag >> 4 === 8 || tag === 0xde || tag === 0xdf) return this.object(depth - 1);
    return this.number();
  }

  private float(): number {
    const size = this.uint(1) === 0xca ? 4 : 8;
    const view = new DataView(this.input.buffer, this.input.byteOffset + this.take(size), size);
    return size === 4 ? view.getFloat32(0) : view.getFloat64(0);
  }

  private object(depth: number): object {
    const tag = this.uint(1);
    const entries: [string, unknown][] = [];
    for (let n = tag >> 4 === 8 ? tag & 15 : this.uint(2 << (tag & 1)); n > 0; n--) {
      entries.push([String(this.any(0)), this.any(depth)]);
    }
    return Object.fromEntries(entries); // keeps a key such as __proto__ as data
  }

  /** Skips values of any type, such as the fields that a newer server has added. */
  skip(count: number): void {
    for (; count > 0; count--) {
      const tag = this.uint(1);
      if (tag < 0x80 || tag >= 0xe0 || tag === 0xc0 || tag === 0xc2 || tag === 0xc3) continue;
      if (tag < 0x90) count += 2 * (tag & 15);
      else if (tag < 0xa0) count += tag & 15;
      else if (tag < 0xc0) this.take(tag & 31);
      else if (tag === 0xc1) this.fail("a value");
      else if (tag <= 0xc6) this.take(this.uint(1 << (tag - 0xc4)));
      else if (tag <= 0xc9) this.take(this.uint(1 << (tag - 0xc7)) + 1);
      else if (tag <= 0xd3) this.take(1 << (tag & 3));
      else if (tag <= 0xd8) this.take((1 << (tag - 0xd4)) + 1);
      else if (tag <= 0xdb) this.take(this.uint(1 << (tag - 0xd9)));
      else count += this.uint(2 << (tag & 1)) * (tag <= 0xdd ? 1 : 2);
    }
  }

  stream(): StreamId {
    const n = this.array(2);
    const kind = STREAM_KINDS[this.number()];
    let name = "";
    if (kind === undefined) this.skip(1);
    else if (kind === "room" || kind === "custom") name = this.string();
    else if (kind !== "direct") name = this.id();
    else name = `${toUuid(this.input, this.binary(32))}:${toUuid(this.input, this.at - 16)}`;
    this.skip(n - 2);
    return `${kind ?? "unknown"}:${name}` as StreamId;
  }

  party(): string {
    return this.stream().slice("party:".length);
  }

  names(): { username: string; displayName: string } {
    if (this.nil()) return { username: "", displayName: "" };
    if (this.peek() >> 4 !== 9) return { username: this.string(), displayName: "" };
    const n = this.array(2);
    const names = { username: this.string(), displayName: this.string() };
    this.skip(n - 2);
    return names;
  }

  content(): { content: string; removed: boolean; note: Note | null } {
    if (this.nil()) return { content: "", removed: true, note: null };
    if (this.peek() >= 0x80) return { content: this.string(), removed: false, note: null };
    return { content: "", removed: false, note: NOTES[this.number() - FIRST_NOTE] ?? "unknown" };
  }

  amounts(): Record<string, Int64> {
    return Object.fromEntries(
      this.list(() => {
        const n = this.array(2);
        const entry = [this.string(), this.int64()] as const;
        this.skip(n - 2);
        return entry;
      }),
    );
  }
}
