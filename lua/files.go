package lua

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
)

// DataBytesMax is how large all files are together that modules may read. One is a string at most.
const DataBytesMax = 8 << 20

// readData adds the files that modules may read by file_read. They belong to a version of the
// modules, so all nodes have the same, and no script reaches a disk. Where no module names that
// function they are left out: what happens to lie in the directory is not sent to all nodes.
func (m *Modules) readData(dir fs.FS) error {
	wanted := false
	for _, source := range m.files {
		wanted = wanted || bytes.Contains(source, []byte("file_read"))
	}
	if !wanted {
		return nil
	}
	left := int64(DataBytesMax)
	return walkFor(dir, []string{".json", ".csv", ".txt"}, func(name string) error {
		file, err := dir.Open(name)
		if err != nil {
			return err
		}
		defer file.Close()
		m.files[name], err = io.ReadAll(io.LimitReader(file, left+1))
		if left -= int64(len(m.files[name])); left < 0 {
			return fmt.Errorf("with %s the .json, .csv and .txt files beside the modules have "+
				"more than %d bytes: keep large data in storage", name, DataBytesMax)
		}
		return err
	})
}
