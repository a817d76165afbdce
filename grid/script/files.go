package script

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/script/source"
)

// DataBytesMax bounds the total size of the files that modules can read.
const DataBytesMax = 8 << 20

// readData adds the data files that modules can read with file_read. The files are deployed with
// the modules, so all nodes have the same files and scripts never access the disk. Files that no
// module appears to read are left out, because every included file is sent to all nodes and kept in
// backups.
func (m *Modules) readData(dir fs.FS, files []string) error {
	if !slices.ContainsFunc(m.programs, func(p *Program) bool { return p.ReadsFiles }) {
		return nil
	}
	var common, named []string
	names, literals := m.fileNames()
	usesNPM := slices.ContainsFunc(m.programs, func(p *Program) bool { return p.UsesNPM })
	for _, file := range files {
		switch ext := source.Ext(file); {
		case usesNPM && source.IsDependency(file) && !literals[file]: // packages have a lot of JSON
		case ext == ".json", ext == ".csv", ext == ".txt":
			common = append(common, file)
		case ext == ".key": // skip key files, which may be the node's own secrets
		case names[path.Base(file)], ext != "" && names[path.Ext(file)]:
			named = append(named, file)
		}
	}
	left, err := m.addData(dir, common, DataBytesMax)
	if err != nil || len(named) == 0 {
		return err
	}
	// The remaining data files were selected only because their name or extension occurs in a
	// module's string literal. The match may be a coincidence, so if these files are too large or
	// unreadable, skip them and let the node start.
	_, err = m.addData(dir, named, left)
	if err == nil && len(m.Archive()) > module.ArchiveBytesMax {
		err = fmt.Errorf("the modules would exceed %d KiB compressed", module.ArchiveBytesMax>>10)
	}
	if err != nil {
		for _, file := range named {
			delete(m.files, file)
		}
		m.skip("%s: file_read can read only the .json, .csv and .txt files: %v", named[0], err)
	}
	return nil
}

// fileNames collects the file names and extensions that occur in the modules' string literals. For
// example, "maps/a.tmx" gives a.tmx, and both ".tmx" and "maps/%d.tmx" give .tmx. It also returns
// the whole literals, as cleaned paths.
func (m *Modules) fileNames() (names, literals map[string]bool) {
	names, literals = make(map[string]bool), make(map[string]bool)
	for _, p := range m.programs {
		for _, s := range p.Literals {
			literals[path.Clean(s)] = true
			if s = s[strings.LastIndexAny(s, `/\`)+1:]; strings.Contains(s, "%") {
				names[path.Ext(s)] = true
			}
			names[s] = true
		}
	}
	return names, literals
}

// addData reads data files whose total size must not exceed limit. It returns how many bytes of the
// limit remain.
func (m *Modules) addData(dir fs.FS, files []string, limit int) (left int, err error) {
	for _, file := range files {
		if m.files[file], err = source.Read(dir, file, limit); err != nil {
			return 0, err
		}
		if limit -= len(m.files[file]); limit < 0 {
			return 0, fmt.Errorf("with %s, the data files exceed %d bytes: keep large data in "+
				"storage", file, DataBytesMax)
		}
	}
	return limit, nil
}
