//go:build !linux

package serve

import "syscall"

func childAttributes() *syscall.SysProcAttr { return nil }
