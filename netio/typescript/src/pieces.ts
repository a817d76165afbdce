import { check, Integers } from "./patch.ts";

const FRAME_BYTES_MAX = 4 << 20;
/** The server waits for a report once it has sent a few times this much. */
const REPORT_BYTES = 4 << 10;
const ASK_MORE = 1;

/** The data that asks for the whole state. */
export const ASK_WHOLE = Uint8Array.of(0);

/** Joins the pieces of large frames of shared state, and keeps track of what has arrived. */
export class Pieces {
  private partial?: Uint8Array;
  private tick = 0; // of the latest frame or piece
  private end = 0; // how many bytes of that frame have arrived
  private unreported = 0;

  /** Returns the frame that is now complete, "more" if one is unfinished, or "gap" if a piece was lost. */
  add(data: Uint8Array): Uint8Array | "more" | "gap" {
    const header = new Integers(data);
    header.uint(); // the epoch
    const tick = header.uint();
    header.uint(); // the time
    const isPiece = header.uint() === 0 && header.uint() === 0;
    if (!isPiece) {
      this.partial = undefined;
      this.note(tick, data.length, data.length);
      return data;
    }
    const offset = header.uint();
    const total = header.uint();
    const piece = data.subarray(header.at);
    check(offset + piece.length <= total && total <= FRAME_BYTES_MAX);
    if (offset === 0) this.partial = new Uint8Array(total);
    else if (tick !== this.tick || offset !== this.end) return "gap";
    const frame = this.partial;
    if (frame?.length !== total) return "gap";
    frame.set(piece, offset);
    this.note(tick, offset + piece.length, piece.length);
    if (this.end < total) return "more";
    this.partial = undefined;
    return frame;
  }

  private note(tick: number, end: number, bytes: number): void {
    this.tick = tick;
    this.end = end;
    this.unreported += bytes;
  }

  get isReportDue(): boolean {
    return this.unreported >= REPORT_BYTES;
  }

  /** Sends a report. Like `send`, it returns whether it did. */
  report(send: (data: Uint8Array) => boolean): boolean {
    const sent = send(Uint8Array.of(ASK_MORE, ...encode(this.tick), ...encode(this.end)));
    if (sent) this.unreported = 0;
    return sent;
  }
}

function encode(n: number): number[] {
  return n < 128 ? [n] : [128 + (n % 128), ...encode(Math.floor(n / 128))];
}
