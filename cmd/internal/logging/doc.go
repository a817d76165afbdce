// Package logging provides rate-limited, non-blocking log output, as text or JSON.
//
// A Limiter wraps a slog.Handler. It passes a limited number of records with the same level and
// text in each Window, and afterwards logs how many it suppressed:
//
//	… and 1234 more like it were dropped
//
// A Queue sits between the handler and its output. If the process that reads the log stalls or
// exits, or the disk fills up, the node keeps running and later logs how many lines were lost.
//
// # Invariants
//
//	I1  Per window, a message is written at most the allowed number of times, plus one
//	    record that counts the rest. Only the message "audit" is never dropped.
//	I2  After a window ends, the next record or Flush logs how many records it dropped.
//	    Close logs all remaining counts.
//	I3  At most MessagesMax messages are tracked. All others share one allowance.
//	I4  Logging never blocks on a write, and a failed write is not fatal.
//	I5  Each line is written whole and in order, or counted as lost. The count appears
//	    in place of the lost lines once writing works again.
//
// All methods are safe for concurrent use. A Limiter has no goroutine or timer. A Queue buffers up
// to QueueBytesMax and runs a writer goroutine while it is not empty. On Linux, a second goroutine
// detects a stalled pipe or socket. Call Queue.Flush before the process exits.
package logging
