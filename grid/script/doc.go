// Package script runs a game's server modules, in any language: RPC functions, hooks, match
// handlers and other callbacks. Packages lua and js implement the types in language.go.
//
//	Languages   compiles a directory or an archive into Modules
//	Engine      holds what all versions of the modules share on a node
//	Runtime     runs one version, and applies budgets and limits to each call
//	deploy      keeps all nodes on the same version, and runs jobs
//	nk          implements the functions that modules call
//
// The modules of all languages load together, and an error in one language fails the whole load. If
// two languages register the same name, the first one in Languages is used.
//
// Modules never run inside a slot's Apply. They change data through operations, as clients do.
package script
