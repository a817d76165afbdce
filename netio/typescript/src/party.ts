import { ThrongError, toError } from "./errors.ts";
import { DataStream, type MatchEvents, type MatchOf, type PlayOptions } from "./match.ts";
import type { Ticket } from "./matchmaker.ts";
import type { CallOptions } from "./operation.ts";
import { play } from "./play.ts";
import type { MatchmakerMatched, PartyMember, PartyState, Push } from "./protocol.gen.ts";
import type { Session } from "./session.ts";
import type { Member } from "./stream.ts";

/** A party's settings. */
export type PartySettings = Pick<PartyState, "open" | "hidden" | "size" | "label">;

/** The events of a party. */
export interface PartyEvents extends MatchEvents {
  /** Another member has become the leader. */
  leader: [session: string];
  /** A player asks to join. Only the leader gets this event, and answers with accept or remove. */
  request: [player: PartyMember];
  settings: [settings: PartySettings];
  /** The leader has entered the party into matchmaking. The result is the client's "matched" event. */
  queued: [ticket: string];
  /** A member has called play, so all members have seats for 15 seconds. Pass the code to the client's play. */
  seated: [name: string, options: Pick<PlayOptions, "code" | "options">];
}

const ENDINGS = {
  ended: () => new ThrongError("NOT_FOUND", "the party has ended", { reason: "party.ended" }),
  removed: () =>
    new ThrongError("PERMISSION_DENIED", "the party's leader has removed this player", { reason: "party.removed" }),
  declined: () =>
    new ThrongError("PERMISSION_DENIED", "the party's leader has declined the request", { reason: "party.declined" }),
  expired: () =>
    new ThrongError("ABORTED", "the session was lost, which took this player out of the party", {
      reason: "session.expired",
    }),
  unknown: () => new ThrongError("UNKNOWN", "this player is no longer in the party"),
};

/** A group of players who stay together between matches. It closes if the session is lost. */
export class Party extends DataStream<PartyEvents> {
  /** The leader's session. */
  leader = "";
  settings: PartySettings = { open: false, hidden: false, size: 0, label: "" };
  /** The players who wait for the leader's answer. Only the leader sees them. */
  requests: PartyMember[] = [];
  private wanted?: PartySettings; // the settings of the last unanswered update
  private unpushed: string[] = []; // the requests that a read has found before their pushes arrived
  private asked = false;
  private version = 0; // counts the pushes that make a running read out of date

  /** @internal */
  constructor(
    session: Session,
    id: string,
    options: CallOptions,
    private readonly create?: Partial<PartySettings>,
  ) {
    super(session, `party:${id}`, options);
  }

  /** True if this player leads the party. */
  get leading(): boolean {
    return this.leader === this.session.connection.welcome?.sessionId;
  }

  /** Accepts a join request. Only the leader may call this method and the following ones. */
  async accept({ session }: { session: string }, options?: CallOptions): Promise<void> {
    await this.session.api.party.accept({ party: this.id, session }, options);
    this.answered(session);
  }

  /** Removes a member, or declines a join request. */
  async remove({ session }: { session: string }, options?: CallOptions): Promise<void> {
    await this.session.api.party.remove({ party: this.id, session }, options);
    this.answered(session);
  }

  /** Makes another member the leader. */
  promote({ session }: { session: string }, options?: CallOptions): Promise<void> {
    return this.session.api.party.promote({ party: this.id, session }, options);
  }

  /** Changes some of the settings. */
  async update(changes: Partial<Omit<PartySettings, "size">>, options?: CallOptions): Promise<void> {
    const settings = (this.wanted = { ...(this.wanted ?? this.settings), ...changes });
    try {
      await this.session.api.party.update({ ...settings, party: this.id }, options);
      this.setSettings(settings);
    } finally {
      if (this.wanted === settings) this.wanted = undefined;
    }
  }

  /** Ends the party for all members. */
  disband(options?: CallOptions): Promise<void> {
    return this.session.api.party.close({ party: this.id }, options);
  }

