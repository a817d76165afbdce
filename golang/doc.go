// Package golang runs a game's Nakama module that is written in Go and compiled into the server.
// It implements the interfaces of nakama-common, and appears to package script as one more
// language, so that its functions get the same budgets and metrics. Package golang/nk implements
// the functions that the module calls.
//
// The build tags nakama148 and nakama149 select the interfaces of later versions of nakama-common
// than the one in go.mod; see cmd/internal/gobuild/bindings.go.
//
// # Invariants
//
//	I1  InitModule runs once per Module, even if the scripts are reloaded or the node restarts.
//	I2  A panic in a function that the server has called is recovered and logged with its stack.
//	I3  A function keeps its place in its budget until it returns, also after its time limit.
//
// # Concurrency, failure and limits
//
// A Module is safe for concurrent use. The game's code has no sandbox: it cannot be stopped, no
// memory limit applies, and a panic in a goroutine of its own ends the process. Events wait in
// bounded queues (events.go), and so do fleet callbacks (fleet.go).
package golang
