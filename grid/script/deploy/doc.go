// Package deploy keeps a node running the cluster's active version of the modules, and runs their
// jobs.
//
// # Which modules a node runs
//
// Every node runs the cluster's active version, also after a restart. A deploy replaces it on all
// nodes or on none; see package grid/script/module.
//
// A starting node deploys its directory if the cluster has no modules, or if the sources have
// changed since the node last read them (start.go, changes.go). A change does not count if the
// node has seen a later deploy, if those files were rolled back, or if the cluster has deployed
// them in the meantime. A node that has no earlier reading, because it is new or restored, cannot
// tell new files from outdated ones, and deploys nothing.
// If the directory cannot be deployed, the node runs the active version.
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
