//go:build !linux

package lan

import (
	"context"
	"os"
	"time"
)

// Namespace is a stub, because only Linux has network namespaces.
type Namespace struct{}

// NewNamespace always fails outside Linux.
func NewNamespace() (*Namespace, error) { return nil, errUnsupported }

// Do runs the function directly.
func (n *Namespace) Do(do func() error) error { return do() }

// Close does nothing.
func (n *Namespace) Close() error { return nil }

// NewTimer returns a function that sleeps until a given time. It may wake a millisecond late.
func NewTimer(ctx context.Context) (sleep func(until time.Time) error, err error) {
	return func(until time.Time) error { time.Sleep(time.Until(until)); return ctx.Err() }, nil
}

func openDevice(string) (*os.File, error) { return nil, errUnsupported }
