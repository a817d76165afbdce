// Package heap tunes the memory of a process that serves: how early the collector runs, and that
// Linux backs a large heap with huge pages. Each has a goroutine, which ends with its context.
// Neither can fail a node: what the system refuses is left as it is.
package heap
