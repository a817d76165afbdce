//go:build replay

package sim

import "runtime"

// replayable reports whether the test was built with the deterministic runtime of bench/replay.
const replayable = true

// stepsPerGC keeps a run's heap at a few hundred MB.
const stepsPerGC = 100_000

func seedRuntime(seed uint64) { runtime.SeedBubbles(seed, stepsPerGC) }

// steps returns how often the scheduler has queued a goroutine in this run.
func steps() uint64 { return runtime.BubbleSteps() }
