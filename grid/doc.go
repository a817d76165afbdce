// Package grid defines the types that all features share. Games mostly need ID, which identifies a
// user, and SessionID. The id of a credential's first account is derived from the credential:
//
//	carlsen := grid.UserID("custom", "carlsen") // logs in with client.Custom("carlsen")
//	fmt.Println(carlsen)
//
// If the credential may have been linked to another account, look it up with account.Find.
//
// Read levels (Leader, Linearizable, Stale) select how fresh a read must be. The rest of the
// package is for Throng's contributors: the Shards interface, through which requests reach the
// state, and the building blocks of features.
//
// # Features
//
// A feature is a subpackage that exports a Feature value, which declares its operations and state.
// Package grid/internal/features lists all features, and grid/core/slot builds slots from that
// list. docs/internals/recipes/feature.md explains how to add one.
//
// To serve a request, an edge (such as a netio event loop) looks up the Op for its kind and calls
// Op.Accept. That validates the request and converts it to the canonical body of a command (a
// write) or a query (a read) for one slot. ShardClient.Write queues a command, and ShardClient.Read
// answers a query from memory.
//
// Packages under grid use clocks, randomness and the network only through injected interfaces, and
// import no other top-level folder of the project.
package grid
