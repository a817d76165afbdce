// Package lua runs a game's Lua modules, written for Nakama's runtime. It implements the language
// interface of grid/script, which has everything that does not depend on Lua.
//
//	Read      compiles the modules in a directory
//	sandbox   provides the standard library and enforces limits
//	nk        binds the "nakama" module to Lua
//
// The modules are loaded once, and concurrent calls share their variables. Each match has its own.
package lua
