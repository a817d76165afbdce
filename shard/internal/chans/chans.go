// Package chans provides channel operations that never block.
package chans

// TrySend sends v on c, or drops v if c is full.
func TrySend[T any](c chan<- T, v T) {
	select {
	case c <- v:
	default:
	}
}

// Wake signals the goroutine that receives from c, unless a signal is already pending. The channel
// must be buffered, or a signal would be lost while the goroutine is busy.
func Wake(c chan<- struct{}) { TrySend(c, struct{}{}) }

// Closed reports whether c is closed. Nothing may ever be sent on c.
func Closed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
