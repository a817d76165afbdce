// Runs the game in Node against a server. See ../README.md. Exits with 0 only if all checks
// pass.
import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { parseArgs } from 'node:util';

let must, play;
try {
  ({ must, play } = await import('./game.mjs'));
} catch (e) {
  if (e.code !== 'ERR_MODULE_NOT_FOUND') throw e;
  end(2, 'the packages that this needs are not installed yet. In the repository\'s root, run:\n\n'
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

  // Act as the backend: create a board, and check it with Throng's own operations.
  const call = await backend(url, options['server-key-file']);
  const board = `weekly-${randomBytes(4).toString('hex')}`; // unique to this run
  await call('board.create', { board });
  try {
    const [{ player, score }] = await play(url, options['api-key'], board, console.log);

    const { total, records: [first] } = await call('board.around', { board, owner: player, limit: 1 });
    must(total === 2 && first.score === score && first.rank === 1, 'the backend sees another board');
    console.log('The backend sees the same ranks.');
  } finally {
    await call('board.delete', { board });
  }
}

// Returns a function that calls an operation with the server key. See docs/howto/servers.md.
async function backend(url, keyFile) {
  const key = await readFile(keyFile, 'utf8').catch((e) => {
    throw new Error(`the server key cannot be read: ${e.message}\n`
      + 'Run this where "make run" was run, or name the file with --server-key-file.');
  });
  return async (operation, request) => {
    const response = await fetch(new URL(`/v2/op/${operation}`, url), {
      method: 'POST',
      headers: { authorization: `Bearer ${key.trim()}` },
      body: JSON.stringify(request),
    }).catch((e) => {
      throw new Error(`cannot reach ${url}: ${e.cause?.message ?? e.message}`);
    });
    if (!response.ok) throw new Error(`${operation}: ${response.status} ${await response.text()}`);
    return response.json();
  };
}
