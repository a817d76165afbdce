// The types of a match's answers, and of its state with "ended" and "durable".
import { defineMatch, type EndReason, type Messages } from "throng";

type Same<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;
declare function same<A, B>(proof: Same<A, B>): void;

type Json = string | number | Json[] | { [key: string]: Json };

const table = defineMatch({
  durable: true,
  state: (params) => ({ pot: 0, cards: new Set<string>(), winner: null as string | null }),
  async ended(match, reason) {
    same<typeof match.state.pot, number>(true);
    same<typeof reason, EndReason>(true);
    await match.nk.walletUpdate("id", { coins: match.state.pot });
  },
  messages: {
    bet: (match, player, coins: number) => (match.state.pot += coins),
    fold(match) {},
    async wait(match) {},
    async look(match) {
      return { cards: match.state.cards, at: new Date(), winner: match.state.winner };
    },
    winner: (match) => match.state.winner,
    maybe(match) {
      if (match.state.pot > 0) return [match.state.pot];
    },
    echo: (match, player, data) => data,
    opaque: (match, player, data: unknown) => data,
    json: (match, player, data: Json) => data,
  },
  timers: { close: (match) => match.end() },
  share: (state) => ({ pot: state.pot }),
});

type Answers = (typeof table)["types"]["answers"];
same<Answers["bet"], number>(true);
same<Answers["fold"], undefined>(true);
same<Answers["wait"], undefined>(true);
same<Answers["look"], { cards: string[]; at: string; winner: string | null }>(true);
same<Answers["winner"], string | undefined>(true);
same<Answers["maybe"], number[] | undefined>(true);
same<Answers["echo"], any>(true);
same<Answers["opaque"], unknown>(true);
export const json = (answer: Answers["json"]): Json => answer;
same<(typeof table)["types"]["messages"]["bet"], [coins: number]>(true);
same<(typeof table)["types"]["shared"], { pot: number }>(true);

// A table that is declared as Messages has lost its functions' types.
const messages: Messages<number> = { get: (match) => match.state };
const untyped = defineMatch({ state: () => 0, messages, ended: (match) => match.state.toFixed() });
same<(typeof untyped)["types"]["answers"]["get"], any>(true);
