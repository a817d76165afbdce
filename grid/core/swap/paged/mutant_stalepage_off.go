//go:build !mutant_stalepage

package paged

// stalePage is false, unless the build tag mutant_stalepage plants a bug.
const stalePage = false
