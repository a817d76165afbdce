//go:build !linux

package heap

import "context"

// UseHugePages does nothing: only Linux can be asked for them.
func UseHugePages(context.Context) {}
