import { toBytes } from "./match.ts";
import type { CallOptions } from "./operation.ts";
import type { Push, TurnView } from "./protocol.gen.ts";
import { Stream, type StreamEvents } from "./stream.ts";
import type { Json } from "./values.ts";

/** The events of a turn-based match. */
export interface TurnEvents extends StreamEvents {
  /** The match has reached a later turn. Turns that passed while the client was offline are skipped. */
  turn: [view: TurnView];
}

/** A turn-based match. Its members are the players who are watching it now. Leaving does not resign. */
export class TurnMatch extends Stream<TurnEvents> {
  private latest?: TurnView;

  get id(): string {
    return this.view.match;
  }

  /** This player's latest view of the match. */
  get view(): TurnView {
    return this.latest!;
  }

  /** Makes a move in the current turn. It is applied once, even if the SDK has to resend it. */
  async play(data: Uint8Array | Json, options?: CallOptions): Promise<TurnView> {
    const request = { match: this.id, turn: this.view.turn, data: toBytes(data) };
    this.see(await this.session.api.turn.play(request, options));
    return this.view;
  }

  /** Resigns if the match is running, and removes it from the player's list. */
  async resign(options?: CallOptions): Promise<void> {
    await Promise.all([this.leave(), this.session.api.turn.leave({ match: this.id }, options)]);
  }

  private see(view: TurnView): void {
    if (this.latest && view.turn <= this.latest.turn) return;
    this.emit("turn", (this.latest = view));
  }

  /** @internal */
  protected override async refresh(): Promise<void> {
    const request = { match: this.stream.slice("match:".length) };
    const [view] = await Promise.all([this.session.internal.turn.get(request, this.own), super.refresh()]);
    this.see(view);
  }

  /** @internal */
  override receive(push: Push): void {
    if (push.name === "turn.changed") this.see(push.body);
    else super.receive(push);
  }
}
