//go:build unix

package disk

import (
	"io/fs"
	"os"
	"syscall"
)

func ownerOf(info fs.FileInfo) (uid, gid int, ok bool) {
	st, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, 0, false
	}
	return int(st.Uid), int(st.Gid), true
}

// spaceOf returns the disk space allocated to a file, in bytes.
func spaceOf(info fs.FileInfo) (bytes int64, known bool) {
	st, known := info.Sys().(*syscall.Stat_t)
	if !known {
		return 0, false
	}
	return int64(st.Blocks) * 512, true
}

// openNewDir opens a newly created directory without following symlinks. Otherwise the parent
// directory's owner could swap in a symlink and trick root into changing the owner of its target.
func openNewDir(dir string) (*os.File, error) {
	return os.OpenFile(dir, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
}

// identityOf returns a file's inode number.
func identityOf(info fs.FileInfo) uint64 {
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		return st.Ino
	}
	return 0
}
