//go:build !mutant_idleboard

package leaderboard

// loseIdleRecords is false, unless the build tag mutant_idleboard plants a bug.
const loseIdleRecords = false
