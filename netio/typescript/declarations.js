// Rewrites the built declarations in the syntax of TypeScript 4.9. With skipLibCheck, an older compiler silently turns
// what it cannot read into `any`.

import { readFileSync, readdirSync, writeFileSync } from "node:fs";

const dist = new URL("dist/", import.meta.url);
const read = (file) => readFileSync(new URL(file, dist), "utf8");

/** Replaces `export type *` with a list of names. A plain `export *` would also promise the module's values. */
function listTypes(statement, module) {
  const exported = /^export (?:declare )?(?:interface|type|class|const|function|enum) (\w+)/gm;
  const names = [...read(`${module}.d.ts`).matchAll(exported)].map(([, name]) => name);
  return `export type { ${names.join(", ")} } from "${module}.js"`;
}

for (const file of readdirSync(dist).filter((name) => name.endsWith(".d.ts"))) {
  const text = read(file)
    .replace(/export type \* from "(.+)\.ts"/g, listTypes)
    .replace(/"(\.\/[\w.]+)\.ts"/g, '"$1.js"')
    .replace(/Uint8Array<ArrayBuffer(Like)?>/g, "Uint8Array");
  writeFileSync(new URL(file, dist), text);
}
