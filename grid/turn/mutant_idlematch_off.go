//go:build !mutant_idlematch

package turn

// loseIdleView is false, unless the build tag mutant_idlematch plants a bug.
const loseIdleView = false
