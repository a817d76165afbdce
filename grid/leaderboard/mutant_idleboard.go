//go:build mutant_idleboard

package leaderboard

// loseIdleRecords is a planted bug that empties a board when it returns from disk.
const loseIdleRecords = true
