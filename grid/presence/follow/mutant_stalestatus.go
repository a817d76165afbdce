//go:build mutant_stalestatus

package follow

// ignoreLoss plants a bug: followed users are not read again after pushes were lost.
const ignoreLoss = true
