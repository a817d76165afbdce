// The components and hooks that pages are built from.
export { Chart } from "./chart";
export { download } from "./csv";
export { Loaded, useData } from "./data";
export { Action, ActionMenu, useDialog } from "./dialog";
export * as field from "./field";
export * from "./filters";
export * from "./format";
export * from "./json";
export { compactJson, indentJson, jsonError, plainText } from "./jsontext";
export * from "./layout";
export { definePage, type PageDeclaration } from "./page";
export { useCan, useSession } from "./session";
export * from "./states";
export * from "./table";
export * from "./url";
export * from "./values";
