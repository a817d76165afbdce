// Package deploy keeps a node running the cluster's active version of the modules, and runs their
// jobs.
//
// # Which modules a node runs
//
// A single node activates the modules in its directory at startup. So does the first node of a
// cluster that has modules. Every other node runs the cluster's version and ignores its own
// directory. Reload replaces the modules on all nodes or on none; see package grid/script/module.
//
// A Go module is compiled into the node, so it is part of every version (builds.go).
//
// # Which modules a match runs
//
// A match keeps the version that it started with, even if that is rolled back (matches.go). Its
// saved state names the checksum and number. A node that resumes it loads that version without its
// startup code's side effects, shares it among its matches, and frees it with the last one. Each
// node reports the files that its matches need, so that the cluster keeps them. If they are gone or
// do not load, the match resumes with the active version.
//
// # Concurrency
//
// One goroutine polls the cluster, once a second and more often during a reload. It loads versions,
// switches to them, and starts up to JobsMax goroutines that run jobs. Calls in progress finish on
// the version that they started with. So do jobs, unless that version is rolled back (workers.go).
//
// # Failure
//
// A node that missed a reload and cannot load the active version keeps its current one. It logs and
// reports the error, and retries.
package deploy
