//go:build !mutant_broadcasttwice

package notification

// broadcastTwice enables a deliberate bug for mutation testing. See mutant_broadcasttwice.go.
const broadcastTwice = false
