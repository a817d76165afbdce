import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import ts from "typescript-eslint";

export default defineConfig(
  { ignores: [".vitepress/.temp"] },
  js.configs.recommended,
  ts.configs.recommended, // the rules that need types would compile everything again
);
