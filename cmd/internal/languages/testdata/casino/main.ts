// casino.lua and casino_game_test.go have the same game.
import { defineMatch, serve } from "throng";

const casino = defineMatch({
  durable: true,
  state: () => ({ pot: 0, points: 0, hits: 0, first: "" }),
  join(match, player) {
    match.nk.walletUpdate(player.id, { coins: -10 });
    match.state.pot += 10;
    match.state.first ||= player.id;
  },
  messages: {
    async hit(match, player) {
      const [more] = crypto.getRandomValues(new Uint16Array(1));
      const card = 1 + Math.floor(Math.random() * 1e6) + more + (Date.now() % 1e6);
      match.nk.walletUpdate(player.id, { points: card });
      match.nk.walletUpdate(player.id, { hits: 1 });
      match.state.points += card;
      match.state.hits++;
      return card;
    },
    buy(match, player, price) {
      match.state.pot += 1000;
      match.after(0, "bomb");
      match.send("bought", 1);
      match.task("pay", player.id);
      match.kick(player);
      match.end("sold out");
      match.nk.walletUpdate(player.id, { coins: -price });
    },
    donate(match, player) {
      match.nk.walletUpdate(player.id, { coins: -5 });
      match.state.pot += 5;
      throw new Error("thank you");
    },
    echo: (match, player, data) => data,
    wait: (match, player, seconds) => match.after(seconds, "ring"),
    bomb: (match) => match.after(0, "bomb"),
    spin() {
      for (;;);
    },
    end(match) {
      match.end();
      return "bye";
    },
  },
  timers: {
    ring: (match) => match.send("ring", Math.floor(match.seconds)),
    bomb() {
      throw new Error("boom");
    },
  },
  tasks: { pay: (nk, id) => nk.walletUpdate(id, { paid: 1 }) },
  ended({ nk, state }, reason) {
    nk.walletUpdate(state.first, { [reason]: 1 });
    nk.walletUpdate(state.first, { permits: -1 });
    nk.walletUpdate(state.first, { prize: state.pot, scored: state.points });
  },
  share: ({ hits, points }) => ({ hits, points }),
});

// Its payments depend on the random numbers and times of all earlier ticks.
const saloon = defineMatch({
  state: () => ({ pot: 0, points: 0, deaths: 0, luck: 0, first: "" }),
  join(match, player) {
    match.nk.walletUpdate(player.id, { coins: -10 });
    match.state.pot += 10;
    match.state.first ||= player.id;
  },
  tick({ state }) {
    state.luck = (state.luck + Math.floor(Math.random() * 1e6) + Date.now()) % 1e6;
  },
  messages: {
    hit({ nk, state }, player) {
      nk.walletUpdate(player.id, { points: 1 + state.luck });
      nk.walletUpdate(player.id, { hits: 1 });
      state.points += 1 + state.luck;
    },
    die(match, player) {
      match.state.deaths++;
      match.task("pay", { id: player.id, coins: 1 });
    },
    tip({ nk }, player) {
      try {
        nk.walletUpdate(player.id, { tips: 1 });
        return "paid";
      } catch {
        return "later";
      }
    },
    wait: (match) => match.after(0, "prize"),
    end: (match) => match.end(),
  },
  timers: {
    prize(match) {
      match.send("drum", 1);
      match.nk.walletUpdate(match.state.first, { prizes: 1 });
      match.send("prize", 1);
    },
  },
  tasks: { pay: (nk, { id, coins }) => nk.walletUpdate(id, { paid: coins }) },
  signal({ nk, state }) {
    nk.walletUpdate(state.first, { signals: 1 });
    return "paid";
  },
  ended({ nk, state }) {
    nk.walletUpdate(state.first, { coins: state.pot, points: -state.points, died: state.deaths });
  },
});

type Log = { log: string[] };

const logging = {
  state: (): Log => ({ log: [] }),
  signal: ({ state }: { state: Log }) => state.log.splice(0).join(", "),
};

const arena = defineMatch({
  ...logging,
  maxPlayers: 3,
  matchBy: ["mode"],
  maxSpectators: 2,
  emptySeconds: 100,
  join(match, player) {
    match.state.log.push(`join ${player.name}${player.party ? ` with ${player.party}` : ""}`);
  },
  leave: (match, player) => void match.state.log.push(`leave ${player.name}`),
  messages: {
    shout: (match) => match.send("shout", 1),
    whisper: (match, player) => match.send("whisper", 1, player),
  },
  share: () => ({ common: 1 }),
  shareWith: () => ({ secret: 1 }),
});

const duel = defineMatch({
  ...logging,
  maxPlayers: 2,
  away: (match, player) => void match.state.log.push(`away ${player.name}`),
  back: (match, player) => void match.state.log.push(`back ${player.name}`),
  leave: (match) => match.end(),
});

export const InitModule = serve({ casino, saloon, arena, duel });
