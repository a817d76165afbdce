// Decodes the frames of a match's shared state, which the protocol's page specifies.

const [END, CUT, SEEK, KEY, NULL, FALSE, TRUE, UNITS, ADD, FLOAT, TEXT, OBJECT, ARRAY] = Array(13).keys();
const DEPTH_MAX = 100;
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** An object or array, with its members in the server's order. JavaScript would reorder numeric keys. */
interface Branch {
  /** What the game sees. It is frozen, so a change replaces it. */
  value: object;
  keys: string[] | undefined;
  members: Member[];
  /** An unfrozen twin of `value`, because engines copy that many times faster. It is made for the first change. */
  draft: Draft | undefined;
}

type Draft = Record<string | number, unknown>;

type Member = Branch | string | number | boolean | null;

/** A player's parts after one frame. */
export interface Copy {
  epoch: number;
  tick: number;
  time: number;
  rate: number;
  scale: number;
  /** The frame was not a patch. */
  whole: boolean;
  state: object;
  /** The next patch changes it in place. */
  root: Branch;
}

const isBranch = (member?: Member): member is Branch => typeof member === "object" && member !== null;
const valueOf = (member: Member): unknown => (isBranch(member) ? member.value : member);

export function check(ok: boolean): asserts ok {
  if (!ok) throw new Error("the server sent a malformed frame of shared state");
}

/** Returns a property that is not inherited. */
export const own = (object: unknown, key: string | number): unknown =>
  typeof object === "object" && object && Object.hasOwn(object, key)
    ? (object as Record<string, unknown>)[key]
    : undefined;

/** Returns the copy after a frame, or undefined if an earlier frame was lost. It throws if the frame is malformed. */
export function applyFrame(before: Copy | undefined, frame: Uint8Array): Copy | undefined {
  const p = new Patch(frame);
  const [epoch, tick, time, age] = [p.uint(), p.uint(), p.uint(), p.uint()];
  const whole = age === 0;
  if (!whole && (before?.epoch !== epoch || before.tick !== tick + 1 - age)) return undefined;
  const { rate, scale } = whole ? { rate: p.uint(), scale: Number(`1e${p.uint()}`) } : before!;
  check(rate > 0 && (p.scale = scale) <= 1e9);
  try {
    const root = p.value(OBJECT!, whole ? undefined : before?.root, before?.state, 0) as Branch;
    check(p.at === frame.length);
    return { epoch, tick, time, rate, scale, whole, state: root.value, root };
  } catch (error) {
    p.undo();
    throw error;
  }
}

/** Reads LEB128 integers. */
export class Integers {
  at = 0;

  constructor(protected readonly bytes: Uint8Array) {}

  uint(): number {
    for (let n = 0, weight = 1; ; weight *= 128) {
      const byte = this.bytes[this.at++];
      check(byte !== undefined && weight < 2 ** 56 && (n += (byte & 127) * weight) < 2 ** 53);
      if (byte < 128) return n;
    }
  }
}

class Patch extends Integers {
  scale = 1;
  /** The members that were replaced in place. */
  private readonly replaced: { branch: Branch; index: number; member: Member; value: object }[] = [];

  /** Restores the branches that a malformed frame has changed. */
  undo(): void {
    for (const { branch, index, member, value } of this.replaced.reverse()) {
      branch.members[index] = member;
      branch.value = value;
      branch.draft = undefined;
    }
  }

  private take(count: number): Uint8Array {
    check(this.at + count <= this.bytes.length);
    return this.bytes.subarray(this.at, (this.at += count));
  }

  private text(): string {
    return utf8.decode(this.take(this.uint()));
  }

