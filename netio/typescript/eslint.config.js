import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import globals from "globals";
import ts from "typescript-eslint";

export default defineConfig(
  { ignores: ["dist", "**/*.gen.ts"] },
  js.configs.recommended,
  {
    files: ["src/**"],
    extends: [ts.configs.recommendedTypeChecked],
    languageOptions: { parserOptions: { projectService: true } },
  },
  { files: ["test/**", "declarations.js"], languageOptions: { globals: globals.node } },
  // The page that `throng init` creates; see .ci/sdks.
  { files: ["game.js"], languageOptions: { sourceType: "script", globals: globals.browser } },
  // The server's built-in module.
  { files: ["match.js"], languageOptions: { globals: { console: "readonly" } } },
);
