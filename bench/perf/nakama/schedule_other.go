//go:build !linux

package nakama

import (
	"context"
	"time"
)

func schedule(context.Context, chan<- time.Time, int, time.Duration) error { return errPlatform }
