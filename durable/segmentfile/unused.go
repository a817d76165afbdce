package segmentfile

import (
	"errors"
	"io/fs"

	"github.com/thronggrid/throng/grid/core/segment"
)

// BytesBesides returns the size of the files on disk other than the given ones.
func (s *Store) BytesBesides(used []segment.File) (bytes int64, err error) {
	names, err := s.list()
	if err != nil {
		return 0, err
	}
	isUsed := make(map[string]bool, len(used))
	for _, f := range used {
		isUsed[fileName(f.Info().Name)] = true
	}
	for _, name := range names {
		if isUsed[name] {
			continue
		}
		info, err := s.options.FS.Stat(s.path(name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return 0, err
		}
		bytes += info.Size()
	}
	return bytes, nil
}