  /** Applies an operation to `old`. The result reuses `seen`, the game's value at this path, where the two are equal. */
  value(op: number, old: Member | undefined, seen: unknown, depth: number): Member {
    if (op === NULL) return null;
    if (op === FALSE || op === TRUE) return op === TRUE;
    if (op === TEXT) return this.text();
    if (op === UNITS || op === ADD) {
      const n = this.uint();
      const from = op === ADD ? old : 0;
      check(typeof from === "number");
      return (Math.round(from * this.scale) + (n % 2 ? -(n + 1) / 2 : n / 2)) / this.scale;
    }
    if (op === FLOAT) {
      const x = new DataView(this.bytes.buffer).getFloat64(this.take(8).byteOffset, true);
      check(Number.isFinite(x));
      return x;
    }
    check((op === OBJECT || op === ARRAY) && depth <= DEPTH_MAX);
    const keyed = op === OBJECT;
    if (isBranch(old) && !!old.keys === keyed) return this.update(old, seen, depth + 1);
    return this.rebuild(keyed, undefined, seen, depth + 1, 0);
  }

  /** Replaces members in place, which is all that most patches do. Any other operation passes the rest to rebuild. */
  private update(branch: Branch, seen: unknown, depth: number): Branch {
    const { keys, members, value } = branch;
    let changed = false;
    for (let at = 0; ; at++) {
      const start = this.at;
      const head = this.uint();
      const op = head % 16;
      const index = at + (head - op) / 16;
      if (op === END) break;
      if (op <= KEY! || index >= members.length || seen !== value) {
        this.at = start;
        return this.rebuild(!!keys, branch, seen, depth, at);
      }
      at = index;
      const key = keys ? keys[at]! : at;
      const draft = (branch.draft ??= (keys ? { ...value } : [...(value as unknown[])]) as Draft);
      const before = draft[key];
      this.replaced.push({ branch, index, member: members[at]!, value });
      members[at] = this.value(op, members[at], before, depth);
      draft[key] = valueOf(members[at]!);
      changed ||= draft[key] !== before;
    }
    if (changed)
      branch.value = Object.freeze(keys ? { ...branch.draft } : (branch.draft as unknown as unknown[]).slice());
    return branch;
  }

  /** Makes a new branch, which starts with the first members of the old one. */
  private rebuild(keyed: boolean, old: Branch | undefined, seen: unknown, depth: number, done: number): Branch {
    const from = old?.members ?? [];
    const members = from.slice(0, done);
    const oldKeys = keyed ? (old?.keys ?? []) : undefined;
    let newKeys: string[] | undefined; // most patches keep the keys, and so need no copy
    for (let at = done, taken = done; ;) {
      const head = this.uint();
      let op = head % 16;
      if (op === CUT || op === SEEK || op === KEY) newKeys ??= oldKeys?.slice(0, at);
      const replaces = op > KEY! && (keyed || at + (head - op) / 16 < from.length);
      const count = op === END ? from.length - at : (head - op) / 16 + Number(replaces);
      check(at + count <= from.length && (taken += count) <= from.length);
      for (const end = at + count; at < end; at++) {
        members.push(from[at] as Member);
        newKeys?.push(oldKeys![at]!);
      }
      const keys = newKeys ?? oldKeys;
      if (op === END || op === CUT) {
        check(!newKeys || new Set(newKeys).size === members.length);
        return { keys, members, value: build(keys, members, seen), draft: undefined };
      } else if (keys && op === SEEK) {
        check((at = this.uint()) < from.length);
        continue;
      } else if (keys && op === KEY) {
        keys.push(this.text());
        op = this.uint();
      }
      const base = replaces ? members.pop() : undefined;
      const inner = op < OBJECT! ? undefined : own(seen, keys?.[members.length] ?? members.length);
      members.push(this.value(op, base, inner, depth));
    }
  }
}

/** Returns a frozen object or array with these members, or `seen` if that has the same. */
function build(keys: string[] | undefined, members: Member[], seen: unknown): object {
  let same = seen instanceof Object && Array.isArray(seen) === !keys;
  for (let i = 0; same && i < members.length; i++) same = valueOf(members[i]!) === own(seen, keys?.[i] ?? i);
  if (same && Object.keys(seen!).length === members.length) return seen!;
  if (!keys) return Object.freeze(members.map(valueOf));
  const object: Record<string, unknown> = {}; // Object.fromEntries is several times slower
  for (let i = 0; i < keys.length; i++) {
    const value = valueOf(members[i]!);
    if (keys[i] === "__proto__") Object.defineProperty(object, "__proto__", { value, enumerable: true });
    else object[keys[i]!] = value;
  }
  return Object.freeze(object);
}
