// Replacements for SQL on Nakama's tables, with a file for each table.
// See docs/operate/migrate.md#replace-sql-on-nakamas-tables.
import { registerIndex } from "./storage";

export const InitModule: nkruntime.InitModule = (ctx, logger, nk, initializer) =>
  registerIndex(initializer);
