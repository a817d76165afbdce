import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { MessagePort } from "node:worker_threads";
import { emptyBatch, RUN } from "./bots.report.ts";
import { connect, type Bot, type Client } from "./client.ts";
import type { Options } from "./connection.ts";
import type { ThrongError } from "./errors.ts";

/** One thread's share of a run. Times are in milliseconds. */
export interface Plan {
  file: string;
  nodes: string[];
  count: number;
  ramp: number;
  duration: number;
  threads: number;
  thread: number;
}

/** Includes the place of a mistake in the bot's own code. */
const describe = (error: unknown): string =>
  error instanceof Error && error.name !== "ThrongError"
    ? `${error.stack?.split(/\n\s*/, 2).join(" ")}`
    : String(error);

/** Runs one thread's bots, and posts their results. */
export async function runCrowd(plan: Plan, port: MessagePort): Promise<void> {
  const run = crypto.randomUUID();
  const { default: bot, login = (n): Options => ({ device: `bot-${run}-${n}` }) } = (await import(plan.file)) as {
    default?: Bot;
    login?: (n: number) => Options | Promise<Options>;
  };
  if (typeof bot !== "function") throw new Error(`the default export of ${plan.file} must be a function`);
  const stop = new AbortController();
  const { signal } = stop;
  const clients = new Set<Client>();
  const pending = new Set<{ name: string; start: number }>();
  let batch = emptyBatch();

  const record = (name: string, ms: number, error?: string): void =>
    void (signal.aborted || batch.calls.push([name, ms, error]));

  function timed<T>(name: string, work: Promise<T>, expected: string[] = []): Promise<T> {
    const call = { name, start: performance.now() };
    const done = (error?: string): void =>
      void (pending.delete(call) && record(name, performance.now() - call.start, error));
    pending.add(call);
    work.then(
      () => done(),
      (error?: ThrongError) => done(expected.includes(error?.code ?? "") ? undefined : describe(error)),
    );
    return work;
  }

  async function open(n: number): Promise<Client> {
    const client = await connect(plan.nodes, { ...(await login(n)), resume: false, signal });
    const { requests } = client.core.connection;
    const send = requests.send.bind(requests);
    requests.send = (op, request, options, lane, internal) => {
      const name = op.name === "function.call" ? `function:${(request as { name: string }).name}` : op.name;
      // The SDK itself asks about tickets and matches that may be gone.
      const expected = internal && name !== "match.join" ? ["CANCELLED", "NOT_FOUND"] : ["CANCELLED"];
      return timed(name, send(op, request, options, lane, internal), expected);
    };
    client.core.repaired = () => batch.repairs++;
    let removedAt = 0;
    client.core.removed = ({ reason, message }) => {
      removedAt = Date.now();
      record("match", 0, reason === "match.finished" || reason === "match.kicked" ? undefined : message);
    };
    client.on("error", (error) => {
      // An input that was on its way when the match ended is refused.
      if (error.code !== "PERMISSION_DENIED" || Date.now() - removedAt > 10_000)
        record("background", 0, describe(error));
    });
    client.on("state", (state) => state === "connected" && batch.reconnects++);
    clients.add(client);
    return client;
  }

  async function play(n: number, bot: Bot): Promise<void> {
    await sleep((plan.ramp * n) / plan.count);
    for (let client: Client | undefined; !signal.aborted; await sleep(1)) {
      try {
        if (client?.state === "closed") clients.delete(client);
        if (!client || !clients.has(client)) client = await timed("connect", open(n));
        await timed(RUN, (async () => bot(client, n, signal))());
      } catch {
        await Promise.all([client?.close(), sleep(1000)]); // timed has recorded the error; start afresh
      }
    }
  }

  function post(): void {
    const connected = [...clients].filter((client) => client.state === "connected").length;
    port.postMessage({ ...batch, thread: plan.thread, connected });
    batch = emptyBatch();
  }

  setMaxListeners(0, signal);
  process.on("uncaughtException", (error) => record("background", 0, describe(error)));
  for (let n = plan.thread; n < plan.count; n += plan.threads) void play(n, bot);
  const timer = setInterval(post, 500);
  await Promise.race([sleep(plan.ramp + plan.duration), new Promise((resolve) => port.once("message", resolve))]);
  clearInterval(timer);
  // Leaving out the calls that still wait would hide a server that has stopped answering.
  for (const { name, start } of pending) {
    const ms = performance.now() - start;
    if (name !== RUN) record(name, ms, ms > 10_000 ? "no reply for 10 s when the run ended" : undefined);
  }
  post();
  stop.abort();
  await Promise.all([...clients].map((client) => client.close()));
}
