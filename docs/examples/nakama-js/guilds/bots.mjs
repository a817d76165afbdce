// Three guilds of two bots play one round. See ../../README.md. You may kill nodes after the
// dice are thrown. Exits with 0 only if each bot got the right prize and one notification.
import { deepStrictEqual as same } from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Client } from '@heroiclabs/nakama-js';
import { coinsOf, findCup, reason, resultsOf } from './cup.mjs';

const { values: { cup: id }, positionals } = parseArgs({
  options: { cup: { type: 'string', default: 'guild-cup' } }, allowPositionals: true });
const nodes = positionals.map((address) => {
  const { hostname, port, protocol } = new URL(address);
  return new Client('defaultkey', hostname, port, protocol === 'https:');
});
const run = randomBytes(2).toString('hex');
const throws = 3; // per bot
const needed = 4; // seconds that must remain in the round

// until tries the nodes in turn for two minutes, and returns the first truthy result.
async function until(ask) {
  let failed = new Error('timed out');
  for (let turn = 0, end = Date.now() + 120_000; Date.now() < end; turn++) {
    const answer = await ask(nodes[turn % nodes.length]).catch((e) => { failed = e; });
    if (answer) return answer;
    await pause(100);
  }
  throw failed;
}

async function found(name, i) {
  const bots = [];
  for (const n of [0, 1]) {
    const node = nodes[(i + n) % nodes.length], called = `${name}-${run}-${n}`;
    bots.push({ node, session: await node.authenticateCustom(called, true, called) });
  }
  const [leader, member] = bots;
  const group = await leader.node.createGroup(leader.session, { name: `${name}-${run}`, open: true });
  await member.node.joinGroup(member.session, group.id);
  return { name, group, bots };
}

async function play({ bots }) {
  await bots[0].node.rpc(bots[0].session, 'cup_enter', { cup: id });
  await Promise.all(bots.map(async ({ node, session }) => {
    for (let i = 0; i < throws; i++) await node.rpc(session, 'cup_throw', { cup: id });
  }));
}

async function check({ name, group, bots }, cup) {
  const told = (node, session) => resultsOf(node, session).then((all) => all.length > 0 && all);
  for (const { session } of bots) await until((node) => told(node, session));
  const { owner_records: [record] } = await until(
    (node) => node.listTournamentRecords(bots[0].session, id, [group.id], 1, undefined, cup.next_reset || undefined));
  same(record.num_score, throws * bots.length);
  const coins = cup.metadata.prizes[record.rank - 1] ?? 0;
  for (const { session } of bots) {
    const has = await until(async (node) => [await coinsOf(node, session), await told(node, session)]);
    same(has, [coins, [{ cup: id, rank: record.rank, coins }]]);
  }
  console.log(`${name} has the rank ${record.rank} with ${record.score} pips: each member has ${coins} coins`);
}

try {
  const guilds = await Promise.all(['owls', 'foxes', 'bears'].map(found));
  console.log('three guilds wait for the cup');
  const cup = await until(async (node) => {
    const now = await findCup(node, guilds[0].bots[0].session, id);
    return now?.can_enter && now.end_active - Date.now() / 1000 > needed && now;
  });
  await Promise.all(guilds.map(play));
  console.log('they have thrown, and wait for its end');
  for (const guild of guilds) await check(guild, cup);
  process.exit(0);
} catch (e) {
  console.error(`bots.mjs: ${await reason(e)}`);
  process.exit(1);
}
