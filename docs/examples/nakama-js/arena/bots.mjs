// Runs one honest bot per node, and one that moves five times too fast, until interrupted. See
// ../../README.md.
import { parseArgs } from 'node:util';
import { run } from './runner.mjs';

globalThis.window ??= {};

const options = { match: { type: 'string' }, 'ping-timeout': { type: 'string' } };
const { values, positionals: nodes } = parseArgs({ options, allowPositionals: true });
if (nodes.length === 0) nodes.push('http://127.0.0.1:7400');
const pingTimeout = Number(values['ping-timeout']) || undefined;
let { match } = values;

// bot starts a bot and resolves once it has joined the arena.
const bot = (name, first, haste) => new Promise((joined, fail) => {
  let heard = {}, before = {}, resumed = false; // the latest two ticks, with their arrival times
  const say = (text) => console.log(`${name}: ${text}`);
  run({
    name, match, haste, pingTimeout, nodes: [...nodes.slice(first), ...nodes.slice(0, first)],
    goal: (world) => world.coin,
    sees({ tick }) {
      [before, heard] = [heard, { tick, at: performance.now() }];
      if (resumed) say(`goes on at tick ${tick}, after ${Math.round(heard.at - before.at)} ms without one since ${before.tick}`);
      resumed = false;
    },
    told(what, about) {
      resumed ||= what === 'resumed';
      if (what === 'joined') joined(match = about.match);
      if (what === 'refused' && haste > 1) return; // too frequent to print
      say(`${what} ${JSON.stringify(about)}`);
    },
  }).catch(fail);
});

for (const i of nodes.keys()) await bot(`bot${i + 1}`, i, 1);
await bot(`cheat${Date.now() % 10_000}`, 0, 5); // the previous run's cheater is still banned
