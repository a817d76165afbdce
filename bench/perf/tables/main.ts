// The game of "throng bench tables": a card table that does nothing between its players' calls.
import { defineMatch, serve } from "throng";

interface Table {
  deck: number[];
  hands: Record<string, number[]>;
  calls: number;
}

const table = (durable: boolean) =>
  defineMatch({
    maxPlayers: 4,
    durable,
    state: (): Table => ({ deck: Array.from({ length: 52 }, (_, i) => i), hands: {}, calls: 0 }),
    join(match, player) {
      match.state.hands[player.id] = match.state.deck.splice(0, 5);
    },
    messages: {
      move: (match): number => ++match.state.calls,
      win(match, player): number {
        match.nk.walletUpdate(player.id, { coins: 1 });
        return ++match.state.calls;
      },
    },
    share: (state) => ({ calls: state.calls, left: state.deck.length }),
    shareWith: (state, player) => ({ hand: state.hands[player.id] ?? [] }),
  });

export const InitModule = serve({ plain: table(false), durable: table(true) });
