#!/usr/bin/env node
// The command that runs a game's bots. Each worker thread runs this file too.

/// <reference types="node" />
import { once } from "node:events";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { runCrowd, type Plan } from "./bots.crowd.ts";
import { Report, type Batch, type Threshold } from "./bots.report.ts";

const USAGE = `Runs many copies of a bot, and reports their latency and errors.

Arguments: FILE [OPTIONS]

FILE is a JavaScript module whose default export is an async function (client, n, signal). It runs again whenever it ends.
It may also export login(n), which returns the options for connect.

  --nodes ADDRESSES            separated by commas (127.0.0.1:7400)
  --count N                    the number of bots (10)
  --ramp SECONDS               the time over which they start (5)
  --duration SECONDS           how long they play after that (30)
  --threads N                  worker threads (one for every 250 bots)
  --max-errors [NAME=]PERCENT  fail if a row of the report has more errors (0); may be repeated
  --max-p99 [NAME=]MS          fail if its 99th percentile is higher; may be repeated
  --json                       print the report as JSON

The exit code is 1 if a threshold was exceeded, and 2 if the bots could not run.`;

function number(flag: string, text: string, least = 0, most = 1e6): number {
  const n = text ? Number(text) : NaN;
  if (n >= least && n <= most && (least === 0 || Number.isInteger(n))) return n;
  throw new Error(
    `--${flag} is ${JSON.stringify(text)}: want a ${least ? "whole " : ""}number from ${least} to ${most}`,
  );
}

function thresholds(flag: Threshold["flag"], given: string[] = []): Threshold[] {
  return given.map((text) => {
    const at = text.lastIndexOf("=");
    return { flag, name: text.slice(0, Math.max(at, 0)), most: number(flag, text.slice(at + 1)) };
  });
}

async function main(): Promise<number> {
  const [text, list, on] = [{ type: "string" }, { type: "string", multiple: true }, { type: "boolean" }] as const;
  const { values: flags, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      nodes: text,
      count: text,
      ramp: text,
      duration: text,
      threads: text,
      "max-errors": list,
      "max-p99": list,
      json: on,
      help: on,
    },
  });
  if (flags.help || positionals.length !== 1) {
    console[flags.help ? "log" : "error"](USAGE);
    return flags.help ? 0 : 2;
  }
  const count = number("count", flags.count ?? "10", 1);
  const plan: Omit<Plan, "thread"> = {
    file: pathToFileURL(positionals[0]!).href,
    nodes: (flags.nodes ?? "127.0.0.1:7400").split(","),
    count,
    ramp: 1000 * number("ramp", flags.ramp ?? "5"),
    duration: 1000 * number("duration", flags.duration ?? "30"),
    threads: number("threads", flags.threads ?? String(Math.min(Math.ceil(count / 250), 256)), 1, 256),
  };
  const report = new Report([
    ...thresholds("max-errors", ["0", ...(flags["max-errors"] ?? [])]),
    ...thresholds("max-p99", flags["max-p99"]),
  ]);
  const workers = Array.from({ length: plan.threads }, (_, thread) =>
    new Worker(new URL(import.meta.url), { workerData: { ...plan, thread } }).on("message", (batch: Batch) =>
      report.add(batch),
    ),
  );
  process.once("SIGINT", () => workers.forEach((worker) => worker.postMessage("stop")));
  setInterval(() => console.error(report.progress(count)), 2000).unref();
  const stuck = (): void => fail("the bots did not stop: one may be in a loop that never waits");
  setTimeout(stuck, plan.ramp + plan.duration + 30_000).unref();
  const codes = await Promise.all(workers.map((worker) => once(worker, "exit")));
  if (codes.some(([code]) => code !== 0)) throw new Error("a bot has ended its thread");
  console.log(flags.json ? JSON.stringify(report) : report.toString());
  return report.toJSON().exceeded.length > 0 ? 1 : 0;
}

function fail(error: unknown): never {
  console.error(String(error));
  process.exit(2);
}

if (isMainThread) process.exitCode = await main().catch(fail);
else {
  await runCrowd(workerData as Plan, parentPort!);
  process.exit(0); // ends only this thread, with any timers that the bots have left
}
