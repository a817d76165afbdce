package lan

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
)

// SocketOwner returns the index in pids of the process with a socket bound to a local address, or
// false if there is none. pids may include processes that have exited.
func SocketOwner(addr net.Addr, pids []int) (int, bool) {
	at, err := netip.ParseAddrPort(addr.String())
	if err != nil {
		return 0, false
	}
	table, err := os.ReadFile("/proc/net/tcp")
	if err != nil {
		return 0, false
	}
	inode, ok := inodeOf(string(table), at)
	if !ok {
		return 0, false
	}
	want := "socket:[" + inode + "]"
	for i, pid := range pids {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid)) // fails only for a bad pattern
		for _, f := range files {
			if got, err := os.Readlink(f); err == nil && got == want {
				return i, true
			}
		}
	}
	return 0, false
}

// inodeOf finds a local address in /proc/net/tcp, which prints IPv4 bytes in reverse order.
func inodeOf(table string, at netip.AddrPort) (string, bool) {
	const localColumn, inodeColumn = 1, 9
	ip := at.Addr().Unmap()
	if !ip.Is4() {
		return "", false
	}
	b := ip.As4()
	want := fmt.Sprintf("%02X%02X%02X%02X:%04X", b[3], b[2], b[1], b[0], at.Port())
	for line := range strings.Lines(table) {
		columns := strings.Fields(line)
		if len(columns) > inodeColumn && columns[localColumn] == want &&
			columns[inodeColumn] != "0" {
			return columns[inodeColumn], true // orphaned sockets have inode 0, and were skipped
		}
	}
	return "", false
}
