import { defineConfig } from "@playwright/test";
import { execFileSync } from "node:child_process";

const chromium = execFileSync("which", [process.env.CHROME_BIN ?? "chromium"], { encoding: "utf8" });

/** How long a step may take on a busy machine, like program.Patience in the Go tests. */
const patience = 120_000;

export default defineConfig({
  testDir: "test",
  outputDir: "build/test-results",
  globalSetup: "./test/setup.ts",
  workers: 1, // all tests share one server
  reporter: "list",
  timeout: 360_000,
  expect: { timeout: patience },
  use: {
    viewport: { width: 1366, height: 768 },
    actionTimeout: patience,
    timezoneId: "UTC",
    screenshot: "only-on-failure",
    contextOptions: { reducedMotion: "reduce" },
    launchOptions: {
      executablePath: chromium.trim(),
      args: [
        "--disable-gpu",
        "--font-render-hinting=none",
        "--disable-lcd-text",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost",
      ],
    },
  },
  // The cluster tests run last, because they kill a node.
  projects: [
    { name: "pages", testIgnore: "cluster.spec.ts" },
    { name: "cluster", testMatch: "cluster.spec.ts" },
  ],
});
