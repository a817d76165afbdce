//go:build !mutant_stalestatus

package follow

const ignoreLoss = false
