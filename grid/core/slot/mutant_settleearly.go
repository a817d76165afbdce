//go:build mutant_settleearly

package slot

// settleEarly is a planted bug that reports future outbox messages as delivered.
const settleEarly = true
