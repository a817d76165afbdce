//go:build !mutant_playtwice

package turn

// playTwice is a planted bug: see mutant_playtwice.go.
const playTwice = false
