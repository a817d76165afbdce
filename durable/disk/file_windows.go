package disk

import (
	"io/fs"
	"os"
	"syscall"
)

// ownerOf returns false, because file ownership is ignored on Windows.
func ownerOf(fs.FileInfo) (uid, gid int, ok bool) { return 0, 0, false }

// spaceOf reports an allocated size of 0 for files on disk, because blocks are not preallocated on
// Windows.
func spaceOf(info fs.FileInfo) (bytes int64, known bool) { return 0, info.Sys() != nil }

func openNewDir(dir string) (*os.File, error) { return os.Open(dir) }

// identityOf returns a file's creation time.
func identityOf(info fs.FileInfo) uint64 {
	if data, ok := info.Sys().(*syscall.Win32FileAttributeData); ok {
		return uint64(data.CreationTime.Nanoseconds())
	}
	return 0
}