  /** Finds a match for the whole party. The other members get the client's "matched" event. */
  matchmake(ticket: Ticket = {}, options?: CallOptions): Promise<MatchmakerMatched> {
    return this.session.matchmaker.find(ticket, options, this.id);
  }

  /** Gets seats for all members in one match, and joins it as the client's play does. They get the "seated" event. */
  play<H = object>(name: string, options?: PlayOptions): Promise<MatchOf<H>> {
    return play(this.session, name, options, this.id) as Promise<MatchOf<H>>;
  }

  private answered(session: string): void {
    this.requests = this.requests.filter((player) => player.session !== session);
    this.unpushed = this.unpushed.filter((other) => other !== session);
    this.version++;
  }

  /** @internal */
  protected override async enter(): Promise<void> {
    const { party } = this.session.internal;
    const request = { party: this.id };
    const polls = this.asked;
    try {
      if (polls) {
        await party.get(request, this.own); // succeeds only for a member
        return this.entered();
      }
      await (this.create ? party.create({ ...this.create, ...request }, this.own) : party.join(request, this.own));
      if (this.session.departures.unclaimed.get(this.stream)?.present) this.entered(); // a member gets no push
    } catch (error) {
      // Both errors mean that the leader has yet to answer.
      if (toError(error).code !== (polls ? "PERMISSION_DENIED" : "ALREADY_EXISTS")) throw error;
    }
    this.asked ||= !polls;
  }

  /** @internal */
  protected override async readMembers(): Promise<{ members: Member[]; count: number }> {
    const version = this.version;
    const state = await this.session.internal.party.get({ party: this.id }, this.own);
    if (version !== this.version) this.outdate();
    if (version === this.version || !this.opened) {
      this.setSettings(state);
      this.setLeader(state.leader);
      const added = state.requests.filter((a) => !this.requests.some((b) => a.session === b.session));
      this.unpushed = added.map((player) => player.session);
      this.requests = state.requests;
      for (const player of added) this.deliver("request", player);
      // The server does not report a request that is withdrawn.
      this.refreshEvery = state.requests.length > 0 ? 3000 : undefined;
    }
    const members = state.members.map((m) => ({ ...m, status: "", away: state.away.includes(m.session) }));
    return { members, count: members.length };
  }

  private setSettings({ open, hidden, size, label }: PartySettings): void {
    const old = this.settings;
    if (open === old.open && hidden === old.hidden && size === old.size && label === old.label) return;
    this.emit("settings", (this.settings = { open, hidden, size, label }));
  }

  private setLeader(session: string): void {
    if (session !== this.leader) this.emit("leader", (this.leader = session));
  }

  private addRequest(player: PartyMember): void {
    const known = this.unpushed.indexOf(player.session);
    if (known >= 0) return void this.unpushed.splice(known, 1);
    this.requests = [...this.requests.filter(({ session }) => session !== player.session), player];
    this.deliver("request", player);
  }

  /** @internal */
  override receive(push: Push): void {
    if (push.name === "party.joined") return this.entered();
    if (push.name === "presence.entered") return; // it may concern a cancelled join
    if (push.name === "party.ended") return this.end(ENDINGS[push.body.why]());
    if (push.name === "matchmaker.queued") return this.emit("queued", push.body.ticket);
    if (push.name === "match.seated") {
      const { module, code, params } = push.body;
      const options = JSON.parse(params || "{}") as Record<string, string>;
      return this.emit("seated", module, code ? { code, options } : { options });
    }
    if (push.name === "party.updated") this.setSettings(push.body);
    else if (push.name === "party.led") this.setLeader(push.body.member.session);
    else if (push.name === "party.asked") this.addRequest(push.body.member);
    else return super.receive(push);
    this.version++;
    this.outdate(); // pushes may be reordered, and a new leader needs the join requests
  }

  /** @internal */
  override missed(): void {
    // The server cannot tell a declined request from a pending one, so one whose answer may be lost is repeated.
    this.asked &&= this.present;
    super.missed();
  }

  /** @internal */
  override reconnected(_present: boolean, resumed: boolean): void {
    if (resumed) this.missed();
    else if (this.asked || this.present) this.checkEnding(ENDINGS.expired());
  }
}
