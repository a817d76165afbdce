//go:build mutant_idlematch

package turn

// loseIdleView is a planted bug that clears a player's view when a match returns from disk.
const loseIdleView = true
