//go:build mutant_skipchange

package slot

// skipChange is a planted bug that hides the changes made by outbox messages from checkpoints.
const skipChange = true
