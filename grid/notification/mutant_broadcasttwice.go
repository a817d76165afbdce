//go:build mutant_broadcasttwice

package notification

// broadcastTwice is a deliberate bug for mutation testing: a retried broadcast is stored again.
const broadcastTwice = true
