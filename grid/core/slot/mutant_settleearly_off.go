//go:build !mutant_settleearly

package slot

// settleEarly is false, unless the build tag mutant_settleearly plants a bug.
const settleEarly = false
