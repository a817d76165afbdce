// Three players on different nodes exercise the Lua modules in modules/. See ../README.md. You may
// kill nodes meanwhile. Exits with 0 only if all checks pass.
import { deepStrictEqual as same } from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { Client } from '@heroiclabs/nakama-js';

globalThis.window ??= {};

const nodes = process.argv.slice(2).map((address) => {
  const { hostname, port, protocol } = new URL(address);
  return new Client('defaultkey', hostname, port, protocol === 'https:');
});
const run = randomBytes(4).toString('hex');

// read tries the nodes in turn until one answers.
async function read(ask) {
  for (let tries = 0; ; tries++) {
    try {
      return await ask(nodes[tries % nodes.length]);
    } catch (e) {
      if (tries === 100) throw e;
      await pause(300);
    }
  }
}

async function dailyReward(players) {
  for (const { node, session } of players) await node.rpc(session, 'daily_reward', {});
  const again = await players[1].node.rpc(players[0].session, 'daily_reward', {}).catch((e) => e.json());
  same(again.code, 9);
  console.log(`all claimed the daily reward; Ada's retry on another node returns: ${again.message}`);
}

async function chat(players) {
  const sockets = [];
  for (const { node, session } of players.slice(0, 2)) {
    const socket = node.createSocket();
    await socket.connect(session, false);
    sockets.push({ socket, room: await socket.joinChat(`pits-${run}`, 1, true, false) });
  }
  const [ada, bo] = sockets;
  const heard = new Promise((resolve) => { bo.socket.onchannelmessage = resolve; });
  await ada.socket.writeChatMessage(ada.room.id, { text: 'good luck, noob' });
  const { text } = (await heard).content;
  same(text, 'good luck, ****');
  console.log(`Bo reads: ${text}`);
  for (const { socket } of sockets) socket.disconnect(false);
}

async function race(players) {
  const left = 60_000 - Date.now() % 60_000;
  if (left < 5000) await pause(left + 500); // keep all scores in the same period
  for (const [i, { node, session }] of players.entries()) {
    await node.writeLeaderboardRecord(session, 'race', { score: String(Date.now() - 1e6 * i) });
  }
  console.log('they have raced, and wait for the end of the minute');
  const coins = [];
  for (const { session } of [...players].reverse()) {
    while (!(await read((node) => node.listNotifications(session, 10))).notifications.length) await pause(200);
    const { notifications } = await read((node) => node.listNotifications(session, 10));
    same(notifications.length, 1);
    coins.unshift(JSON.parse((await read((node) => node.getAccount(session))).wallet).coins);
  }
  same(coins, [310, 210, 110]);
  console.log(`each was notified once, and they have ${coins.join(', ')} coins`);
}

try {
  const players = [];
  for (const [i, name] of ['ada', 'bo', 'cy'].entries()) {
    const node = nodes[i % nodes.length];
    players.push({ node, session: await node.authenticateCustom(`${name}-${run}`, true, `${name}-${run}`) });
  }
  for (const step of [dailyReward, chat, race]) await step(players);
  process.exit(0);
} catch (e) {
  console.error(`rules.mjs: ${e.json ? (await e.json()).message : e.message}`);
  process.exit(1);
}
