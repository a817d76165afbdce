//go:build !mutant_forgetchannel

package chat

// forgetChannel is a planted bug: see mutant_forgetchannel.go.
const forgetChannel = false
