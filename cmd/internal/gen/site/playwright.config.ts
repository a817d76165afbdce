import { defineConfig } from "@playwright/test";
import { execFileSync } from "node:child_process";
import { resolve } from "node:path";
import { output } from "./src/paths";

const chromium = execFileSync("which", [process.env.CHROME_BIN ?? "chromium"], { encoding: "utf8" });

/** How long a step may take on a busy machine, like program.Patience in the Go tests. */
const patience = 120_000;

export default defineConfig({
  testDir: "test",
  outputDir: resolve(output, "test-results"),
  globalSetup: "./test/serve.ts",
  workers: 1,
  reporter: "list",
  timeout: 10 * patience, // one test visits every page
  expect: { timeout: patience },
  use: {
    viewport: { width: 1366, height: 768 },
    actionTimeout: patience,
    screenshot: "only-on-failure",
    contextOptions: { reducedMotion: "reduce" },
    launchOptions: {
      executablePath: chromium.trim(),
      ignoreDefaultArgs: ["--hide-scrollbars"], // they take some of the width
      args: ["--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
    },
  },
});
