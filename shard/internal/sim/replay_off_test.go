//go:build !replay

package sim

const replayable = false

func seedRuntime(uint64) {}

func steps() uint64 { return 0 }
