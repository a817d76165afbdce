//go:build mutant_playtwice

package turn

// playTwice takes a move that is sent again for another one: a planted bug.
const playTwice = true
