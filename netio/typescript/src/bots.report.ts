import { createHistogram, type RecordableHistogram } from "node:perf_hooks";

/** What one thread's bots have done since its last batch. */
export interface Batch {
  thread: number;
  connected: number;
  reconnects: number;
  repairs: number;
  calls: [name: string, ms: number, error?: string][];
}

export const emptyBatch = (): Batch => ({ thread: 0, connected: 0, reconnects: 0, repairs: 0, calls: [] });

/** A limit for one row. Without a name, it is for all rows that have none of their own. */
export interface Threshold {
  flag: "max-errors" | "max-p99";
  name: string;
  most: number;
}

/** The row for whole runs of the bot's function, whose duration is not a latency. */
export const RUN = "bot";

type Row = Record<"calls" | "errors" | "p50" | "p99" | "max", number> & { name: string; firstError?: string };

/** Sums up the batches of all threads. */
export class Report {
  private readonly totals = new Map<string, { micros: RecordableHistogram; errors: number; firstError?: string }>();
  private readonly connected: number[] = []; // by thread
  private reconnects = 0;
  private repairs = 0;

  constructor(private readonly thresholds: Threshold[]) {}

  add(batch: Batch): void {
    this.connected[batch.thread] = batch.connected;
    this.reconnects += batch.reconnects;
    this.repairs += batch.repairs;
    for (const [name, ms, error] of batch.calls) {
      const total = this.totals.get(name) ?? { micros: createHistogram(), errors: 0 };
      this.totals.set(name, total);
      total.micros.record(Math.max(Math.round(ms * 1000), 1));
      if (error !== undefined && total.errors++ === 0) console.error(`${name}: ${(total.firstError = error)}`);
    }
  }

  progress(count: number): string {
    const { connected, rows } = this.toJSON();
    const sum = (column: "calls" | "errors"): string => `${rows.reduce((n, row) => n + row[column], 0)} ${column}`;
    return `${process.uptime().toFixed(0)} s: ${connected} of ${count} bots connected, ${sum("calls")}, ${sum("errors")}`;
  }

  toJSON(): { connected: number; reconnects: number; repairs: number; rows: Row[]; exceeded: string[] } {
    const rows = [...this.totals].map(([name, { micros, ...errors }]): Row => {
      const at = (percent: number): number => Math.round(micros.percentile(percent) / 100) / 10;
      return { name, calls: micros.count, ...errors, p50: at(50), p99: at(99), max: at(100) };
    });
    rows.sort((a, b) => a.name.localeCompare(b.name));
    const exceeded = this.thresholds.flatMap(({ name }) => (!name || this.totals.has(name) ? [] : `${name} never ran`));
    const allCalls = rows.reduce((sum, row) => sum + row.calls, 0);
    for (const { name, calls, errors, p99 } of rows) {
      for (const [flag, value] of [
        ["max-errors", (100 * errors) / (name === "background" ? allCalls : calls)],
        ["max-p99", p99],
      ] as const) {
        const limit = (of: string): number | undefined =>
          this.thresholds.filter((t) => t.flag === flag && t.name === of).at(-1)?.most;
        const most = limit(name) ?? (name === RUN && flag === "max-p99" ? undefined : limit("")) ?? Infinity;
        if (value > most)
          exceeded.push(
            `${name} has ${+value.toPrecision(4)} ${flag === "max-p99" ? "ms" : "% errors"}, but --${flag} is ${most}`,
          );
      }
    }
    const connected = this.connected.reduce((a, b) => a + b, 0);
    return { connected, reconnects: this.reconnects, repairs: this.repairs, rows, exceeded };
  }

  toString(): string {
    const { connected, rows, exceeded } = this.toJSON();
    const line = (name: string, ...cells: (string | number)[]): string =>
      name.padEnd(28) + cells.map((cell) => String(cell).padStart(10)).join("");
    return [
      line("", "calls", "errors", "p50 ms", "p99 ms", "max ms"),
      ...rows.map((r) => line(r.name, r.calls, r.errors, ...[r.p50, r.p99, r.max].map((ms) => ms.toFixed(1)))),
      `${connected} connected at the end, ${this.reconnects} reconnects, ${this.repairs} repairs of shared state`,
      ...(this.totals.has(RUN) ? [] : ["WARNING: no bot finished a run"]),
      ...rows.flatMap((r) => (r.errors ? `the first error of ${r.name}: ${r.firstError}` : [])),
      ...(exceeded.length > 0 ? exceeded.map((text) => `FAILED: ${text}`) : ["OK"]),
    ].join("\n");
  }
}
