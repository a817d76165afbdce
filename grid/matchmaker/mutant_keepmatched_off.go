//go:build !mutant_keepmatched

package matchmaker

// keepMatched is a planted bug: see mutant_keepmatched.go.
const keepMatched = false
