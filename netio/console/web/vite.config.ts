import { readFileSync } from "node:fs";
import { defineConfig, type Plugin } from "vite";

/** Ships the font's licence. Vite's own licence file covers only JavaScript. */
const fontLicense: Plugin = {
  name: "font-license",
  generateBundle() {
    const source = readFileSync("node_modules/@fontsource-variable/inter/LICENSE");
    this.emitFile({ type: "asset", fileName: "assets/inter-license.txt", source });
  },
};

export default defineConfig({
  base: "/console/",
  plugins: [fontLicense],
  server: { proxy: { "/admin": { target: process.env.CONSOLE_SERVER ?? "http://127.0.0.1:7401" } } },
  build: {
    outDir: "build/app",
    emptyOutDir: true,
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
    chunkSizeWarningLimit: 1000,
    license: { fileName: "assets/licenses.txt" },
    rolldownOptions: {
      checks: { moduleLevelDirective: false }, // "use client" matters only for server-side rendering
      // The output is committed. Fixed names and a separate file for libraries keep its history small.
      output: {
        entryFileNames: "assets/[name].js",
        chunkFileNames: "assets/[name].js",
        assetFileNames: "assets/[name][extname]",
        codeSplitting: { groups: [{ name: "libraries", test: /node_modules/ }] },
      },
    },
  },
});
