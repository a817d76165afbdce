// Package module stores a cluster's script modules in one slot, so that all nodes run the same
// version. It treats the files as an opaque archive; package script runs them.
//
// A two-phase commit activates a version on all nodes or on none:
//
//	Stage     the reloading node uploads the files, and the others see them in Status
//	Report    each node reports whether it can load them
//	Commit    activates them if all nodes can; otherwise Abort discards them
//
// Nodes then switch to the active version and report that. Publish combines both phases for a
// starting node that has no other nodes to consult.
//
// # Invariants
//
//	I1  Version numbers are never reused, even if a version was only staged.
//	I2  At most one version is staged, for at most StagedMax.
//	I3  Activating a version also activates its job plan.
//	I4  The log lists each activation with its number and time. Only LogMax removes an entry, and
//	    nothing clears an entry's RolledBack mark.
//	I5  A deploy drops no archive that a node reports as in use, unless KeptForMatchesMax newer
//	    ones are kept for that reason.
//
// # Ownership and failure
//
// A Modules value belongs to the goroutine that applies its slot's entries. If the reloading node
// crashes between the phases, the staged version expires and nothing changes.
package module
