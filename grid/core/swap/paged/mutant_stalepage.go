//go:build mutant_stalepage

package paged

// stalePage is a planted bug that keeps the old value when an entry is swapped out again.
const stalePage = true
