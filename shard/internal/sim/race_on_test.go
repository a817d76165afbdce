//go:build race

package sim

// Run fewer seeds under the race detector, which makes each run seven times slower.
const seedsDefault = 2
