// Starts the real server that the tests use, and calls its APIs.
import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join, resolve } from "node:path";

export const program = process.env.CONSOLE_PROGRAM ?? resolve("../../../bin/throng");
/** One node uses the embedded store, and several nodes share PostgreSQL. */
export const nodes = Number(process.env.CONSOLE_NODES ?? 1);

/** Returns a node's addresses, as "throng cluster" assigns them. */
export function addresses(node = 1) {
  const at = (offset: number) => `127.0.0.1:${Number(process.env.CONSOLE_PORT) + (node - 1) * 10 + offset}`;
  return { client: at(0), admin: at(1), peer: at(2) };
}

/** Returns the path of a file in the server's temporary directory. */
export const dataFile = (name: string) => join(process.env.CONSOLE_DIR!, name);
export const keyFile = (name: string) => dataFile(nodes > 1 ? `keys/${name}` : name);
const bearer = (name: string) => `Bearer ${readFileSync(keyFile(name), "utf8").trim()}`;

/** Finds the first of 40 consecutive free ports, which is enough for four nodes. */
export async function freePorts(): Promise<number> {
  const first = randomInt(10_000, 18_000 - 40); // the Go tests reserve ports from 18,000
  const servers = Array.from({ length: 40 }, (_, i) => createServer().listen(first + i, "127.0.0.1"));
  const results = await Promise.allSettled(servers.map((s) => once(s, "listening")));
  await Promise.all(servers.map((s) => new Promise((closed) => s.close(closed))));
  return results.every((r) => r.status === "fulfilled") ? first : freePorts();
}

/** Runs throng in the background until its output matches ready. It can then be stopped. */
export async function start(args: string[], ready = /^ready /m) {
  const env = {
    PATH: process.env.PATH,
    THRONG_SHARDS: "3",
    THRONG_BALLAST_BYTES: "1MiB",
    THRONG_SCRIPT_ENV: "SHOP_PASSWORD=swordfish",
  };
  const child = spawn(program, args, { env });
  const exited = once(child, "exit");
  process.once("exit", () => child.kill());
  let output = "";
  await new Promise<void>((started, failed) => {
    function read(text: Buffer) {
      output = output.slice(-10_000) + text.toString();
      if (ready.test(output)) started();
    }
    child.stdout.on("data", read);
    child.stderr.on("data", read);
    exited.then(() => failed(new Error(`throng ${args[0]} exited:\n${output}`)), failed);
  });
  async function stop() {
    child.kill();
    await exited;
  }
  return { output, stop };
}

type Reply = Record<string, unknown>;

async function request<T>(url: string, authorization: string, body?: object) {
  const response = await fetch(`http://${url}`, {
    method: body ? "POST" : "GET",
    headers: { authorization, "content-type": "application/json" },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return (await response.json()) as T;
}

/** Calls the admin API with the admin token. The request is a POST if it has a body. */
export const admin = <T = Reply>(path: string, body?: object) =>
  request<T>(addresses().admin + path, bearer("admin.token"), body);

/** Runs an operation, such as "wallet.update", as the game's backend. */
export const op = <T = Reply>(name: string, body: object) =>
  request<T>(`${addresses().client}/v2/op/${name}`, bearer("server.key"), body);

/** Logs in as a player, and creates the account if necessary. */
export async function player(name: string) {
  const path = `/v2/account/authenticate/device?username=${encodeURIComponent(name)}`;
  const device = `device-${Buffer.from(name).toString("hex").slice(0, 100)}`;
  const { token } = await request<{ token: string }>(addresses().client + path, `Basic ${btoa("defaultkey:")}`, {
    id: device,
  });
  const { uid } = JSON.parse(Buffer.from(token.split(".")[1]!, "base64url").toString()) as { uid: string };
  /** Calls Nakama's REST API as this player. */
  const call = <T = Reply>(path: string, body?: object) =>
    request<T>(addresses().client + path, `Bearer ${token}`, body);
  return { id: uid, name, token, call };
}

export type Player = Awaited<ReturnType<typeof player>>;

/** Starts simulated players, spread over all nodes. They last as long as a test may, so the caller must stop them. */
export function startBots(count: number) {
  const all = Array.from({ length: nodes }, (_, i) => addresses(i + 1).client);
  return start(
    ["demo", `--bots=${count}`, "--seconds=360", `--addr=${all.join()}`, `--server-key-file=${keyFile("server.key")}`],
    /./,
  );
}
