package memory

import (
	"bytes"
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// hierarchy is a mounted cgroup tree that can limit memory. A system may have v1, v2 or both.
type hierarchy struct {
	mount string   // mount point
	root  string   // cgroup that is visible at the mount point
	files []string // names of the files that hold a cgroup's limits
}

// groupLimit returns the lowest memory limit, in bytes, of the process's cgroups and their
// ancestors. It returns 0 if there is no limit, for example outside Linux. The argument is the root
// file system.
func groupLimit(system fs.FS) (least int64) {
	groups, err := fs.ReadFile(system, "proc/self/cgroup")
	if err != nil {
		return 0
	}
	mounts, _ := fs.ReadFile(system, "proc/self/mountinfo")
	for line := range strings.Lines(string(groups)) { // e.g. "4:cpu,memory:/system.slice/x.service"
		f := strings.SplitN(strings.TrimSuffix(line, "\n"), ":", 3)
		if len(f) < 3 {
			continue
		}
		var h *hierarchy
		switch {
		case f[1] == "":
			h = mounted(mounts, "cgroup2", "", "memory.max", "memory.high")
		case hasWord(f[1], "memory"):
			h = mounted(mounts, "cgroup", "memory", "memory.limit_in_bytes")
		}
		if h != nil {
			least = lower(least, h.limit(system, f[2]))
		}
	}
	return least
}

// mounted finds a cgroup mount by file system type and, for cgroup v1, by controller. It returns
// nil if there is none. A mountinfo line looks like "35 31 0:32 /root /mount options … - type
// source options".
func mounted(mounts []byte, kind, controller string, files ...string) *hierarchy {
	for line := range strings.Lines(string(mounts)) {
		mount, about, _ := strings.Cut(line, " - ")
		m, a := strings.Fields(mount), strings.Fields(about)
		if len(m) < 5 || len(a) < 3 || a[0] != kind {
			continue
		}
		if controller == "" || hasWord(a[2], controller) {
			return &hierarchy{mount: unescaped(m[4]), root: unescaped(m[3]), files: files}
		}
	}
	return nil
}

// limit returns the lowest memory limit of a cgroup and its ancestors within the mount. In a
// container the cgroup's path may lie outside the mount, and then only the mount's root is checked.
func (h *hierarchy) limit(system fs.FS, group string) (least int64) {
	below, ok := strings.CutPrefix(group, strings.TrimSuffix(h.root, "/"))
	if !ok || below != "" && below[0] != '/' || strings.Contains(below, "/..") {
		below = "/"
	}
	for at := path.Join("/", below); ; at = path.Dir(at) {
		for _, file := range h.files {
			// A missing file means that there is no limit.
			text, _ := fs.ReadFile(system, path.Join(h.mount, at, file)[1:])
			// The text "max" fails to parse and gives 0, which means unlimited.
			n, _ := strconv.ParseInt(string(bytes.TrimSpace(text)), 10, 64)
			least = lower(least, n)
		}
		if at == "/" {
			return least
		}
	}
}

// lower returns the lower of two limits, where 0 means unlimited.
func lower(a, b int64) int64 {
	if a <= 0 || b > 0 && b < a {
		return b
	}
	return a
}

func hasWord(list, word string) bool {
	return strings.Contains(","+list+",", ","+word+",")
}

// unescaped decodes the octal escapes in a mountinfo path.
func unescaped(text string) string {
	return strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`).Replace(text)
}
