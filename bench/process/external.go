package process

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Info describes any process on this machine. It comes from /proc, which only Linux has.
type Info struct {
	PID, Parent int
	Name        string        // the program's name, cut to 15 bytes
	reaped      time.Duration // CPU time of the children that have exited
}

// Inspect describes the process with the given ID.
func Inspect(pid int) (Info, error) {
	const tick = 10 * time.Millisecond // USER_HZ is 100 on every supported architecture
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return Info{}, fmt.Errorf("inspect process %d: %w", pid, err)
	}
	stat := string(b)
	from, to := strings.Index(stat, "("), strings.LastIndex(stat, ")")
	fields := strings.Fields(stat[to+1:])
	if from < 0 || to < from || len(fields) < 15 {
		return Info{}, fmt.Errorf("inspect process %d: unexpected status %q", pid, stat)
	}
	p := Info{PID: pid, Name: stat[from+1 : to]}
	var user, system int64
	_, err = fmt.Sscan(fields[1]+" "+fields[13]+" "+fields[14], &p.Parent, &user, &system)
	p.reaped = time.Duration(user+system) * tick
	return p, err
}

// Find returns the processes that match.
func Find(match func(Info) bool) (found []Info) {
	entries, _ := os.ReadDir("/proc") // without /proc, nothing is found
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			if p, err := Inspect(pid); err == nil && match(p) {
				found = append(found, p)
			}
		}
	}
	return found
}

// InnerPID returns the process's ID inside its container, or PID if it has no container.
func (p Info) InnerPID() int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.PID))
	_, rest, _ := strings.Cut(string(status), "\nNSpid:")
	line, _, _ := strings.Cut(rest, "\n")
	if pid, err := strconv.Atoi(line[strings.LastIndex(line, "\t")+1:]); err == nil {
		return pid
	}
	return p.PID
}

// Listener returns the process that listens on the TCP port of addr. Only root can find another
// user's process.
func Listener(addr string) (Info, error) {
	const listening = "0A"
	at, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return Info{}, err
	}
	if !isLocal(at.IP) {
		return Info{}, fmt.Errorf("%s is not an address of this machine", at.IP)
	}
	var sockets []string
	for _, file := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
		table, _ := os.ReadFile(file) // IPv6 may be disabled
		for line := range strings.Lines(string(table)) {
			if f := strings.Fields(line); len(f) > 9 && f[3] == listening &&
				strings.HasSuffix(f[1], fmt.Sprintf(":%04X", at.Port)) {
				sockets = append(sockets, "socket:["+f[9]+"]")
			}
		}
	}
	found := Find(func(p Info) bool {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", p.PID))
		return slices.ContainsFunc(files, func(file string) bool {
			target, _ := os.Readlink(file)
			return slices.Contains(sockets, target)
		})
	})
	if len(found) != 1 {
		return Info{}, fmt.Errorf("%d visible processes listen on port %d", len(found), at.Port)
	}
	return found[0], nil
}

func isLocal(ip net.IP) bool {
	own, _ := net.InterfaceAddrs() // if this fails, only loopback counts
	return ip == nil || ip.IsLoopback() || ip.IsUnspecified() ||
		slices.ContainsFunc(own, func(a net.Addr) bool {
			network, ok := a.(*net.IPNet)
			return ok && network.IP.Equal(ip)
		})
}

// CPUOf returns the CPU time of any process.
func CPUOf(pid int) (time.Duration, error) { return cpu(pid) }

// Family measures the CPU time of a process and its direct children. It is not safe for concurrent
// use.
type Family struct {
	PID int

	children map[int]time.Duration // the last reading of each running child, by PID
	exited   time.Duration         // a lower bound on the total of the children that have exited
}

// CPU returns the CPU time so far, including children that have exited. The kernel rounds their
// total down by up to 20 ms. CPU therefore remembers each child's last reading, so that an exit
// never lowers the result.
func (f *Family) CPU() (time.Duration, error) {
	for {
		before, err := Inspect(f.PID)
		if err != nil {
			return 0, err
		}
		sum, err := cpu(f.PID)
		if err != nil {
			return 0, err
		}
		children := map[int]time.Duration{}
		for _, child := range Find(func(p Info) bool { return p.Parent == f.PID }) {
			used, _ := cpu(child.PID) // fails if the child has just exited
			children[child.PID], sum = used, sum+used
		}
		if after, err := Inspect(f.PID); err != nil {
			return 0, err
		} else if after.reaped != before.reaped {
			continue // a child that exited meanwhile may have been missed
		}
		for pid, last := range f.children {
			if children[pid] < last {
				f.exited += last
			}
		}
		f.children, f.exited = children, max(f.exited, before.reaped)
		return sum + f.exited, nil
	}
}
