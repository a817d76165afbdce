//go:build !mutant_skipchange

package slot

// skipChange is false, unless the build tag mutant_skipchange plants a bug.
const skipChange = false
