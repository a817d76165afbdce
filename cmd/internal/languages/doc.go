// Package languages has only tests. They run the same scenarios on one game, which is written in
// TypeScript, Lua and Go.
package languages
