//go:build mutant_keepmatched

package matchmaker

// keepMatched leaves it to the matcher's memory that a ticket was matched, so that the matcher of
// the next leader finds it again: a planted bug.
const keepMatched = true
