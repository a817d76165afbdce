import { defineMatch, serve } from "throng";

// Each move counts in the state and in the player's wallet. The end pays a coin for each move.
const table = defineMatch({
  durable: true,
  maxPlayers: 4,
  state: () => ({ moves: {} as Record<string, number> }),
  join(match, player) {
    match.state.moves[player.id] = 0;
    match.lock(match.players.size === 4);
  },
  leave: (match, player) => match.end(`${player.id} has lost the seat`),
  messages: {
    move(match, player) {
      match.nk.walletUpdate(player.id, { moves: 1 });
      return ++match.state.moves[player.id];
    },
    finish: (match) => match.end("over"),
  },
  ended({ nk, state }) {
    for (const [user, coins] of Object.entries(state.moves)) nk.walletUpdate(user, { coins });
  },
  share: (state) => state,
});

export const InitModule = serve({ table });
