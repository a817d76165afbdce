import { newId } from "./values.ts";

const remembered = new Map<string, string>();

/**
 * Returns a secret id for a device login, which the browser keeps under the game's name. Where the page has no storage,
 * the id lasts until a reload. With the scope "tab", each tab is a different player.
 */
export function deviceId(game: string, scope: "browser" | "tab" = "browser"): string {
  const key = `throng.device.${scope}.${game}`;
  let id = remembered.get(key) ?? newId();
  try {
    const storage = scope === "tab" ? globalThis.sessionStorage : globalThis.localStorage;
    id = storage.getItem(key) ?? id;
    storage.setItem(key, id);
  } catch {
    // a sandboxed frame or a worker has no storage
  }
  remembered.set(key, id);
  return id;
}
