//go:build !linux

package power

import "os"

// These stubs are never called, because Check reports that disks cannot be simulated outside Linux.

func mayMount() bool                           { return false }
func attach(string) (*os.File, error)          { return nil, errUnsupported }
func mount(string, string) error               { return errUnsupported }
func unmount(string) error                     { return errUnsupported }
func copySparse(string, string) (int64, error) { return 0, errUnsupported }
func freeBytes(*os.File) (uint64, error)       { return 0, errUnsupported }
func takeBytes(*os.File, int64, int64) error   { return errUnsupported }
