package memory

import (
	"errors"
	"os"
)

// machine returns how many bytes of memory the machine has.
func machine() (int64, error) {
	b, err := os.ReadFile(meminfo)
	if err != nil {
		return 0, err
	}
	all, ok := parseMeminfo(b, "MemTotal:")
	if !ok {
		return 0, errors.New(meminfo + " has no valid MemTotal line")
	}
	return all, nil
}
