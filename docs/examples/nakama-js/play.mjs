// Runs the game in Node against a running server. See README.md. Exits with 0 only if all checks
// pass.
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';

let kinds, serverKey, Studio, must, play;
try {
  ({ kinds, serverKey, Client: Studio } = await import('../node/throng.mjs'));
  ({ must, play } = await import('./game.mjs'));
} catch (e) {
  if (e.code !== 'ERR_MODULE_NOT_FOUND') throw e;
  end(2, 'the packages that this needs are not installed yet. In the repository\'s root, run:\n\n'
    + '  npm ci --prefix docs/examples/node\n'
    + '  npm ci --ignore-scripts --prefix docs/examples/nakama-js');
}

try {
  await main();
  process.exit(0);
} catch (e) {
  end(1, e.message ?? e.statusText ?? e); // Nakama's client also throws Responses and strings
}

function end(code, sentence) {
  console.error(`play.mjs: ${sentence}`);
  process.exit(code);
}

async function main() {
  const { values: options, positionals } = parseArgs({
    options: {
      'api-key': { type: 'string', default: 'defaultkey' },
      'server-key-file': { type: 'string', default: 'data/server.key' },
    },
    allowPositionals: true,
  });
  const url = positionals[0] ?? 'http://127.0.0.1:7400';

  // Act as the backend: create a board, and check it over the binary protocol.
  const key = await serverKey(options['server-key-file']);
  const studio = await Studio.connect(url.replace(/^http/, 'ws'), 'server', key);
  const board = `weekly-${randomBytes(4).toString('hex')}`; // unique to this run
  const descending = 0, best = 0;
  await studio.write(kinds.boardCreate, [board, descending, best]);
  try {
    const [{ player, score }] = await play(url, options['api-key'], board, console.log);

    const id = Buffer.from(player.replaceAll('-', ''), 'hex');
    const [total, [[, points, , , rank]]] = await studio.request(kinds.boardAround, [board, id, 1]);
    must(total === 2 && points === score && rank === 1, 'the binary protocol shows another board');
    console.log('The backend sees the same ranks over the binary protocol.');
  } finally {
    await studio.write(kinds.boardDelete, [board]);
    await studio.close();
  }
}
