package memory

import (
	"bytes"
	"io/fs"
	"os"
	"strconv"
)

// Total returns the bytes of memory available to the process: the machine's memory or the cgroup
// limit, whichever is lower.
func Total() (int64, error) { return totalOf(os.DirFS("/")) }

// totalOf is Total with the cgroups read from the given file system.
func totalOf(system fs.FS) (int64, error) {
	all, err := machine()
	if err != nil {
		return 0, err
	}
	return lower(all, groupLimit(system)), nil
}

// Available returns the bytes of memory that the machine could give to this process without
// swapping. It ignores cgroups, and returns false on systems other than Linux.
func Available() (int64, bool) {
	b, _ := os.ReadFile(meminfo) // without the file, the figure is unknown
	return parseMeminfo(b, "MemAvailable:")
}

const meminfo = "/proc/meminfo"

// parseMeminfo returns a figure in bytes from /proc/meminfo, which has lines like
// "MemTotal:  24680448 kB".
func parseMeminfo(b []byte, name string) (int64, bool) {
	for line := range bytes.Lines(b) {
		f := bytes.Fields(line)
		if len(f) == 3 && string(f[0]) == name && string(f[2]) == "kB" {
			n, err := strconv.ParseInt(string(f[1]), 10, 64)
			return n << 10, err == nil && n > 0
		}
	}
	return 0, false
}
