//go:build mutant_forgetevicted

package slot

// forgetEvicted is a deliberate bug for mutation testing: a client whose row was evicted from a
// full request table is treated as new.
const forgetEvicted = true
