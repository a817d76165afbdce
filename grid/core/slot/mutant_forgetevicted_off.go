//go:build !mutant_forgetevicted

package slot

const forgetEvicted = false
