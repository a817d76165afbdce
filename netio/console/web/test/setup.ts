import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { seed } from "./seed";
import { addresses, freePorts, nodes, start } from "./server";

/** Starts and fills the server before all tests, and returns the function that removes it. */
export default async function setup() {
  // The tests run in other processes, which inherit these variables.
  const dir = (process.env.CONSOLE_DIR = mkdtempSync(join(tmpdir(), "throng-console-")));
  const port = (process.env.CONSOLE_PORT = String(await freePorts()));
  chmodSync(dir, 0o711); // under root, PostgreSQL runs as another user
  const { client, admin } = addresses();
  const command =
    nodes > 1
      ? ["cluster", `--dir=${dir}`, `--port=${port}`, `--nodes=${nodes}`, "--revive=1h"]
      : ["serve", `--data-dir=${dir}`, `--client-addr=${client}`, `--http-addr=${admin}`];
  const server = await start([...command, `--script-dir=${resolve("test/modules")}`]);
  process.env.CONSOLE_DATABASE = /--database-url '(.*)'/.exec(server.output)?.[1] ?? "";

  async function tearDown() {
    await server.stop();
    rmSync(dir, { recursive: true });
  }
  try {
    await seed();
  } catch (error) {
    await tearDown();
    throw error;
  }
  return tearDown;
}
